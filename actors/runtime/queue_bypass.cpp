#include "actors/runtime/queue_bypass.hpp"

#include <algorithm>

#include "actors/runtime/types.hpp"

namespace waggle {

void queue_bypass::end(std::size_t slot, const sample& cost, std::int64_t now_us) {
  constexpr std::int64_t period_us = 250'000, samples_wanted = 24, budget_us = 3'000;
  auto& state = slots_[slot];
  const auto concurrency = state.in_progress--;
  const std::lock_guard guard(lock_);
  if (const auto period = now_us / period_us; period > period_) {
    period_ = period;
    claimed_us_ = 0;
  }
  auto& seen = state.measured;
  if (seen.period != period_) seen = {.period = period_, .sum = {}};
  seen.concurrency = std::max(seen.concurrency, concurrency);
  seen.sum.handler_us += cost.handler_us + request_io_us;
  seen.sum.tenant_us += cost.tenant_us;
  seen.sum.used_disk = seen.sum.used_disk || cost.used_disk;
  // Only a queued handler keeps its reads out of the blocking pool.
  if (++seen.samples != samples_wanted || seen.sum.used_disk) return;
  // The work that a neighbour's request would find ahead of it: one request of each connection.
  const auto backlog_us = (seen.concurrency * seen.sum.handler_us + seen.sum.tenant_us) / samples_wanted;
  if (claimed_us_ + backlog_us > budget_us) return;
  claimed_us_ += backlog_us;
  state.allowed_until_us = (period_ + 1) * period_us;
}

}  // namespace waggle
