#pragma once
// Starts the backups and restores again that a planned handover has suspended. Any thread.
#include <cstdint>
#include <map>
#include <mutex>

#include "actors/backup/backup_context.hpp"
#include "actors/backup/suspended_job.hpp"

namespace waggle {

class backup_creator;
class backup_restorer;

class backup_resumer {
 public:
  backup_resumer(backup_context& with, backup_creator& creator, backup_restorer& restorer)
      : with_(with), creator_(creator), restorer_(restorer) {}

  /// `fence` is the record of an unfinished job of a tenant that this node leads. False if the job is to be cleaned up:
  /// it was not suspended, or could not be started.
  bool take(const tenant_id& tenant, const record_change& fence);

 private:
  struct attempt {
    std::uint64_t version = 0;  ///< of the fence
    bool failed = false;
  };
  task_group::task resume(tenant_id tenant, suspended_job job);

  backup_context& with_;
  backup_creator& creator_;
  backup_restorer& restorer_;
  std::mutex lock_;
  std::map<tenant_id, attempt> attempts_;
};

}  // namespace waggle
