#pragma once
// Keeps the snapshots of a collection that is deleted, each as a native backup that retention leaves alone (ADR 0008).
// Owned by `backup_service`. Coroutines; any worker's.
#include "actors/backup/backup_publisher.hpp"
#include "actors/backup/backup_restore.hpp"
#include "actors/backup/snapshot_files.hpp"
#include "actors/client/snapshot_archive.hpp"

namespace waggle {

/// Its id shows that: no request can choose it.
bool is_snapshot_backup(const backup_record& backup);

class snapshot_backups final : public snapshot_archive {
 public:
  struct parts {
    backup_context& with;
    backup_catalog& catalog;
    backup_jobs& journal;
    backup_files& files;
    backup_retention& retention;
    backup_publisher& publisher;
    backup_restorer& restorer;
    const snapshot_files& snapshots;
  };
  explicit snapshot_backups(const parts& given) : parts_(given), with_(given.with) {}

  reply<precondition_op> save_all(tenant_context who, std::string collection, tenant_id keeper,
                                  int deadline_ms) override;
  reply<std::vector<archived_snapshot>> list(tenant_id owner, std::string collection) override;
  reply<void> restore(archived_snapshot saved, int deadline_ms) override;
  reply<void> remove(archived_snapshot saved) override;
  std::unique_ptr<snapshot_download> download(archived_snapshot saved) override;

 private:
  reply<void> save(tenant_context who, tenant_id keeper, collection_record of, snapshot_record snapshot,
                   std::int64_t until_us);
  reply<void> check_quota(tenant_id owner);
  reply<backup_record> make(backup_record about, std::unique_ptr<snapshot_download> file, backup_work& mine);
  reply<file_facts> write_file(snapshot_download& from, backup_work& mine);

  const parts parts_;
  backup_context& with_;
};

}  // namespace waggle
