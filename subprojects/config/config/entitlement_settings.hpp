#pragma once
// The keys under hub.entitlement. Values; copy freely.
#include <cstdint>
#include <string>

namespace waggle {

/// What a word of HiveHub about a tenant's limits is good for when its time is over and HiveHub is silent.
enum class expired_entitlement : std::uint8_t { enforce_last, defaults, deny_growth };
struct entitlement_settings {
  std::int64_t max_stale_seconds = 0;  ///< of a word without a lease
  expired_entitlement when_expired = expired_entitlement::enforce_last;
};

}  // namespace waggle
