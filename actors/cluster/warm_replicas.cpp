#include "actors/cluster/warm_replicas.hpp"

#include <algorithm>

#include "actors/data/segment_transfer.hpp"
#include "actors/data/view_cell.hpp"
#include "actors/runtime/ask.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/codec.hpp"
#include "base/log.hpp"
#include "storage/shard/ef_choice.hpp"

namespace waggle {
namespace {
constexpr std::int64_t abandoned_after_us = 15'000'000;  // the controller asks for a handover at least every 6 s
constexpr std::chrono::milliseconds warming_interval{500};
constexpr int fetch_failures_max = 3;  // then the replica builds for itself
constexpr char poll_call = 'P', file_call = 'F', waive_call = 'W';

void write_shard_key(byte_writer& w, const shard_key& key) {
  for (const auto byte : key.owner.bytes) w.fixed(byte);
  w.varint(key.collection.value);
  w.fixed(key.shard.value);
}

shard_key read_shard_key(byte_reader& r) {
  shard_key key;
  for (auto& byte : key.owner.bytes) byte = r.fixed<std::uint8_t>();
  key.collection = collection_id(r.varint());
  key.shard = shard_id(r.fixed<std::uint32_t>());
  return key;
}

std::shared_ptr<const view_cell> cell_of_handle(const segment_registry::handle& shard) {
  return shard ? shard->cell.lock() : nullptr;
}

/// Sets a flag for as long as the result lives, so that an exception clears it too.
std::shared_ptr<void> hold_flag(bool& flag) {
  flag = true;
  return {&flag, [](bool* held) { *held = false; }};
}
}  // namespace

warm_replicas::warm_replicas(parts with)
    : with_(std::move(with)),
      registry_(*with_.node.segments),
      received_bytes_(
          with_.metrics.counter("waggle_segment_transfer_bytes_total", "Bytes received in segment transfers")),
      failures_(with_.metrics.counter("waggle_segment_transfer_failures_total", "Segment transfers that failed")),
      cold_shards_(with_.metrics.gauge("waggle_segment_transfers_pending",
                                       "Shards that may lack segment files of their leader")) {
  registry_.enable([&groups = with_.groups](const tenant_id& tenant) { return groups.leads(tenant); });
}

void warm_replicas::start() {
  tasks_.supervise([this] { return watch(); });
  tasks_.every(warming_interval / 2, [this] { return fetch_pending(); });
}

void warm_replicas::stop() {
  tasks_.cancel();
  stopping_ = true;
}

shard_replica warm_replicas::replica_of(const tenant_context& who, const shard_key& key) const {
  return {with_.node.kv, registry_, tenant_keyspace(who), key, shard_directory(with_.node, key).string()};
}

// ---- as a leader ----

warm_replicas::reply<std::string> warm_replicas::answer(std::uint64_t from, std::string request) {
  byte_reader r(request);
  const auto call = r.fixed<char>();
  if (call == poll_call) co_return answer_poll(from, r.raw(r.left()));
  if (call == waive_call) co_return answer_waiver(r.raw(r.left()));
  const auto key = read_shard_key(r);
  if (call != file_call || !r.ok()) co_return failure(ec::bad_request);
  const auto who = co_await with_.grants.grant(key.owner);
  if (!who && who.error().code == ec::tenant_not_found) co_return std::string();  // erased
  if (!who) co_return who.error();
  auto serve = [shard = replica_of(*who, key), asked = std::string(r.raw(r.left())),
                now_ms = with_.node.time.unix_ms()] { return serve_segments(shard, asked, now_ms); };
  co_return co_await run_blocking(with_.node.rt, std::move(serve));
}

result<std::string> warm_replicas::answer_poll(std::uint64_t from, std::string_view request) {
  byte_reader r(request);
  report told{r.varint(), steady_us(), {}};
  while (r.ok() && r.left() > 0) told.warm.emplace(r.fixed<std::uint32_t>());
  if (!r.done()) return failure(ec::bad_request);
  const auto changed = registry_.changed_since(told.cursor);
  {
    const std::lock_guard guard(lock_);
    reports_[from] = std::move(told);
  }
  reported_.notify();
  std::string out;
  byte_writer w(out);
  w.varint(changed.cursor);
  w.varint(changed.shards.size());
  for (const auto& key : changed.shards) write_shard_key(w, key);
  for (const auto& shard : registry_.loaded()) {
    const auto cell = cell_of_handle(shard);
    const auto view = cell ? cell->view() : nullptr;
    if (!view || !with_.groups.leads(shard->key.owner) || !cell->shows_graph()) continue;
    write_shard_key(w, shard->key);
    const auto heap = cell->memory.now();
    w.varint(heap.unsealed + heap.indexes);
    w.varint(view->ef_search());
  }
  return out;
}

bool warm_replicas::is_warm(group_id group, std::uint64_t member, const tenant_id& only) const {
  constexpr std::int64_t report_age_us_max = 5'000'000;
  const auto is_meant = [&](const shard_key& key) {
    return only.is_nil() ? with_.groups.home_of(key.owner).id == group : key.owner == only;
  };
  // First, because a build that ends meanwhile becomes a change.
  for (const auto& shard : registry_.loaded())
    if (const auto cell = cell_of_handle(shard);
        cell && cell->first_build && cell->build_errors == 0 && is_meant(shard->key))
      return false;
  std::uint64_t known_to = 0;
  {
    const std::lock_guard guard(lock_);
    const auto told = reports_.find(member);
    if (told != reports_.end() && told->second.warm.contains(group) &&
        steady_us() - told->second.at_us < report_age_us_max)
      known_to = told->second.cursor;
  }
  return std::ranges::none_of(registry_.changed_since(known_to).shards, is_meant);
}

bool warm_replicas::may_hand_over(group_id group, std::uint64_t member, const tenant_id& only) {
  const bool warm = is_warm(group, member, only);
  const auto now = steady_us();
  const auto what = std::make_pair(group, only);
  const std::lock_guard guard(lock_);
  std::erase_if(refused_, [now](const auto& one) { return now - one.second.last_us > abandoned_after_us; });
  if (warm) {
    refused_.erase(what);
    return true;
  }
  const bool is_first = refused_.try_emplace(what, refused_handover{now, now}).second;
  auto& refused = refused_.at(what);
  refused.last_us = now;
  const bool waived = only.is_nil() && now < waived_until_us_[std::make_pair(group, member)];
  const bool waits = !waived && now - refused.first_us < with_.handover_wait_us;
  const std::string tenant = only.is_nil() ? std::string("all") : to_string(only);
  if (is_first || !waits)
    log_event(waits ? log_level::info : log_level::warn, "cluster",
              waits ? "a handover waits for a warm replica" : "a handover goes to a cold replica",
              {{"group", group.value}, {"member", member}, {"tenant", tenant}});
  return !waits;
}

bool warm_replicas::is_waived(group_id group, std::uint64_t member) {
  const std::lock_guard guard(lock_);
  return steady_us() < waived_until_us_[std::make_pair(group, member)];
}

boost::asio::awaitable<void> warm_replicas::waive_wait(group_id group, std::uint64_t member) {
  constexpr int timeout_ms = 500;
  const std::uint64_t leader = with_.groups.find(group)->status->leader;
  if (leader == 0) co_return;
  std::string request(1, waive_call);
  byte_writer w(request);
  w.fixed(group.value);
  w.varint(member);
  auto asking =
      leader == with_.rpc.self() ? answer(leader, request) : with_.rpc.call(leader, "segments", request, timeout_ms);
  co_await std::move(asking);
}

result<std::string> warm_replicas::answer_waiver(std::string_view request) {
  constexpr std::int64_t valid_us = 5'000'000;
  byte_reader r(request);
  const group_id group(r.fixed<std::uint32_t>());
  const std::uint64_t member = r.varint();
  if (!r.done() || !with_.groups.find(group)) return failure(ec::bad_request);
  const std::lock_guard guard(lock_);
  waived_until_us_[std::make_pair(group, member)] = steady_us() + valid_us;
  return std::string();
}

boost::asio::awaitable<void> warm_replicas::await_warm(group_id group, std::uint64_t member, wait_time limit) {
  auto waiting = reported_.wait([this, group, member] { return is_warm(group, member); },
                                std::min(limit, wait_time(with_.handover_wait_us)));
  co_await std::move(waiting);
}

// ---- as a follower ----

task_group::task warm_replicas::watch() {
  auto scan = [&node = with_.node] {
    for (const auto& key : find_large_shards(node.data_dir)) node.segments->note_change(key);
  };
  bool scanned = false;
  while (co_await tasks_.sleep(warming_interval)) {
    if (!scanned) {
      auto scanning = run_blocking(with_.node.rt, scan);
      const auto done = co_await std::move(scanning);
      scanned = done.has_value();
    }
    for (const auto& shard : registry_.loaded())
      if (with_.groups.leads(shard->key.owner)) registry_.set_follows(shard->key, false);
    std::erase_if(load_again_us_, [now = steady_us()](const auto& one) { return one.second <= now; });
    cold_shards_.set(static_cast<double>(pending_.size()));
    start_polls();
  }
}

void warm_replicas::start_polls() {
  homes_ = with_.groups.homes_version().value_or(homes_);
  const std::uint64_t epoch = homes_ + rescans_;
  std::map<std::uint64_t, std::map<group_id, std::uint64_t>> followed;
  for (const auto& known : feeds_) followed.try_emplace(known.first);
  for (const auto& group : with_.groups) {
    const auto& status = *group.status;
    const std::uint64_t leader = status.leader;
    if (status.ready && !status.elsewhere && leader != 0 && leader != with_.rpc.self())
      followed[leader][group.id] = status.term;
  }
  for (auto& [leader, terms] : followed) {
    auto& of = feeds_[leader];
    if (of.polling) continue;
    // Changes that were skipped may matter now. A leader that has restarted has a new term, and counts from 0 again.
    if (of.terms != terms || of.epoch != epoch) of = feed{std::move(terms), epoch};
    if (!of.terms.empty()) tasks_.spawn(poll(leader));
  }
}

task_group::task warm_replicas::poll(std::uint64_t leader) {
  auto& of = feeds_[leader];
  const auto polling = hold_flag(of.polling);
  auto call = with_.rpc.call(leader, "segments", poll_request(of));
  const auto body = co_await std::move(call);
  if (!body) co_return;
  // No collection has an empty name, so this keeps the tenant from hibernating without making a collection look used.
  const auto tenants = take_poll_reply(of, *body);
  for (const auto& tenant : tenants) {
    const auto who = co_await with_.grants.grant(tenant);
    if (!who) continue;
    auto opening = open(*who, std::string());
    co_await std::move(opening);
  }
}

std::string warm_replicas::poll_request(const feed& of) const {
  auto cold = of.loading;
  for (const auto& [key, state] : pending_) {
    const bool builds = state.failures >= fetch_failures_max;
    const auto cell = builds ? cell_of_handle(registry_.find(key)) : nullptr;
    if (!builds || (cell && cell->indexing)) cold.insert(with_.groups.home_of(key.owner).id);
  }
  std::string out(1, poll_call);
  byte_writer w(out);
  w.varint(of.cursor);
  for (const auto& group : of.terms)
    if (of.answered && !cold.contains(group.first)) w.fixed(group.first.value);
  return out;
}

std::set<tenant_id> warm_replicas::take_poll_reply(feed& of, std::string_view body) {
  const auto group_of = [this](const shard_key& key) { return with_.groups.home_of(key.owner).id; };
  // At first also this node's own shards: the leader may have no file left of them.
  auto changed = std::exchange(of.answered, true) ? std::vector<shard_key>() : registry_.changed_since(0).shards;
  byte_reader r(body);
  of.cursor = r.varint();
  for (auto n = r.varint(); n > 0 && r.ok(); --n) changed.push_back(read_shard_key(r));
  for (const auto& key : changed)
    if (of.terms.contains(group_of(key))) ++pending_[key].changes;
  of.loading.clear();
  std::set<tenant_id> loaded;
  std::map<shard_key, std::uint64_t> wanted;  // heap bytes by collection, whose shards load together
  while (r.ok() && r.left() > 0) {
    const auto key = read_shard_key(r);
    const auto bytes = r.varint(), ef = r.varint();
    if (!r.ok() || !of.terms.contains(group_of(key))) continue;
    const auto cell = cell_of_handle(registry_.find(key));
    if (const auto view = cell ? cell->view() : nullptr) {
      loaded.insert(key.owner);
      if (auto* choice = view->choice()) choice->adopt(ef);
    } else if (const auto due = pending_.find(key); due == pending_.end() || !due->second.lacks_disk) {
      wanted[shard_key{key.owner, key.collection, shard_id{}}] += bytes;
    }
  }
  std::erase_if(wanted, [this](const auto& one) {
    return load_again_us_.contains(one.first) || !with_.node.memory->has_spare(one.second);
  });
  for (const auto& one : wanted) of.loading.insert(group_of(one.first));
  if (!wanted.empty()) tasks_.spawn(load(std::move(wanted)));
  return loaded;
}

bool warm_replicas::awaits_files(const shard_key& collection) const {
  for (auto it = pending_.lower_bound(collection); it != pending_.end(); ++it) {
    if (it->first.owner != collection.owner || it->first.collection != collection.collection) break;
    if (it->second.failures < fetch_failures_max || it->second.lacks_disk) return true;
  }
  return false;
}

/// One collection at a time, so that each sees what the one before it has taken of the budget.
task_group::task warm_replicas::load(std::map<shard_key, std::uint64_t> collections) {
  constexpr std::int64_t pause_us = 30'000'000;  // if it fails, or is unloaded again
  if (loading_) co_return;
  const auto loading = hold_flag(loading_);
  for (const auto& one : collections) {
    const auto key = one.first;
    if (tasks_.cancelled() || awaits_files(key) || !with_.node.memory->has_spare(one.second)) continue;
    const auto who = co_await with_.grants.grant(key.owner);
    if (!who) continue;
    auto read = [shard = replica_of(*who, key)] { return shard.record(); };
    const auto record = co_await run_blocking(with_.node.rt, std::move(read));
    if (!record || record->restoring()) continue;
    auto opening = open(*who, record->config.name);
    const auto outcome = co_await std::move(opening);
    // A load that outlasts the request goes on, and the next round waits for it again.
    if (outcome != ec::deadline_exceeded) load_again_us_[key] = steady_us() + pause_us;
  }
}

boost::asio::awaitable<ec> warm_replicas::open(tenant_context who, std::string name) {
  auto& rt = with_.node.rt;
  open_tenant find{who};
  const auto tenant = co_await ask<tenant_actor>(rt, with_.directory, find, limits::ask_deadline_ms_max);
  if (!tenant) co_return tenant.error().code;
  open_collection message{who, std::move(name), true};
  const auto reader = co_await ask<std::shared_ptr<const collection_reader>>(rt, *tenant, std::move(message),
                                                                             limits::ask_deadline_ms_max);
  if (!reader) co_return reader.error().code;
  co_return ec::ok;
}

task_group::task warm_replicas::fetch_pending() {
  constexpr std::int64_t retry_us = 500'000, backoff_us = 5'000'000, backoff_us_max = 300'000'000;
  constexpr int postponed_max = 60;  // in a row; then they count as failures
  // Only this task erases from `pending_`, so the iterator survives the waits.
  for (auto it = pending_.begin(); it != pending_.end() && !tasks_.cancelled();) {
    const auto current = it++;
    const auto key = current->first;
    auto& state = current->second;
    if (state.due_us > steady_us()) continue;
    const auto changes = state.changes;
    auto fetching = fetch(key, std::chrono::milliseconds(100) * std::min(state.postponed, 10));
    const auto done = co_await std::move(fetching);
    if (done) {
      state = pending_fetch{state.changes};
      if (state.changes == changes) pending_.erase(current);
      continue;
    }
    const auto why = done.error();
    const bool too_early = why.code == ec::not_ready && ++state.postponed <= postponed_max;
    if (!too_early && why.code != ec::conflict && why.code != ec::shutting_down) {
      state.lacks_disk = why.code == ec::storage_full;
      ++state.failures;
      failures_.add();
      log_event(log_level::warn, "cluster",
                "a segment transfer failed; after three failures the replica builds its own files",
                {{"tenant", to_string(key.owner)},
                 {"collection", to_string(key.collection)},
                 {"why", why.message + " " + why.log_text}});
    }
    const bool gives_up = state.failures >= fetch_failures_max;
    if (gives_up) registry_.set_follows(key, false);
    const std::int64_t doubled_us = backoff_us << std::clamp(state.failures - fetch_failures_max, 0, 6);
    state.due_us = steady_us() + (gives_up ? std::min(doubled_us, backoff_us_max) : retry_us);
  }
}

warm_replicas::reply<std::string> warm_replicas::step(tenant_id owner, std::shared_ptr<segment_fetch> transfer,
                                                      result<std::string> body) {
  auto work = [this, &transfer, &body] { return transfer->step(body, stopping_); };
  co_return co_await run_in(with_.node.rt, work_class::bulk, owner, work);
}

warm_replicas::reply<void> warm_replicas::fetch(shard_key key, wait_time lag) {
  const auto status = with_.groups.home_of(key.owner).status;
  const std::uint64_t leader = status->leader;
  if (status->elsewhere) registry_.forget(key);
  if (status->elsewhere || leader == with_.rpc.self()) co_return result<void>();
  const auto who = co_await with_.grants.grant(key.owner);
  if (!who && who.error().code == ec::tenant_not_found) co_return result<void>();
  if (!who || !status->ready || leader == 0) co_return failure(ec::conflict);
  if (!with_.rpc.reaches(leader)) co_return failure(ec::not_ready);
  registry_.set_follows(key, true);
  auto transfer = std::make_shared<segment_fetch>(replica_of(*who, key), *with_.node.memory, with_.node.blocks);
  std::string head(1, file_call), request;
  byte_writer w(head);
  write_shard_key(w, key);
  do {
    const auto began_us = steady_us();
    auto call = with_.rpc.call(leader, "segments", head + request);
    auto body = co_await std::move(call);
    // A leader that has died is replaced, which is no reason to build.
    if (status->leader != leader || status->elsewhere || tasks_.cancelled())
      body = failure(ec::conflict);
    else if (!body && body.error().code == ec::io_error)
      body = failure(ec::not_ready, "The leader does not answer");
    else if (!body && body.error().code == ec::not_ready && !request.empty())
      body = failure(ec::io_error, "The leader cannot read its file");
    const std::uint64_t bytes = body ? body->size() : 0;
    received_bytes_.add(bytes);
    const std::string offer = body && request.empty() ? *body : std::string();
    auto stepping = step(key.owner, transfer, std::move(body));
    auto next = co_await std::move(stepping);
    // Under steady writes a follower is behind every new offer, so it has to catch up with this one.
    if (!next && next.error().code == ec::not_ready && !offer.empty() && lag.count() > 0) {
      co_await tasks_.sleep(lag);
      transfer = std::make_shared<segment_fetch>(replica_of(*who, key), *with_.node.memory, with_.node.blocks);
      auto again = step(key.owner, transfer, offer);
      next = co_await std::move(again);
    }
    if (!next) co_return next.error();
    request = std::move(*next);
    const wait_time pause(began_us + static_cast<std::int64_t>(bytes * 1'000'000 / with_.bytes_per_second) -
                          steady_us());
    if (pause.count() > 0) co_await tasks_.sleep(pause);
  } while (!request.empty());
  co_return result<void>();
}

}  // namespace waggle
