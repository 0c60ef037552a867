#pragma once
// What `backup.*` says beside `settings`: where backups go, and how much of tenants' past is kept; and how much of a collection stays at home.
#include "config/archive_settings.hpp"
#include "config/bucket_settings.hpp"
#include "config/cluster_backup_settings.hpp"
#include "config/config.hpp"
#include "storage/apply/history.hpp"

namespace waggle {

struct keeping {
  bucket_settings bucket;
  cluster_backup_settings cluster;
  history_policy past;  ///< nothing without `backup.enabled`: there would be no way back to it
  std::uint64_t split_points = 0, split_bytes = 0;
  bucket_settings offload_bucket = {};
  std::int64_t offload_idle_ms = 0, offload_retention_ms = 0;
  archive_settings archive = {};
  /// Whether the configuration itself says `auth.enabled`, and `hub.enabled` or `cluster.enabled`.
  bool states_auth = false, states_tenancy = false;
};

keeping keeping_of(const config& loaded);

}  // namespace waggle
