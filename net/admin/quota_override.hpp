#pragma once
// Decodes the body of PUT /hub/tenant/{id}/quota. Pure; any thread.
#include "actors/metering/tenant_limits.hpp"
#include "storage/json/decoder.hpp"

namespace waggle::rest {

/// None if the body sets no limit, which removes the tenant's overrides. An unknown or misplaced limit is therefore
/// refused: ignoring it would lift the limits that the operator meant to lower.
result<std::optional<limits_override>> read_quota_override(json_value body, std::int64_t now_unix_ms);

}  // namespace waggle::rest
