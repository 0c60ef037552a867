#pragma once
// The schemas of the routes that show what tenants use. Immutable; any thread.
#include <algorithm>
#include <vector>

#include "net/rest/route_schemas.hpp"

namespace waggle::rest {

inline std::vector<route_schema> with_usage_routes(std::vector<route_schema> all) {
  const std::initializer_list<route_schema> own{
      {"GET /cluster/tenants", "{tenants: [Tenant], total: integer, next_cursor?: string}", "",
       "limit?: integer, cursor?: string, name?: string"},
      {"POST /cluster/tenants", "Tenant", "{name: string, tenant_id?: string, limits?: TenantLimits}", ""},
      {"GET /cluster/tenants/{id}", "Tenant", "", ""},
      {"PATCH /cluster/tenants/{id}", "Tenant", "{name: string}", ""},
      {"GET /cluster/costs",
       "{tenants: [{tenant_id: string, cpu_us: integer, total_cpu_us: integer, memory_bytes: integer, disk_bytes: "
       "integer}], nodes_missing: [string], next_cursor?: string}",
       "", "limit?: integer, cursor?: string"},
      {"GET /hub/usage/days", "UsageStatement", "", "user_id?: string, from?: string, to?: string"},
      {"GET /hub/usage/reports", "{reports: [UsageReport], next_cursor?: string}", "",
       "user_id?: string, from?: string, to?: string, limit?: integer, cursor?: string"},
      {"GET /cluster/usage/days",
       "{tenants: [UsageStatement | {tenant_id: string, error: string}], next_cursor?: string}", "",
       "from?: string, to?: string, limit?: integer, cursor?: string"},
      {"GET /cluster/usage/reports", "{reports: [UsageReport], unavailable?: [string], next_cursor?: string}", "",
       "from?: string, to?: string, limit?: integer, cursor?: string"},
      {"GET /hub/tenant/{id}/tiers", "TenantTiers", "", ""},
      {"POST /hub/tenant/{id}/offload", "TenantTiers", "", ""},
      {"POST /hub/tenant/{id}/onload", "TenantTiers", "", ""},
      {"GET /cluster/usage",
       "{tenant_id: string, storage: object, rate_limits: object, collections: integer, vectors: integer, "
       "period_start: string, period_end: string}",
       "", "tenant_id?: string"},
  };
  all.insert(std::ranges::find(all, std::string_view("GET /cluster/damage"), &route_schema::route), own);
  return all;
}

}  // namespace waggle::rest
