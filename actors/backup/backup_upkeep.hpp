#pragma once
// Cleans up after abandoned jobs and erased tenants. Every hour it applies retention, deletes stray files and scrubs
// backups. Coroutines; any worker's.
#include "actors/backup/backup_resumer.hpp"
#include "actors/backup/backup_upload.hpp"

namespace waggle {

class backup_upkeep {
 public:
  backup_upkeep(backup_context& with, backup_catalog& catalog, backup_files& files, backup_jobs& journal,
                backup_retention& retention, backup_uploads& uploads, backup_resumer& resumer)
      : with_(with),
        catalog_(catalog),
        files_(files),
        journal_(journal),
        retention_(retention),
        uploads_(uploads),
        resumer_(resumer) {}

  /// Gets the number of backups before the first is deleted. If it fails, none is.
  using count_recorder = std::function<backup_reply<void>(std::size_t)>;

  void start();
  /// Ends what is at work for a user who is being erased, and deletes all backups if they go, too. Nothing else begins
  /// while what is given back lives. CONFLICT: it did not end in time.
  backup_reply<std::shared_ptr<void>> end_all(tenant_context who, bool delete_them, const count_recorder& record);
  /// Deletes the user's files here that have no record and were written before that moment: this node was away when
  /// they were deleted.
  boost::asio::awaitable<result<void>> sweep(tenant_id user, std::int64_t unix_ms);

 private:
  boost::asio::awaitable<std::vector<tenant_id>> find_unfinished();
  backup_reply<void> clear_up(durable_job& job);
  boost::asio::awaitable<void> release_reservations();
  boost::asio::awaitable<void> look_after_files();
  boost::asio::awaitable<void> look_after(tenant_id user, const std::set<std::string>& files);

  backup_context& with_;
  backup_catalog& catalog_;
  backup_files& files_;
  backup_jobs& journal_;
  backup_retention& retention_;
  backup_uploads& uploads_;
  backup_resumer& resumer_;
  // Only the hourly pass uses these.
  std::int64_t looked_us_ = 0;
  std::map<tenant_id, std::map<std::string, std::int64_t>> scrubbed_ms_;  ///< when each backup was last verified
};

}  // namespace waggle
