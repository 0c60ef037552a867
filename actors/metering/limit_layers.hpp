#pragma once
// The layers that lie on a node's default limits: a plan, an operator's override, HiveHub's limits. Pure; any thread.
#include "actors/metering/tenant_limits.hpp"
#include "actors/protocol/hub_quota.hpp"
#include "config/plan_settings.hpp"

namespace waggle {

// Each replaces the limits that it sets, and leaves the others.
tenant_limits with_plan(tenant_limits limits, const plan_settings& plan);
tenant_limits with_override(tenant_limits limits, const limits_override& set);
tenant_limits with_quota(tenant_limits limits, const hub_quota& said);

/// The lower of each limit, valid until the override expires.
tenant_limits capped_by(tenant_limits limits, const limits_override& set);

/// The quotas that a tenant's last write carried, as if HiveHub had set them all.
hub_quota as_hub_quota(const quota_limits& stored);

}  // namespace waggle
