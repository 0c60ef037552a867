#include "actors/client/ledger.hpp"

#include "actors/client/refusal.hpp"
#include "actors/client/spread_access.hpp"
#include "actors/protocol/services.hpp"
#include "actors/runtime/ask.hpp"
#include "base/limits.hpp"
#include "storage/log/entry_codec.hpp"
#include "storage/log/operation.hpp"

namespace waggle {

boost::asio::awaitable<result<write_outcome>> ledger::enter(tenant_id owner, std::vector<operation> what, request_id id,
                                                            bool grows) {
  log_entry entry;
  entry.owner = owner;
  entry.request = id;
  entry.parts.push_back({shard_id{}, std::move(what)});
  return enter(std::move(entry), grows);
}

boost::asio::awaitable<result<write_outcome>> ledger::enter(log_entry entry, bool grows) {
  const auto& home = groups_.home_of(entry.owner);
  co_return co_await enter_in(home, std::move(entry), grows);
}

boost::asio::awaitable<result<write_outcome>> ledger::enter_reads(group_id group, count_reads_op what, request_id id) {
  log_entry entry;
  entry.request = id;
  entry.parts.push_back({shard_id{}, {std::move(what)}});
  co_return co_await enter_in(*groups_.find(group), std::move(entry), false);
}

boost::asio::awaitable<result<write_outcome>> ledger::enter_in(const group_set::group& group, log_entry entry, bool grows, int deadline_ms) {
  auto done = co_await offer_in(group, entry, grows, deadline_ms);
  if (done && done->code != ec::ok) co_return refusal_of(*done);
  co_return done;
}

boost::asio::awaitable<result<write_outcome>> ledger::offer(log_entry entry, bool grows, int deadline_ms) {
  co_return co_await offer_in(groups_.home_of(entry.owner), entry, grows, deadline_ms);
}

boost::asio::awaitable<result<write_outcome>> ledger::offer_in(const group_set::group& group, log_entry& entry, bool grows, int deadline_ms) {
  const auto until_us = time_.steady_us() + std::int64_t{1000} * deadline_ms;
  const auto redirect_until_us = std::min<std::int64_t>(until_us, time_.steady_us() + 3'000'000);
  // The retention also decides when the shards from before a resharding are forgotten.
  const bool distributes = !entry.parts.empty() && std::ranges::any_of(entry.parts.front().ops, holds_one_of<spread_op>);
  if (distributes || !entry.request.is_nil()) entry.retention = node_.request_ids;
  while (true) {
    entry.time_ms = time_.unix_ms();
    propose message{entry.owner, std::make_shared<std::string>(encode_entry(entry)), grows};
    const bool was_led = group.status->leader != 0;
    auto done = co_await ask<write_outcome>(node_.rt, group.actor, std::move(message), deadline_ms);
    // It reached a leader that had just handed over, and is in no log.
    const bool misdirected = !done && was_led && node_.peers && done.error().reason == failure_reason::no_leader;
    if (misdirected && time_.steady_us() < redirect_until_us) {
      co_await sleep_for(std::chrono::milliseconds(10));
      continue;
    }
    if (!done || !done->quota || !done->quota->leased || !spread_) co_return done;
    const auto recalled = co_await spread_->recall(entry.owner, until_us);
    if (!recalled) co_return recalled.error();
  }
}

}  // namespace waggle
