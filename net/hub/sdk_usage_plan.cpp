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
    updates.push_back({one.id, own, one.vectors, match.empty()});
  }
  auto& carrier = updates[vacant.value_or(0)];
  carrier.totals.vectors += rest.vectors;
  carrier.totals.bytes += rest.bytes;
  if (rest != vector_totals{}) carrier.vacant = false;
  std::ranges::stable_partition(updates, [](const usage_update& one) { return one.totals.vectors <= one.listed; });
  return updates;
}

}  // namespace waggle::hub_sdk
