#pragma once
// What each tenant's handlers have cost lately, and so where its next one runs (ADR 0068). Tenant and function are
// hashed into a fixed table, so nothing has to be forgotten; a collision or a lost update only moves a handler.
// Pure and lock-free; owned by `runtime`; any thread. Times are microseconds of the steady clock.
#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

#include "base/ids.hpp"

namespace waggle {

enum class handler_place : std::uint8_t {
  session,    ///< directly on the connection's worker
  run_queue,  ///< as jobs in the tenant's queue on the workers
  pool,       ///< as jobs on the handler pool
};

class handler_history {
 public:
  static std::size_t slot_of(const tenant_id& tenant, std::string_view function) {
    return (std::hash<tenant_id>()(tenant) ^ std::hash<std::string_view>()(function)) % slot_count;
  }

  handler_place place(std::size_t slot, std::int64_t now_us) const {
    if (slots_[slot].long_until_us > now_us) return handler_place::pool;
    return slots_[slot].busy_until_us > now_us + burst_us ? handler_place::run_queue : handler_place::session;
  }

  /// A handler has ended. Elapsed time includes waiting, so it can only queue the next ones, where CPU time is
  /// measured. It fills a leaky bucket that overflows when handlers are in progress for a quarter of the time.
  void record_request(const tenant_id& tenant, std::size_t slot, std::int64_t elapsed_us, std::int64_t now_us) {
    const bool slow = elapsed_us >= slow_request_us;
    auto& until = slots_[slot].busy_until_us;
    if (!is_shared(tenant, now_us)) {
      // Nobody is delayed yet, so only a run of slow requests is worth queueing.
      if (slow) until = now_us + std::min(4 * elapsed_us, memory_us);
      return;
    }
    const auto added_us = elapsed_us * (slow ? rarity : 4);
    until = std::min(std::max(until.load(), now_us) + added_us, now_us + memory_us);
  }

  /// A queued handler has run for `cpu_us` without suspending.
  void record_turn(std::size_t slot, std::int64_t cpu_us, std::int64_t now_us) {
    if (cpu_us < long_turn_us) return;
    auto& until = slots_[slot].long_until_us;
    until = std::max(until.load(), now_us + std::min(cpu_us * rarity, memory_us));
  }

 private:
  static constexpr std::size_t slot_count = 4093;
  static constexpr std::int64_t burst_us = 8'000, slow_request_us = 10'000, long_turn_us = 500;
  /// Long work is remembered for this many times its duration, which bounds how often it can surprise a worker.
  static constexpr std::int64_t rarity = 1000;
  static constexpr std::int64_t memory_us = 60'000'000;

  /// Whether another tenant has made a request lately. It rarely writes, because all workers read these values.
  bool is_shared(const tenant_id& tenant, std::int64_t now_us) {
    const auto hash = std::hash<tenant_id>()(tenant);
    if (shared_until_us_ < now_us + memory_us / 2 && last_tenant_ != hash && last_tenant_.exchange(hash) != 0)
      shared_until_us_ = now_us + memory_us;
    return shared_until_us_ > now_us;
  }

  struct costs {
    std::atomic<std::int64_t> busy_until_us, long_until_us;
  };
  std::vector<costs> slots_ = std::vector<costs>(slot_count);
  std::atomic<std::size_t> last_tenant_{0};
  std::atomic<std::int64_t> shared_until_us_{0};
};

}  // namespace waggle
