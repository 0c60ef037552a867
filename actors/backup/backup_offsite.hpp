#pragma once
// Keeps the bucket in step with the backups of the tenants that this node leads: uploads new ones, removes deleted
// ones, and retries failures. Any thread.
#include "actors/backup/backup_files.hpp"

namespace waggle {

class backup_offsite {
 public:
  backup_offsite(backup_context& with, backup_catalog& catalog, backup_files& files);

  void start();
  void send_soon(tenant_id user);
  /// Tenants with an upload to the bucket, or a delete from it, that failed and has not succeeded since. Any thread.
  std::size_t bucket_failures();

 private:
  boost::asio::awaitable<void> send_away();
  void note_bucket_failure(tenant_id user);
  /// Whose backups are not all there, of those that this node leads.
  boost::asio::awaitable<void> find_unsent();
  /// False: something is left to do.
  boost::asio::awaitable<bool> send_all_of(tenant_id user);
  boost::asio::awaitable<bool> clear_bucket(tenant_id user);
  std::optional<tenant_id> next_unsent(const tenant_id& last);

  backup_context& with_;
  backup_catalog& catalog_;
  backup_files& files_;
  std::mutex lock_;
  std::set<tenant_id> unsent_;  ///< who may have backups that are not in the bucket yet
  std::set<tenant_id> bucket_failures_;
  std::optional<tenant_id> sending_;  ///< whose go there now
};

}  // namespace waggle
