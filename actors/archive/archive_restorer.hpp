#pragma once
// Restores an empty cluster from the archive. The request only writes records. The leader of group 0 then restores the
// control plane and lists the pending tenants, and each tenant's leader sends its keys through the log, so the work
// goes on after any crash or change of leader. Coroutines; any worker.
#include "actors/archive/archive_fetcher.hpp"
#include "actors/archive/archive_ownership.hpp"

namespace waggle {

class archive_restorer {
 public:
  archive_restorer(const archive_context& with, archive_ownership& ownership, stream_keys& keys)
      : with_(with), ownership_(ownership), keys_(keys) {}

  /// Takes the archive over, and returns once the restore is on record. Repeating it changes nothing.
  archive_reply<void> begin(std::int64_t at_ms);
  /// Tries again with a tenant that could not be restored.
  archive_reply<void> retry(tenant_id tenant, std::int64_t at_ms);
  /// Restores a pending tenant now, if this node leads it.
  void hurry(const tenant_id& tenant);
  boost::asio::awaitable<void> run();
  /// "" unless the last attempt at the control plane has failed.
  std::string problem() const;

 private:
  std::shared_ptr<archive_fetcher> fetcher();
  archive_reply<void> restore_control(archive_restore restore, std::vector<archive_timeline> earlier);
  archive_reply<void> write_control_records(kv_store& scratch);
  archive_reply<void> list_pending_tenants(std::int64_t at_ms);
  archive_reply<void> open_accounts_of_erased();
  archive_reply<void> finish(archive_restore restore);
  void start_tenants();
  archive_reply<void> run_tenant(durable_job& job);
  archive_reply<void> restore_tenant(durable_job& job, pending_tenant pending);

  const archive_context& with_;
  archive_ownership& ownership_;
  stream_keys& keys_;
  async_semaphore turns_{8};
  mutable std::mutex lock_;
  std::shared_ptr<archive_fetcher> fetcher_;  ///< while tenants are pending
  std::string problem_;
};

/// VALIDATION_ERROR unless the archive can restore that time.
result<void> check_restorable(const owner_document& owner, std::int64_t at_ms, std::int64_t now_ms);

}  // namespace waggle
