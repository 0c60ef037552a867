#pragma once
// Whether several tenants have used the node within the last minute. Only then is work cut and queued for the sake of
// neighbours. Owned by `runtime`; any thread.
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>

#include "base/clock.hpp"
#include "base/ids.hpp"

namespace waggle {

class tenant_activity {
 public:
  /// It rarely writes, because all workers read these values.
  void note(const tenant_id& tenant, std::int64_t now_us) {
    constexpr std::int64_t memory_us = 60'000'000;
    if (tenant.is_nil() || shared_until_us_ >= now_us + memory_us / 2) return;
    const auto hash = std::hash<tenant_id>()(tenant);
    if (last_tenant_ != hash && last_tenant_.exchange(hash) != 0) shared_until_us_ = now_us + memory_us;
  }
  bool is_shared(std::int64_t now_us) const { return shared_until_us_ > now_us; }
  bool is_shared() const { return shared_until_us_ != 0 && is_shared(system_clock().steady_us()); }

 private:
  std::atomic<std::size_t> last_tenant_{0};
  std::atomic<std::int64_t> shared_until_us_{0};
};

}  // namespace waggle
