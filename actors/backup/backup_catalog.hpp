#pragma once
// The records of tenants' backups, and the storage that they count as. Coroutines; any worker's.
#include "actors/backup/backup_context.hpp"

namespace waggle {

class backup_catalog {
 public:
  explicit backup_catalog(backup_context& with) : with_(with) {}

  /// Newest first.
  backup_reply<std::vector<backup_record>> list(tenant_id user);
  /// BACKUP_NOT_FOUND.
  backup_reply<backup_record> find(tenant_id user, std::string id);
  /// For a repeated request: a failed backup is not found.
  backup_reply<backup_record> find_made(tenant_id user, std::string id);
  backup_reply<void> write_down(backup_record backup);
  backup_reply<void> hold(tenant_id user, std::uint64_t more);

  /// A backup without a record is listed from memory while it is created, and for a while after it has failed.
  void add_pending(const backup_record& backup);
  /// It stays listed if it has `failed`.
  void end_pending(const std::string& id, bool failed);
  void expire_failed(std::int64_t before_ms);

 private:
  backup_context& with_;
  std::mutex lock_;
  std::map<std::string, backup_record> unwritten_;  ///< by id
};

}  // namespace waggle
