#pragma once
// One piece of work on backups of the whole cluster, as it is on record for all nodes and as operators are told. Pure; any thread.
#include <atomic>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "base/text_out.hpp"
#include "storage/apply/record_change.hpp"
#include "storage/backup/backup_job.hpp"
#include "storage/log/fwd.hpp"

namespace waggle {

enum class cluster_job_kind : std::uint8_t { backup, verify, restore };

struct cluster_job {
  std::string id;
  cluster_job_kind kind = cluster_job_kind::backup;
  std::string backup;
  std::uint64_t node = 0;  ///< that works on it
  job_state state = job_state::running;
  std::int64_t begun_ms = 0, ended_ms = 0;
  std::uint64_t tenants = 0, tenants_done = 0;
  std::uint64_t missing = 0;  ///< tenants that the backup has not, for they could not be read
  std::int64_t succeeded_ms = 0;  ///< of a backup: when the last one succeeded; 0: never
  std::string error_code, error;
  void end_with(const result<void>& outcome, bool cancelled, std::int64_t now_ms);
};
/// `on_record`: also what only nodes read.
void write_cluster_job(json_writer& w, const cluster_job& job, bool on_record = false);
/// As all nodes have it on record.
put_record_op put_cluster_job(const cluster_job& job);
/// ec::corrupt_data.
result<cluster_job> decode_cluster_job(std::string_view json);

/// Node records: the last job of each kind by its name; `restoring`, while a restore is not finished; `identity`, which tells this cluster's
/// backups from those of others in the same directory.
inline constexpr std::string_view cluster_backups_space = "cluster_backups", restoring_key = "restoring", identity_key = "identity";
std::string_view name_of(cluster_job_kind kind);

/// Whether the cluster is being restored, as the log has it: until then HiveHub hears nothing of its tenants. Any thread.
class restore_watch {
 public:
  void take(const std::vector<record_change>& changes) {
    for (const auto& one : changes)
      if (one.space == cluster_backups_space && one.key == restoring_key) on_ = one.value.has_value();
  }
  bool on() const { return on_; }

 private:
  std::atomic<bool> on_{false};
};

}  // namespace waggle
