#pragma once
// A backup or restore at work, or one that has ended: what `/hub/jobs` shows. In the log, so that every node knows how it ended. Pure; any thread.
#include "storage/backup/backup_record.hpp"

namespace waggle {

/// A graph that was staged and loaded, but not put into service.
struct graph_trial {
  std::uint64_t nodes = 0, relationships = 0;
  std::string error;  ///< "": it is sound
};

struct restore_report {
  std::string backup_id;  ///< "": out of the tenant's past, at
  std::uint64_t lsn = 0;
  std::vector<std::string> restored, skipped, errors;
  std::uint64_t vectors = 0;
  std::uint64_t snapshots_kept = 0;
  std::optional<graph_trial> graph = {};
};
/// RR of the contract.
void write_restore_report(json_writer& w, const restore_report& report);
/// "Restored 2 collections with 10 vectors with 1 errors"
std::string sentence_of(const restore_report& report);

enum class backup_job_kind : std::uint8_t { backup, restore };
enum class job_state : std::uint8_t { running, completed, failed, cancelled };

struct backup_job {
  std::string id;  ///< UUIDv4; of one that makes a backup, that backup's
  tenant_id user;
  backup_job_kind kind = backup_job_kind::backup;
  job_state state = job_state::running;
  std::string backup_id;                 ///< "": the tenant's own past
  std::vector<std::string> collections;  ///< all that it reads or makes: bare names
  std::int64_t begun_ms = 0, ended_ms = 0;
  std::uint64_t points = 0;       ///< that it has to do with
  std::uint64_t points_done = 0;  ///< known where it is at work; not in the log
  std::string outcome;            ///< JSON: the backup, or RR; "" = none
  std::string error_code, error;  ///< why it failed

  void end_with(const backup_record& made, std::int64_t now_ms);
  /// What came back stays, also when some of it did not.
  void end_with(const restore_report& report, std::int64_t now_ms);
  void end_with(const failure& why, bool cancelled, std::int64_t now_ms);
};

/// What a backup itself tells of the job that makes it.
backup_job job_made_of(const backup_record& backup);

void write_job(json_writer& w, const backup_job& job);
std::string encode_job(const backup_job& job);
/// ec::corrupt_data.
result<backup_job> decode_job(std::string_view json);

/// The same request makes one job, however often it comes. `request_key`: "" = it has no name, and each is another one.
std::string job_id_of(const tenant_id& user, std::string_view request_key);
/// The space of a tenant's jobs by id, among the node's records.
std::string jobs_space(const tenant_id& user);

}  // namespace waggle
