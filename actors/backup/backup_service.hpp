#pragma once
// Builds and connects the parts of tenant backups; each uses only those above it. One per node, destroyed after the
// runtime has stopped.
#include "actors/backup/backup_restore.hpp"
#include "actors/backup/backup_schedules.hpp"
#include "actors/backup/backup_upkeep.hpp"
#include "actors/backup/snapshot_backups.hpp"

namespace waggle {

class backup_service {
  backup_context with_;
  const std::unique_ptr<backup_replicas> replicas_;  ///< null on a single node

 public:
  explicit backup_service(backup_dependencies given);
  void start();
  /// Running jobs end with the job supervisor.
  void stop();
  /// Serves the peer call "backup".
  backup_reply<std::string> answer(std::uint64_t from, std::string question);
  /// `backup_upkeep::end_all`, after deleting the tenant's schedule so that it starts nothing new.
  backup_reply<std::shared_ptr<void>> end_all(tenant_context who, bool delete_them,
                                              const backup_upkeep::count_recorder& record);

  backup_catalog catalog{with_};
  backup_jobs journal{with_};
  backup_files files{with_, catalog};
  backup_offsite offsite{with_, catalog, files};
  backup_retention retention{with_, catalog, files, offsite};
  backup_publisher publisher{with_, catalog, journal, retention, offsite};
  backup_creator creator{with_, catalog, files, journal, publisher, replicas_.get()};
  backup_uploads uploads{with_, catalog, files, journal, publisher};
  backup_restorer restorer{with_, catalog, files, journal};
  snapshot_files snapshots{with_, journal};
  snapshot_backups archive{{with_, catalog, journal, files, retention, publisher, restorer, snapshots}};
  backup_schedules schedules{with_, catalog, journal, creator, retention};
  backup_resumer resumer{with_, creator, restorer};
  backup_upkeep upkeep{with_, catalog, files, journal, retention, uploads, resumer};
};

}  // namespace waggle
