#pragma once
// Backups of the whole cluster (docs/operations/disaster-recovery.md): where they are kept, how often one is made. Pure; any thread.
#include <cstdint>
#include <string>

#include "config/config.hpp"

namespace waggle {

struct cluster_backup_settings {
  std::string directory;
  std::int64_t every_hours = 0;  ///< 0: only when somebody asks for one
  std::size_t keep = 0;          ///< the newest so many; 0: all
};
cluster_backup_settings cluster_backups_of(const config& from);

}  // namespace waggle
