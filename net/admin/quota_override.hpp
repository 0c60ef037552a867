#pragma once
// The body of PUT /hub/tenant/{id}/quota, as a change to a tenant's overrides. Pure; any thread.
#include "actors/metering/tenant_limits.hpp"
#include "base/text_out.hpp"
#include "storage/json/decoder.hpp"

namespace waggle::rest {

/// `present` with the limits that the body names; null removes one, or all. None if no limit is left.
result<std::optional<limits_override>> change_quota_override(const std::optional<limits_override>& present,
                                                             json_value body, std::int64_t now_unix_ms);

/// In the form of that body.
void write_override(json_writer& w, const limits_override& set);

/// VALIDATION_ERROR for a limit in `wanted` that is above the plan, where it would have no effect.
result<void> check_within_plan(const limits_override& wanted, const tenant_limits& plan);

}  // namespace waggle::rest
