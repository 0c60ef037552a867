#include "net/hub/sdk_usage_plan.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace waggle::hub_sdk {

std::vector<std::string> unregistered_names(const hub_totals& totals, const std::vector<registration>& registered) {
  std::set<std::string> names;
  for (const auto& one : totals.collections)
    if (!one.name.empty()) names.insert(one.name);
  for (const auto& one : registered) names.erase(one.name);
  return {names.begin(), names.end()};
}

std::vector<usage_update> plan_usage(const hub_totals& totals, const std::vector<registration>& registered) {
  if (registered.empty()) return {};
  std::map<std::string_view, vector_totals> unassigned;
  for (const auto& one : totals.collections) unassigned.emplace(one.name, one.totals);
  auto rest = totals.all;
  std::optional<std::size_t> vacant;
  std::vector<usage_update> updates;
  for (const auto& one : registered) {
    const auto match = unassigned.extract(one.name);
    if (match.empty() && !vacant) vacant = updates.size();
    const auto own = match.empty() ? vector_totals{} : match.mapped();
    rest.vectors -= std::min(rest.vectors, own.vectors);
    rest.bytes -= std::min(rest.bytes, own.bytes);
    updates.push_back({one.id, own});
  }
  auto& carrier = updates[vacant.value_or(0)].totals;
  carrier.vectors += rest.vectors;
  carrier.bytes += rest.bytes;
  for (std::size_t i = 0; i < updates.size(); ++i) updates[i].grows = updates[i].totals.vectors > registered[i].vectors;
  std::stable_partition(updates.begin(), updates.end(), [](const usage_update& one) { return !one.grows; });
  return updates;
}

}  // namespace waggle::hub_sdk
