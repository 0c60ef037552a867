#pragma once
// What each tenant's handlers have cost lately, and so where its next one runs (ADR 0068). Tenant and function are
// hashed into a fixed table, so nothing has to be forgotten; a collision or a lost update only moves a handler.
// Pure; owned by `runtime`; any thread. Times are microseconds of the steady clock.
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

#include "actors/runtime/queue_bypass.hpp"
#include "base/ids.hpp"

namespace waggle {

enum class handler_place : std::uint8_t {
  session,    ///< directly on the connection's worker
  run_queue,  ///< as jobs in the tenant's queue on the workers
  pool,       ///< as jobs on the handler pool
};

class handler_history {
 public:
  /// Bulk requests have a history of their own, so that an import does not slow down the look-ups after it.
  static std::size_t slot_of(const tenant_id& tenant, std::string_view function, std::size_t input_bytes = 0) {
    constexpr std::size_t bulk_bytes = std::size_t{32} << 10;
    const auto hash = std::hash<tenant_id>()(tenant) ^ std::hash<std::string_view>()(function);
    return (hash + (input_bytes > bulk_bytes ? 1 : 0)) % slot_count;
  }

  handler_place place(std::size_t slot, std::int64_t now_us) const;
  /// A handler has ended. Elapsed time includes waiting, so it can only queue the next ones, where CPU time is
  /// measured. It fills a leaky bucket that overflows when requests are in progress for a quarter of the time.
  /// Requests without a tenant count as one more tenant, but do not make the node shared.
  void record_request(const tenant_id& tenant, std::size_t slot, std::int64_t elapsed_us, std::int64_t now_us);
  /// A queued handler has run for `cpu_us` without suspending.
  void record_turn(std::size_t slot, std::int64_t cpu_us, std::int64_t now_us);

  queue_bypass& bypass() { return bypass_; }

  /// Never in standalone mode.
  bool has_tenants() const { return last_tenant_ != 0; }
  /// Whether several tenants have made requests lately.
  bool is_shared(std::int64_t now_us) const { return shared_until_us_ > now_us; }

 private:
  static constexpr std::size_t slot_count = 4093;

  bool has_neighbours(const tenant_id& tenant, std::int64_t now_us);

  struct costs {
    std::atomic<std::int64_t> busy_until_us, long_until_us;
  };
  std::vector<costs> slots_ = std::vector<costs>(slot_count);
  queue_bypass bypass_{slot_count};
  std::atomic<std::size_t> last_tenant_{0};
  std::atomic<std::int64_t> shared_until_us_{0};
};

}  // namespace waggle
