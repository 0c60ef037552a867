#pragma once
// The records of tenants' backups, and the storage that they count as. Coroutines; any worker's.
#include "actors/backup/backup_context.hpp"
#include "actors/runtime/async_semaphore.hpp"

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

  /// Bills the tenant's backups, and reserves `more` for the job in its backup slot, which the caller holds. An
  /// upload's job replaces that upload's reservation. QUOTA_EXCEEDED.
  backup_reply<void> hold(tenant_id user, std::uint64_t more, bool within_quota = true);
  /// Reserves for the tenant's one unfinished upload, for an hour; 0 releases. Needs no slot. QUOTA_EXCEEDED.
  backup_reply<void> hold_upload(tenant_id user, const std::string& id, std::uint64_t bytes);
  /// Frees reservations that have expired or that an earlier leader or process made. `billed`: the account's figure.
  backup_reply<void> release_excess(tenant_id user, std::uint64_t billed);

  /// A backup without a record is listed from memory while it is created, and for a while after it has failed.
  void add_pending(const backup_record& backup);
  /// It stays listed if it has `failed`.
  void end_pending(const std::string& id, bool failed);
  void expire_failed(std::int64_t before_ms);

 private:
  struct reservation {
    std::string id;  ///< of the future backup
    std::uint64_t bytes = 0;
    std::int64_t renewed_us = 0;  ///< uploads only
  };
  struct reservations {
    async_semaphore turn{1};  ///< guards the rest, and orders the log entries, each of which sets the whole sum
    reservation job, upload;
  };
  reservations& reservations_of(const tenant_id& user);
  std::string running_job(const tenant_id& user) const;
  // Callers of these two hold `of.turn`.
  backup_reply<std::uint64_t> bytes_due(tenant_id user, reservations& of);
  backup_reply<void> bill(tenant_id user, reservations& of, bool within_quota);

  backup_context& with_;
  std::mutex lock_;
  std::map<tenant_id, reservations> reserved_;
  std::map<std::string, backup_record> unwritten_;  ///< by id
};

}  // namespace waggle
