#pragma once
// Which tenants a rebalance moves, and into which groups (ADR 0072). Pure.
#include <cstdint>
#include <vector>

#include "base/ids.hpp"
#include "storage/apply/annex.hpp"

namespace waggle {

struct tenant_size {
  tenant_id tenant;
  group_id group;
  std::uint64_t bytes = 0;
};

struct planned_tenant_move {
  tenant_id tenant;
  group_id from, to;
};

/// Whether a rebalance has to look at tenants at all.
inline bool may_move_tenants(group_hash founded, std::size_t groups) {
  return groups > founded.count || (groups > 1 && !founded.skips_control);
}

/// Empties group 0, which every node stores, and relieves the groups that are a tenth above the mean. The number of
/// tenants and their bytes count equally. Moves between the same two groups are adjacent.
std::vector<planned_tenant_move> plan_tenant_moves(std::vector<tenant_size> tenants, std::uint32_t groups);

}  // namespace waggle
