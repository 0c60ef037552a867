#pragma once
// Paces the retries of an optimistic write. Writers that retry at once stay in step, so one can lose every round:
// the pause is random, below a bound that doubles.
#include <algorithm>
#include <chrono>
#include <random>

#include "actors/operations/context.hpp"
#include "actors/runtime/async_event.hpp"

namespace waggle::ops {

class conflict_backoff {
 public:
  explicit conflict_backoff(const call_context& scope) : scope_(&scope) {}

  /// Call after a lost race. CONFLICT in the last quarter of the time that was left at the first one: unlike a
  /// timeout, that leaves no write in flight.
  reply<void> wait() {
    if (reserve_ms_ < 0) reserve_ms_ = scope_->deadline_ms() / 4;
    if (scope_->deadline_ms() <= reserve_ms_)
      co_return failure(ec::conflict, "Concurrent writes keep changing the same data; retry");
    co_await sleep_for(next_pause());
    co_return result<void>();
  }

 private:
  wait_time next_pause() {
    constexpr wait_time longest = std::chrono::milliseconds(64);
    thread_local std::minstd_rand random(std::random_device{}());
    bound_ = std::min(2 * bound_, longest);
    return wait_time(std::uniform_int_distribution<wait_time::rep>(0, bound_.count())(random));
  }

  const call_context* scope_;
  int reserve_ms_ = -1;  ///< until the first lost race
  wait_time bound_ = std::chrono::microseconds(500);
};

}  // namespace waggle::ops
