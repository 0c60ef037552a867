#pragma once
// Receives a backup file in chunks, and validates it when it is complete. Coroutines; any worker's.
#include "actors/backup/backup_publisher.hpp"
#include "actors/runtime/async_semaphore.hpp"

namespace waggle {

class backup_uploads {
 public:
  backup_uploads(backup_context& with, backup_catalog& catalog, backup_files& files, backup_jobs& journal,
                 backup_publisher& publisher)
      : with_(with), catalog_(catalog), files_(files), journal_(journal), publisher_(publisher) {}

  /// The piece is on the disk when it is answered; none: more has to come. With the last one the file is checked and
  /// becomes a backup, which goes on as `create` does. CONFLICT: what comes before it is not there, with
  /// details{received}. INVALID_BACKUP. QUOTA_EXCEEDED: each piece reserves the size of the whole.
  backup_reply<std::optional<backup_record>> upload(tenant_id user, upload_piece piece, upload_wish wish,
                                                    int deadline_ms, bool begun_is_enough = false);
  /// Keeps the tenant's uploads out. Null while one is written or validated.
  async_semaphore::permit try_lock(const tenant_id& user) { return upload_of(user).busy.try_acquire(); }

 private:
  /// A tenant has one at a time.
  struct current {
    async_semaphore busy{1};
    std::string id;  ///< guarded by `busy`
  };
  current& upload_of(const tenant_id& user);
  backup_reply<backup_record> take_in(backup_record about, std::string checksum, backup_work& mine, begun_answer begun);

  backup_context& with_;
  backup_catalog& catalog_;
  backup_files& files_;
  backup_jobs& journal_;
  backup_publisher& publisher_;
  std::mutex lock_;
  std::map<tenant_id, current> uploads_;
};

}  // namespace waggle
