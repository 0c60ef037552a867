#pragma once
// Decides which of a tenant's backups the limits on their number and age delete. Pure; any thread.
#include <set>
#include <span>

#include "storage/backup/backup_record.hpp"

namespace waggle {

struct retention_rules {
  std::size_t count_max = 0;          ///< 0: unlimited
  std::int64_t oldest_ms = 0;         ///< older ones expire
  std::set<std::string> collections;  ///< that the tenant has now
};

struct retention_plan {
  /// The ids of those that are the last intact backup of a collection. They never expire.
  std::set<std::string> last;
  /// Newest first, so an incremental backup comes before its base.
  std::vector<const backup_record*> expired;
};

/// `backups` are sorted, newest first. The first one stays.
retention_plan plan_retention(std::span<const backup_record> backups, const retention_rules& rules);

}  // namespace waggle
