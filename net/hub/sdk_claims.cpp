#include "net/hub/sdk_claims.hpp"

#include <algorithm>
#include <set>
#include <string_view>

namespace waggle::hub_sdk {

std::vector<registration> claim_records(const hub_totals& totals, const std::vector<registration>& listed,
                                        record_claims& claims) {
  const auto& rules = totals.rules;
  std::set<std::string_view> names;
  for (const auto& one : totals.collections)
    if (!one.name.empty()) names.insert(one.name);
  // HiveHub's times are read in whole seconds.
  const auto lost_from_ms = rules.lost.backup_ms / 1000 * 1000;
  const bool stores_elsewhere = std::ranges::any_of(listed, [&](const registration& one) {
    return one.vectors > 0 && one.created_ms < lost_from_ms && !claims.contains(one.id) && !names.contains(one.name);
  });
  // A restore has lost the claims since its backup. Without a sign of another database, all of that time is ours.
  const auto lost_until_ms = stores_elsewhere ? 0 : rules.lost.restored_ms;

  std::vector<registration> own;
  for (const auto& one : listed) {
    const auto known = claims.find(one.id);
    bool ours = rules.all || names.contains(one.name);
    if (known == claims.end()) {
      ours = ours || (one.created_ms >= lost_from_ms && one.created_ms < lost_until_ms);
    } else {
      auto& vacated_ms = known->second.vacated_ms;
      if (rules.all || vacated_ms < lost_until_ms) vacated_ms = 0;
      // Figures that appear long after the record was vacated are of a namesake in another database.
      ours = ours || vacated_ms == 0 || one.vectors == 0 || rules.now_ms - vacated_ms < rules.repair_ms;
    }
    if (ours) own.push_back(one);
  }
  if (own.empty() && totals.all != vector_totals{}) {
    // Billing under an empty record takes nobody's figures away.
    const auto empty = std::ranges::find(listed, 0U, &registration::vectors);
    if (empty != listed.end()) own.push_back(*empty);
  }
  for (const auto& one : own) claims.try_emplace(one.id);
  return own;
}

}  // namespace waggle::hub_sdk
