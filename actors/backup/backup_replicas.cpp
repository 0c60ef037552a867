#include "actors/backup/backup_replicas.hpp"

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_future.hpp>

#include "actors/runtime/ask.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/codec.hpp"
#include "base/log.hpp"
#include "storage/apply/records.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {
namespace {
/// The first byte; what is below is about files (backup_copies).
enum class question : std::uint8_t { write = 3, give_up = 4, graph = 5 };
enum class state : std::uint8_t { at_work, done, failed };

constexpr std::int64_t answered_after_us = 100'000;    ///< that it goes on; a job must stop within a move's cutover
constexpr std::int64_t forgotten_us = 15'000'000;      ///< so long after the last question nobody wants it
constexpr std::int64_t stuck_us = 300'000'000;         ///< so long without a point, another one does it; reading back counts none
constexpr std::size_t errands_max = 2;                 ///< whoever has so many is not free
constexpr std::chrono::milliseconds look_again{10};

std::string text_of(const backup_order& order) {
  std::string body;
  byte_writer w(body);
  w.fixed(static_cast<std::uint8_t>(question::write));
  w.text(encode_backup(order.about));
  w.fixed(order.now_ms);
  w.fixed(order.index);
  w.fixed(static_cast<std::uint8_t>(order.collections.has_value()));
  if (order.collections)
    for (const auto& name : *order.collections) w.text(name);
  return body;
}

result<backup_order> read_order(byte_reader& r) {
  backup_order order;
  auto about = decode_backup(r.text());
  if (!about) return about.error();
  order.about = std::move(*about);
  order.now_ms = r.fixed<std::int64_t>();
  order.index = r.fixed<std::uint64_t>();
  if (r.fixed<std::uint8_t>() != 0) order.collections.emplace();
  while (order.collections && r.ok() && r.left() > 0) order.collections->emplace_back(r.text());
  if (!r.done()) return failure(ec::bad_request);
  return order;
}

std::string text_of(const graph_piece_place& place) {
  std::string body;
  byte_writer w(body);
  w.fixed(static_cast<std::uint8_t>(question::graph));
  for (const auto byte : place.shard.owner.bytes) w.fixed(byte);
  w.fixed(place.shard.collection.value);
  for (const auto n : {place.shard.shard.value, place.built_with.m, place.built_with.ef_construction, place.first}) w.fixed(n);
  return body;
}

result<graph_piece_place> read_place(byte_reader r) {
  graph_piece_place place;
  for (auto& byte : place.shard.owner.bytes) byte = r.fixed<std::uint8_t>();
  place.shard.collection = collection_id(r.fixed<std::uint64_t>());
  for (auto* n : {&place.shard.shard.value, &place.built_with.m, &place.built_with.ef_construction, &place.first}) *n = r.fixed<std::uint32_t>();
  if (!r.done()) return failure(ec::bad_request);
  return place;
}

std::string answer_of(state now, std::uint64_t points, std::string_view text = {}) {
  std::string body;
  byte_writer w(body);
  w.fixed(static_cast<std::uint8_t>(now));
  w.fixed(points);
  w.text(text);
  return body;
}

std::string reason(const failure& why) { return why.log_text.empty() ? why.message : why.log_text; }
}  // namespace

// ---- who leads the tenant ---------------------------------------------------------------------------------------------

/// Those that have the tenant's data and answer; each time another one is the first.
std::vector<std::uint64_t> backup_replicas::able(const group_set::group& home) const {
  std::vector<std::uint64_t> nodes;
  for (const auto& member : home.status->members()) {
    const auto known = book_.find(member.id);
    if (member.votes && member.id != lines_.self() && lines_.reaches(member.id) && known && !known->member.draining) nodes.push_back(member.id);
  }
  if (!nodes.empty()) std::ranges::rotate(nodes, nodes.begin() + static_cast<std::ptrdiff_t>(home.status->applied % nodes.size()));
  return nodes;
}

backup_replicas::reply<backup_record> backup_replicas::write(backup_order order, const std::atomic<bool>& stop, std::atomic<std::uint64_t>& points) {
  const auto& home = groups_.home_of(order.about.user);
  order.index = home.status->applied;
  for (const auto node : able(home)) {
    auto written = co_await write_at(node, order, stop, points);
    if (written) co_return written;
    points = 0;
    if (stop) break;
    log_event(log_level::info, "backups", "a replica does not write a backup's file; another node does",
              {{"node", node}, {"backup", order.about.id}, {"why", reason(written.error())}});
  }
  co_return failure(ec::not_ready);
}

backup_replicas::reply<backup_record> backup_replicas::write_at(std::uint64_t node, const backup_order& order, const std::atomic<bool>& stop,
                                                                std::atomic<std::uint64_t>& points) {
  const auto question_text = text_of(order);
  auto got_on_us = system_clock().steady_us();
  while (!stop && system_clock().steady_us() - got_on_us < stuck_us) {
    auto body = question_text;
    const auto told = co_await ask(node, std::move(body));
    if (!told) co_return told.error();
    byte_reader r(*told);
    const auto now = static_cast<state>(r.fixed<std::uint8_t>());
    const auto looked_at = r.fixed<std::uint64_t>();
    if (points.exchange(looked_at) != looked_at) got_on_us = system_clock().steady_us();
    const std::string text(r.text());
    if (!r.done() || now > state::failed) co_return failure(ec::corrupt_data);
    if (now == state::failed) co_return failure(ec::not_ready, text);
    if (now == state::done) co_return decode_backup(text);
  }
  std::string end;
  byte_writer w(end);
  w.fixed(static_cast<std::uint8_t>(question::give_up));
  end += question_text;
  static_cast<void>(co_await ask(node, std::move(end)));
  if (!stop) co_return failure(ec::not_ready, "The replica made no progress on the backup's file");
  co_return failure(ec::shutting_down);
}

backup_replicas::reply<std::string> backup_replicas::answer_about_graph(std::string_view asked) {
  const auto place = read_place(byte_reader(asked));
  if (!place) co_return place.error();
  auto read = [this, &place] { return read_graph_piece(shard_directory(node_, place->shard), *place); };
  co_return co_await run_blocking(node_.rt, std::move(read));
}

// ---- who does not -------------------------------------------------------------------------------------------------------

graph_source backup_replicas::graphs_of_leader() {
  return [this](const graph_piece_place& place) -> result<std::string> {
    auto told = boost::asio::co_spawn(tasks_.context(), ask(groups_.home_of(place.shard.owner).status->leader, text_of(place)), boost::asio::use_future);
    while (told.wait_for(look_again) != std::future_status::ready)
      if (tasks_.cancelled()) return failure(ec::shutting_down);
    return told.get();
  };
}

bool backup_replicas::is_asked(std::string_view body) {
  return !body.empty() && static_cast<std::uint8_t>(body.front()) >= static_cast<std::uint8_t>(question::write);
}

void backup_replicas::stop() {
  const std::lock_guard guard(lock_);
  for (const auto& [id, one] : errands_) one->stop = true;
}

backup_replicas::reply<std::string> backup_replicas::answer(std::uint64_t from, std::string body) {
  byte_reader r(body);
  const auto what = static_cast<question>(r.fixed<std::uint8_t>());
  if (what == question::graph) co_return co_await answer_about_graph(r.raw(r.left()));
  std::shared_ptr<errand> mine;
  // Only the same order is the same errand: whoever leads later orders the same backup of a later state.
  const auto id = std::to_string(from) + " " + body.substr(what == question::give_up ? 1 : 0);
  if (what == question::write) {
    auto order = read_order(r);
    if (!order) co_return order.error();
    // Who led the tenant before has nothing to order any more.
    if (groups_.home_of(order->about.user).status->leader != from) co_return answer_of(state::failed, 0, "The replica follows another leader");
    const std::lock_guard guard(lock_);
    const bool fresh = !errands_.contains(id);
    if (fresh && (tasks_.cancelled() || errands_.size() >= errands_max)) co_return answer_of(state::failed, 0, "The replica is busy with other backups");
    mine = errands_.try_emplace(id, std::make_shared<errand>()).first->second;
    mine->asked_us = system_clock().steady_us();
    if (fresh) {
      tasks_.supervise([this, id, from, mine, user = order->about.user] { return look_after(id, from, mine, user); });
      tasks_.supervise([this, mine, order = std::move(*order)] { return run(order, mine); });
    }
  } else if (what == question::give_up) {
    const std::lock_guard guard(lock_);
    if (const auto known = errands_.find(id); known != errands_.end()) mine = known->second;
    if (!mine) co_return answer_of(state::failed, 0);
    mine->stop = true;
  } else {
    co_return failure(ec::bad_request);
  }
  std::string told;
  const std::function<bool()> has_ended = [&] {
    const std::lock_guard guard(lock_);
    const auto known = errands_.find(id);
    // Who gives up waits until nothing is left of it.
    const bool gone = known == errands_.end() || known->second != mine;
    if (gone || (mine->stop && what == question::write)) {
      told = answer_of(state::failed, 0, "The replica abandoned the backup");
    } else if (mine->outcome && what == question::write) {
      errands_.erase(known);
      const auto& outcome = *mine->outcome;
      told = outcome ? answer_of(state::done, mine->points, encode_backup(*outcome)) : answer_of(state::failed, 0, reason(outcome.error()));
    }
    return !told.empty();
  };
  const wait_time patience(what == question::give_up ? 5'000'000 : answered_after_us);
  if (const bool ended = co_await changed_.wait(has_ended, patience); ended) co_return told;
  co_return answer_of(state::at_work, mine->points);
}

boost::asio::awaitable<void> backup_replicas::run(backup_order order, std::shared_ptr<errand> mine) {
  const auto& home = groups_.home_of(order.about.user);
  auto at = co_await state_of(home, order.index, mine->stop);
  result<backup_record> made = failure(ec::not_ready);
  if (at) {
    if (node_.kv.has_tenant_databases()) at->reset();
    made = co_await write_(std::move(order), std::move(*at), mine);
  } else {
    made = at.error();
  }
  if (made) made->nodes = {lines_.self()};
  const std::lock_guard guard(lock_);
  mine->outcome = std::move(made);
  changed_.notify();
}

/// Between two entries and not while a copy takes the state's place: the group itself shows it. One that goes on is asked for an entry to come.
backup_replicas::reply<std::shared_ptr<const kv_snapshot>> backup_replicas::state_of(const group_set::group& home, std::uint64_t index,
                                                                                     const std::atomic<bool>& stop) {
  constexpr std::int64_t patience_us = 5'000'000, entry_us = 300'000;
  constexpr std::uint64_t ahead = 16;
  const auto until_us = system_clock().steady_us() + patience_us;
  for (bool goes_on = false; !stop && system_clock().steady_us() < until_us;) {
    const std::uint64_t applied = home.status->applied;
    if (!home.status->elsewhere && applied >= index) {
      auto seen = std::make_shared<std::shared_ptr<const kv_snapshot>>();
      auto keep = [seen](std::shared_ptr<kv_snapshot> now) { *seen = std::move(now); };
      show_state wanted{applied + (goes_on ? ahead : 0), system_clock().steady_us() + entry_us,
                        std::make_shared<const std::function<void(std::shared_ptr<kv_snapshot>)>>(std::move(keep))};
      const auto shown = co_await waggle::ask<bool>(node_.rt, home.actor, std::move(wanted), limits::ask_deadline_ms_max);
      if (shown && *seen) co_return std::move(*seen);
      goes_on = !shown && shown.error().code == ec::conflict;
    }
    if (const bool going = co_await tasks_.sleep(look_again); !going) break;
  }
  co_return failure(ec::not_ready, "The replica lags behind the leader");
}

boost::asio::awaitable<void> backup_replicas::look_after(std::string id, std::uint64_t from, std::shared_ptr<errand> mine, tenant_id user) {
  constexpr std::chrono::milliseconds look_every{200};
  const auto& home = groups_.home_of(user);
  while (true) {
    {
      const std::lock_guard guard(lock_);
      const auto known = errands_.find(id);
      if (known == errands_.end() || known->second != mine) co_return;  // its outcome was heard
      // Under the lock: from then on nobody hears that it is done.
      if (system_clock().steady_us() - mine->asked_us > forgotten_us || home.status->leader != from) mine->stop = true;
      if (mine->stop && mine->outcome) break;
    }
    if (mine->stop) changed_.notify();
    if (const bool going = co_await tasks_.sleep(look_every); !going) co_return;
  }
  std::string file;  // a name that is this errand's alone
  if (*mine->outcome) file = (*mine->outcome)->id;
  auto remove = [this, &user, &file] { return file.empty() ? result<void>() : folder_.remove(user, file); };
  static_cast<void>(co_await run_blocking(node_.rt, std::move(remove)));
  const std::lock_guard guard(lock_);
  errands_.erase(id);
  changed_.notify();
}

}  // namespace waggle
