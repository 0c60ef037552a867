#include "actors/backup/retention_plan.hpp"

#include <algorithm>

namespace waggle {
namespace {

bool is_restorable(std::span<const backup_record> backups, const backup_record& backup) {
  const auto* link = &backup;
  for (std::size_t links = 0; link->status == backup_status::active && links < backups.size(); ++links) {
    if (link->base_id.empty()) return true;
    const auto base = std::ranges::find(backups, link->base_id, &backup_record::id);
    if (base == backups.end()) break;
    link = &*base;
  }
  return false;
}

/// Deleted collections get only half of the places. Otherwise they would in time take all, and stop new backups.
std::set<std::string> last_backups(std::span<const backup_record> backups, const retention_rules& rules) {
  constexpr std::size_t places_without_limit = 5;
  auto places_of_deleted = rules.count_max == 0 ? places_without_limit : rules.count_max / 2;
  std::set<std::string> last, seen;
  for (const auto& one : backups) {
    if (!is_restorable(backups, one)) continue;
    bool of_existing = false, of_deleted = false;
    for (const auto& name : one.collections)
      if (seen.insert(name).second) (rules.collections.contains(name) ? of_existing : of_deleted) = true;
    if (of_existing || &one == &backups.front()) {
      last.insert(one.id);
    } else if (of_deleted && places_of_deleted > 0 && one.created_ms >= rules.oldest_ms) {
      last.insert(one.id);
      --places_of_deleted;
    }
  }
  return last;
}

/// Those with the only copy of vectors that later backups have left out. Like bases, they stay beyond the limits.
std::multiset<std::string> last_complete_backups(std::span<const backup_record> backups) {
  std::multiset<std::string> complete;
  std::set<std::string> seen, lacking;
  for (const auto& one : backups) {
    if (!is_restorable(backups, one)) continue;
    for (const auto& [name, count] : one.lost_points)
      if (!seen.contains(name)) lacking.insert(name);
    for (const auto& name : one.collections)
      if (!one.lost_points.contains(name) && seen.insert(name).second && lacking.contains(name))
        complete.insert(one.id);
  }
  return complete;
}

}  // namespace

retention_plan plan_retention(std::span<const backup_record> backups, const retention_rules& rules) {
  retention_plan plan{last_backups(backups, rules), {}};
  auto needed = last_complete_backups(backups);
  for (const auto& one : backups) needed.insert(one.base_id);
  const auto newest_intact = std::ranges::find(backups, backup_status::active, &backup_record::status);
  auto kept = plan.last.size();
  for (auto one = backups.begin(); one != backups.end(); ++one) {
    if (plan.last.contains(one->id)) continue;
    const bool fits = (rules.count_max == 0 || kept < rules.count_max) && one->created_ms >= rules.oldest_ms;
    if (fits || one == backups.begin() || one == newest_intact || needed.contains(one->id)) {
      ++kept;
      continue;
    }
    plan.expired.push_back(&*one);
    needed.erase(needed.find(one->base_id));
  }
  return plan;
}

}  // namespace waggle
