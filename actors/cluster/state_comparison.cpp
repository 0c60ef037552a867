#include "actors/cluster/state_comparison.hpp"

#include <algorithm>

#include "actors/runtime/ask.hpp"
#include "actors/runtime/jobs.hpp"
#include "actors/runtime/lanes.hpp"
#include "base/codec.hpp"
#include "base/log.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
constexpr std::chrono::milliseconds comparison_poll_interval{500};
constexpr std::int64_t soon_us = 600'000'000;  ///< after a start, and while replicas differ or could not be compared
constexpr std::int64_t entry_patience_us = 3'000'000;
constexpr int digest_ms_max = 3'600'000;
constexpr std::chrono::milliseconds measured{500};
constexpr int tries_max = 5;

constexpr std::uint32_t all_groups = ~std::uint32_t{0};
enum class order_kind : std::uint8_t { copy_anew, tell_copying };

std::string write_order(order_kind kind, std::uint32_t group) {
  std::string text;
  byte_writer w(text);
  w.fixed(static_cast<std::uint8_t>(kind));
  w.fixed(group);
  return text;
}
}  // namespace

state_comparison::state_comparison(parts with)
    : with_(with),
      compared_(with.metrics.counter("waggle_replica_comparisons_total", "Replica comparisons that this node ran")),
      different_(with.metrics.counter("waggle_digest_mismatch_total", "Replicas that were found to differ from the majority")),
      started_us_(with.time.steady_us()) {}

void state_comparison::start() {
  if (with_.every_us > 0) tasks_.every(comparison_poll_interval, [this] { return compare_now_and_then(); });
}

bool state_comparison::due(group_id group) const {
  const auto now_us = with_.time.steady_us(), soon = std::min(with_.every_us, soon_us);
  const auto tried = tried_us_.find(group);
  if (now_us - (tried == tried_us_.end() ? started_us_ : tried->second) < soon) return false;
  const auto last = with_.book.find(group);
  const auto age_us = last ? 1000 * (with_.time.unix_ms() - last->at_ms) : -1;
  return age_us < 0 || age_us >= (last->differ.empty() ? with_.every_us : soon);
}

boost::asio::awaitable<void> state_comparison::compare_now_and_then() {
  for (const auto& group : groups()) {
    if (!group.status->leads || !due(group.id)) continue;
    co_await compare(group);
    tried_us_[group.id] = with_.time.steady_us();
  }
}

std::size_t state_comparison::voters_to_ask(const group_set::group& group) const {
  const auto members = group.status->members();
  auto& lines = with_.members.lines();
  return static_cast<std::size_t>(std::count_if(members.begin(), members.end(), [&](const auto& m) {
    return m.has_joined() && (m.id == self() || lines.reaches(m.id));
  }));
}

boost::asio::awaitable<void> state_comparison::compare(const group_set::group& group) {
  for (int tries = 0; tries < tries_max; ++tries) {
    // All look behind the same entry: one that nobody has yet, or the last one when nothing is written.
    const std::uint64_t before = group.status->applied;
    co_await tasks_.sleep(measured);
    if (tasks_.cancelled() || !group.status->leads || voters_to_ask(group) < 2) co_return;
    const std::uint64_t now = group.status->applied;
    const auto digests = co_await ask_all(group, now + (now - before));
    if (!digests) continue;
    if (digests->size() > 1) co_await settle(group, *digests);
    co_return;
  }
  log_event(log_level::info, "cluster", "replicas could not be compared; it is tried again", {{"shard", group.id.value}});
}

boost::asio::awaitable<std::optional<std::map<std::uint64_t, std::string>>> state_comparison::ask_all(const group_set::group& group,
                                                                                                      std::uint64_t index) {
  std::string question;
  byte_writer w(question);
  w.fixed(group.id.value);
  w.fixed(index);
  auto members = group.status->members();
  std::erase_if(members, [this](const auto& m) { return !m.has_joined() || !with_.members.lines().reaches(m.id); });
  std::map<std::uint64_t, std::string> told;
  std::size_t answered = 0;
  const auto ask_one = [&](const group_member& m) -> boost::asio::awaitable<void> {
    if (m.id == self()) {
      auto own = co_await digest(question);
      if (own) told.emplace(m.id, std::move(*own));
      answered += own.has_value();
      co_return;
    }
    auto reply = co_await with_.members.lines().exchange(m.id, "digest", question, digest_ms_max);
    if (reply && reply->status == 200) told.emplace(m.id, std::move(reply->body));
    answered += reply && (reply->status == 200 || reply->status == 404);  // a program of before knows no such question
  };
  co_await for_each_at_once(members, ask_one);
  if (answered < members.size()) co_return std::nullopt;
  // Replicas that have lost different vectors are comparable once they have healed each other.
  const auto lost_keys = [](const auto& one) { return one.second.substr(std::min(one.second.size(), sizeof(state_digest))); };
  if (std::ranges::adjacent_find(told, std::ranges::not_equal_to(), lost_keys) != told.end()) co_return std::nullopt;
  co_return told;
}

boost::asio::awaitable<void> state_comparison::settle(const group_set::group& group, const std::map<std::uint64_t, std::string>& digests) {
  compared_.add(1);
  const auto members = group.status->members();
  const auto voters = static_cast<std::size_t>(std::count_if(members.begin(), members.end(), [](const auto& m) { return m.has_joined(); }));
  const comparison done{with_.time.unix_ms(), outside_majority(digests, voters)};
  std::vector<operation> record{put_comparison(group.id, done)};
  static_cast<void>(co_await with_.records.write(std::move(record), false));
  different_.add(done.differ.size());
  for (const auto id : done.differ)
    log_event(log_level::error, "cluster", "a replica differs from others: `wagglectl doctor` names it, `wagglectl resync` fixes it",
              {{"shard", group.id.value}, {"member", id}});
}

// ---- one node's part ------------------------------------------------------------------------------------------------------

state_comparison::reply<std::string> state_comparison::digest(std::string question) {
  byte_reader r(question);
  const auto* group = groups().find(group_id(r.fixed<std::uint32_t>()));
  const auto index = r.fixed<std::uint64_t>();
  if (!r.done() || !group) co_return failure(ec::bad_request);
  auto seen = std::make_shared<std::shared_ptr<kv_snapshot>>();
  auto keep = [seen](std::shared_ptr<kv_snapshot> now) { *seen = std::move(now); };
  show_state wanted{index, with_.time.steady_us() + entry_patience_us,
                    std::make_shared<const std::function<void(std::shared_ptr<kv_snapshot>)>>(std::move(keep))};
  const auto shown = co_await ask<bool>(with_.rt, group->actor, std::move(wanted), limits::ask_deadline_ms_max);
  if (!shown) co_return shown.error();
  if (!*seen) co_return failure(ec::not_ready);
  auto work = [this, at = std::move(*seen), id = group->id]() -> result<std::string> {
    std::string lost;
    const auto digest = digest_of_group(with_.kv, at.get(), id, groups().hashed(), [this] { return tasks_.cancelled() || with_.kv.failed(); },
                                        &lost);
    if (!digest) return digest.error();
    return std::string(digest->begin(), digest->end()) + lost;
  };
  co_return co_await run_in(with_.rt, work_class::maintenance, tenant_id{}, std::move(work));
}

std::uint64_t state_comparison::whom_to_copy(const group_set::group& group) const {
  const std::uint64_t leader = group.status->leader;
  if (leader != self()) return leader;
  const auto last = with_.book.find(group.id);
  for (const auto& m : group.status->members()) {
    const bool differs = last && std::binary_search(last->differ.begin(), last->differ.end(), m.id);
    if (m.has_joined() && m.id != self() && !differs && with_.members.lines().reaches(m.id)) return m.id;
  }
  return 0;
}

result<std::string> state_comparison::take_order(std::string_view order) {
  byte_reader r(order);
  const auto kind = static_cast<order_kind>(r.fixed<std::uint8_t>());
  const auto wanted = r.fixed<std::uint32_t>();
  if (!r.done() || kind > order_kind::tell_copying) return failure(ec::bad_request);
  std::uint32_t count = 0;
  if (kind == order_kind::tell_copying) {
    count = with_.copies.fetching();
  } else {
    const auto is_meant = [wanted](const group_set::group& group) {
      return (wanted == all_groups || wanted == group.id.value) && !group.status->elsewhere;
    };
    // All or none: who has just started doesn't know yet who leads each.
    for (const auto& group : groups())
      if (is_meant(group) && group.status->leader == 0) return failure(ec::not_ready);
    for (const auto& group : groups()) {
      if (!is_meant(group)) continue;
      const auto from = whom_to_copy(group);
      if (from == 0) continue;
      with_.copies.fetch(from, group.id, true);
      ++count;
    }
  }
  std::string text;
  byte_writer(text).fixed(count);
  return text;
}

state_comparison::reply<std::uint32_t> state_comparison::order(std::uint64_t member, std::string text) {
  const auto known = with_.members.book().find(member);
  if (!known || known->version == 0 || known->member.removed) co_return failure(ec::node_not_found);
  result<std::string> told = failure(ec::not_ready, "Node " + std::to_string(member) + " is unreachable");
  if (member == self()) {
    told = take_order(text);
  } else {
    auto reply = co_await with_.members.lines().call(member, "copy", std::move(text), 5000);
    if (reply) told = std::move(reply);
  }
  if (!told) co_return told.error();
  byte_reader r(*told);
  const auto count = r.fixed<std::uint32_t>();
  if (!r.done()) co_return failure(ec::corrupt_data);
  co_return count;
}

state_comparison::reply<std::uint32_t> state_comparison::copy_anew(std::uint64_t member, std::optional<group_id> group) {
  return order(member, write_order(order_kind::copy_anew, group ? group->value : all_groups));
}

state_comparison::reply<std::uint32_t> state_comparison::copying(std::uint64_t member) {
  return order(member, write_order(order_kind::tell_copying, all_groups));
}

}  // namespace waggle
