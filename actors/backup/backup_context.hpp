#pragma once
// The settings and resources that all parts of the backup service share. Owned by `backup_service`; any thread.
#include <map>

#include "actors/backup/backup_copies.hpp"
#include "actors/backup/backup_threads.hpp"
#include "actors/backup/backup_wishes.hpp"
#include "actors/backup/remote_copies.hpp"
#include "actors/backup/tenant_entries.hpp"
#include "actors/client/node_records.hpp"
#include "actors/client/tenant_grants.hpp"
#include "actors/jobs/job_runner.hpp"
#include "config/backup_settings.hpp"
#include "metrics/metrics.hpp"
#include "storage/backup/backup_schedule.hpp"

namespace waggle {

class tenant_view;

template <class T>
using backup_reply = boost::asio::awaitable<result<T>>;

/// What the node provides. All of it outlives the service.
struct backup_dependencies {
  node_services& node;
  ledger& book;
  node_records& records;
  limits_source& limits;
  const tenant_grants& grants;
  job_supervisor& jobs;
  metric_registry& metrics;
  const member_book& members;
  peer_rpc* peers;       ///< null on a single node
  object_store* bucket;  ///< null without backup.s3
  backup_settings backup;
  archive_reader::bounds bounds;
  std::function<void(const tenant_id&, const std::string& backup)> when_removed;  ///< by retention or a schedule
  std::function<void(const backup_schedule&)> when_run;                           ///< `last` has the outcome
  std::function<bool()> paused;  ///< schedules wait, because the cluster is being restored
  /// The tenant's expired points are not deleted while the result lives.
  std::function<std::shared_ptr<void>(const tenant_id&)> pause_expiry;
  /// The tenant as the archive has it at a time. The flag outlives the call.
  std::function<backup_reply<std::shared_ptr<tenant_view>>(tenant_context, std::int64_t at_ms,
                                                           const std::atomic<bool>& stop)>
      view_archived;
};

struct backup_context : backup_dependencies {
  explicit backup_context(backup_dependencies given) : backup_dependencies(std::move(given)) {
    if (peers && !backup.shared) others.emplace(node.rt, *peers, members, folder);
    if (bucket) remote.emplace(node.rt, *bucket, folder);
  }
  /// Reads a space of node records on the blocking pool.
  backup_reply<std::vector<record_change>> read(std::string space) const;
  backup_reply<void> write(operation change) const;
  backup_reply<void> drop(std::filesystem::path file) const;

  const group_set& groups = book.groups();
  const std::atomic<bool>& stopping = jobs.stop_flag();
  const task_group tasks{node.rt, "backups"};
  const backup_folder folder{backup.directory};
  std::optional<backup_copies> others;  ///< none on a single node, or if all nodes share the directory
  std::optional<remote_copies> remote;
  tenant_entries entries{node, book, limits, stopping};
  backup_threads threads{node.rt};
  reading_pace pace{backup.read_bytes_per_second_max, [this] { return has_no_core_left(node.rt); }};
};

/// Whatever changes a tenant's backups, or restores one, holds this slot.
inline job_slot backup_slot(const tenant_id& user) { return {job_class::backup, user}; }
inline failure backup_slot_taken() {
  return failure(ec::conflict, "Another backup or restore of this tenant is running; retry when it has finished");
}
inline constexpr std::chrono::milliseconds backup_slot_patience{limits::ask_deadline_ms_max};

}  // namespace waggle
