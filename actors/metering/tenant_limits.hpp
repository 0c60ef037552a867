#pragma once
// What a tenant may have and how fast it may ask. Pure; any thread.
#include <limits>
#include <string>
#include <string_view>

#include "auth/rate_windows.hpp"
#include "base/ids.hpp"
#include "storage/log/quota_limits.hpp"

namespace waggle {

enum class limits_origin : std::uint8_t { defaults, hub, lease };
constexpr std::string_view name_of(limits_origin origin) {
  return origin == limits_origin::hub ? "hub" : origin == limits_origin::lease ? "lease" : "default";
}

struct tenant_limits {
  quota_limits quota;
  rate_limits rates;
  limits_origin origin = limits_origin::defaults;
  std::int64_t updated_ms = 0;  ///< when the hub said so; 0: it never did
  std::int64_t valid_until_ms = std::numeric_limits<std::int64_t>::max();  ///< then time alone may change them
  std::string plan = {};  ///< its name, whether configured or not; empty: none
};

/// Limits that an operator has set: the lower of these and the hub's holds. Absent, or 0 for rates: not set here.
struct limits_override {
  quota_limits quota;
  rate_limits rates;
  std::int64_t expires_ms = 0;  ///< 0: never
};

class override_source {
 public:
  /// None once it has expired.
  virtual std::optional<limits_override> limits_of(const tenant_id& tenant, std::int64_t now_unix_ms) const = 0;
  /// Grows after every change.
  virtual std::uint64_t version() const = 0;

 protected:
  ~override_source() = default;
};

}  // namespace waggle
