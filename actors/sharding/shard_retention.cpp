#include "actors/sharding/shard_retention.hpp"

#include "storage/apply/shard_history.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
/// The upkeep of other tenants waits meanwhile.
constexpr std::int64_t retention_call_us = 2'000'000, retention_round_us = 5'000'000;

shard_retention::step retention_step(spread_step::kind what, const spread_state& state, std::size_t shard,
                                     seq_no floor = {}) {
  return {state.shards[shard].group, {what, collection_id(state.first.value + shard), {}, floor.value}};
}

std::vector<shard_retention::step> for_each_shard(spread_step::kind what, const spread_state& state) {
  std::vector<shard_retention::step> steps;
  steps.reserve(state.shards.size());
  for (std::size_t s = 0; s < state.shards.size(); ++s) steps.push_back(retention_step(what, state, s));
  return steps;
}

std::vector<shard_call> retention_calls(shard_call::kind what, const tenant_id& owner,
                                        const std::vector<shard_retention::step>& steps) {
  std::vector<shard_call> calls;
  calls.reserve(steps.size());
  for (const auto& one : steps) calls.push_back({what, owner, one.group, one.what.which, encode_step(one.what).step});
  return calls;
}
}  // namespace

result<shard_retention::plan> shard_retention::plan_for(const tenant_id& owner, const std::vector<spread_state>& states,
                                                        const kept_history& kept) const {
  const write_overlay store(node_.kv);
  const bool unwanted = !enabled_ && kept.window_ms == 0;
  plan planned;
  planned.allows_split = kept.window_ms == 0 || (kept.extended && enabled_);
  for (const auto& state : states) {
    if (state.now == spread_state::phase::retired) {
      const auto needed = history_needs(store, owner, state, kept);
      if (!needed) return needed.error();
      if (*needed) planned.needed.insert(state.first);
    }
    if (state.now != spread_state::phase::serving) continue;
    result<std::vector<seq_no>> floors;
    if (enabled_ && kept.window_ms != 0) floors = shard_versions_at(store, owner, state, kept.since);
    if (!floors) return floors.error();
    for (std::size_t s = 0; s < state.shards.size(); ++s) {
      const auto& told = state.shards[s].told;
      const auto floor = kept.window_ms == 0 ? told.counters.last_seq : floors->empty() ? seq_no{} : (*floors)[s];
      if (unwanted && told.keeps_history) planned.steps.push_back(retention_step(spread_step::kind::release, state, s));
      if (enabled_ && (!told.keeps_history || told.history_floor < floor))
        planned.steps.push_back(retention_step(spread_step::kind::retain, state, s, floor));
    }
  }
  return planned;
}

boost::asio::awaitable<void> shard_retention::run(tenant_id owner, const plan& planned) {
  if (const auto known = archived_.find(owner); known != archived_.end()) {
    std::erase_if(known->second, [&planned](collection_id first) { return !planned.needed.contains(first); });
    if (known->second.empty()) archived_.erase(known);
  }
  auto steps = planned.steps;
  // One step trims a bounded amount, which may be less than was written since the last round.
  for (const auto until_us = steady_now_us() + retention_round_us; !steps.empty() && steady_now_us() < until_us;) {
    auto changes = retention_calls(shard_call::kind::step, owner, steps);
    const auto changed = co_await calls_.call_all(std::move(changes), steady_now_us() + retention_call_us);
    auto looks = retention_calls(shard_call::kind::look, owner, steps);
    const auto seen = co_await calls_.call_all(std::move(looks), steady_now_us() + retention_call_us);
    std::vector<step> unfinished;
    for (std::size_t i = 0; i < steps.size(); ++i) {
      if (!changed[i] || !seen[i]) continue;
      const auto& account = seen[i]->account;
      if (account.history_floor < std::min(seq_no(steps[i].what.seq), account.counters.last_seq))
        unfinished.push_back(std::move(steps[i]));
    }
    steps = std::move(unfinished);
  }
}

boost::asio::awaitable<result<void>> shard_retention::start(tenant_id owner, const spread_state& state) {
  constexpr std::int64_t start_us_max = 20'000'000;
  if (!enabled_) co_return result<void>();
  auto calls = retention_calls(shard_call::kind::step, owner, for_each_shard(spread_step::kind::retain, state));
  const auto replies = co_await calls_.call_all(std::move(calls), steady_now_us() + start_us_max);
  co_return unless_failed(replies);
}

boost::asio::awaitable<void> shard_retention::archive(tenant_id owner, const spread_state& state) {
  if (archived_[owner].contains(state.first)) co_return;
  auto calls = retention_calls(shard_call::kind::step, owner, for_each_shard(spread_step::kind::archive, state));
  const auto replies = co_await calls_.call_all(std::move(calls), steady_now_us() + retention_call_us);
  if (unless_failed(replies)) archived_[owner].insert(state.first);
}

}  // namespace waggle
