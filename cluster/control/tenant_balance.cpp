#include "cluster/control/tenant_balance.hpp"

#include <algorithm>
#include <tuple>

namespace waggle {

std::vector<planned_tenant_move> plan_tenant_moves(std::vector<tenant_size> tenants, std::uint32_t groups) {
  std::vector<planned_tenant_move> moves;
  if (groups < 2 || tenants.empty()) return moves;
  std::uint64_t bytes = 0;
  for (const auto& one : tenants) bytes += one.bytes;
  const auto per_tenant = bytes / tenants.size() + 1;
  const auto mean = (bytes + per_tenant * tenants.size()) / (groups - 1);
  std::vector<std::uint64_t> load(groups);
  for (const auto& one : tenants) load[one.group.value] += one.bytes + per_tenant;
  std::ranges::sort(tenants, [](const tenant_size& a, const tenant_size& b) {
    return std::tie(a.group, b.bytes, a.tenant) < std::tie(b.group, a.bytes, b.tenant);
  });
  const auto before = load;
  std::uint32_t to = 0;
  for (const auto& one : tenants) {
    const auto from = one.group.value;
    const auto weight = one.bytes + per_tenant;
    if (from != 0 && (before[from] <= mean + mean / 10 || load[from] <= mean)) continue;
    // Each pair of groups costs a copy of both, so one target is filled before the next. Group 0 needs no copy.
    if (from == 0 || to == 0 || load[to] + weight > mean)
      to = static_cast<std::uint32_t>(std::min_element(load.begin() + 1, load.end()) - load.begin());
    if (from != 0 && load[from] <= load[to] + weight + weight / 2) continue;
    load[from] -= weight;
    load[to] += weight;
    moves.push_back({one.tenant, one.group, group_id(to)});
  }
  std::ranges::sort(moves, [](const planned_tenant_move& a, const planned_tenant_move& b) {
    return std::tie(a.from, a.to, a.tenant) < std::tie(b.from, b.to, b.tenant);
  });
  return moves;
}

}  // namespace waggle
