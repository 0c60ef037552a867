#pragma once
// Backups of the whole cluster (ADR 0027): made, checked, brought back onto an empty cluster of any size. Coroutines; any worker's. One per node;
// it stops with the job runners. Requests come to the node that leads group 0, which does the work with the help of those that lead the tenants.
//
//   backup:  each tenant packed where it is led ─▶ its file comes here ─▶ control plane ─▶ manifest, last
//   restore: all files checked ─▶ control plane, its tenants kept out ─▶ each tenant unpacked where it is led ─▶ let in
#include <functional>
#include <optional>

#include "actors/client/node_records.hpp"
#include "actors/cluster_backup/cluster_calls.hpp"
#include "actors/jobs/job_runner.hpp"
#include "cluster/control/member_book.hpp"
#include "config/cluster_backup_settings.hpp"
#include "metrics/metrics.hpp"
#include "storage/backup/cluster_job.hpp"

namespace waggle {

class cluster_keeper {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  /// All of it outlives the keeper.
  struct parts {
    node_services& node;
    ledger& book;
    node_records& records;
    tenant_roll& roll;
    peer_rpc* lines;  ///< null: this node is alone
    const member_book& members;
    cluster_backup_settings config;
    archive_reader::bounds bounds;
    std::string node_id;
    metric_registry& metrics;
    const restore_watch& restoring;
    job_supervisor& runners;
    const tenant_grants& grants;
  };
  explicit cluster_keeper(parts with);

  /// Each answers when it has begun. CONFLICT: something is at work, or a restore is not finished. BACKUP_NOT_FOUND: no node that answers has it.
  /// `request_key`: the client's idempotency key; "" = none.
  reply<cluster_job> begin_backup(std::string request_key);
  reply<cluster_job> begin_verify(std::string backup);
  /// CONFLICT: the cluster has collections, or another restore is not finished. One that broke off goes on.
  reply<cluster_job> begin_restore(std::string backup);
  /// The last one of each kind.
  reply<std::vector<cluster_job>> jobs();
  /// Ends what is at work; answers when it has ended, or after some seconds. The last one, when it came too late.
  reply<cluster_job> cancel();

  struct overview {
    std::vector<cluster_summary> backups;  ///< newest first
    std::vector<std::uint64_t> silent;     ///< nodes that do not answer: they may have others
  };
  reply<overview> list();
  struct found {
    cluster_manifest manifest;
    std::uint64_t node = 0;
  };
  reply<found> find(std::string backup);
  reply<void> remove(std::string backup);
  const cluster_backup_settings& config() const { return with_.config; }
  /// A backup should have been made, and none was.
  bool overdue() const;

  /// What another node asks.
  reply<std::string> answer(std::string question) { return calls_.answer(std::move(question)); }
  void start();

 private:
  /// The state of one attempt.
  struct running {
    cluster_job job;  ///< as it began
    durable_job& attempt;  ///< counts progress in tenants
    std::uint64_t source = 0;  ///< node that has the files
    cluster_manifest manifest;
    // of the lanes, which are on one worker:
    std::size_t next = 0;
    result<void> outcome;
  };
  reply<cluster_job> begin(cluster_job_kind kind, std::string backup, std::uint64_t source, cluster_manifest manifest);
  reply<void> run(running mine);
  reply<void> keep(const cluster_job& job);
  std::vector<std::uint64_t> nodes() const;
  /// Who leads the tenant; none: nobody now.
  std::optional<std::uint64_t> leader_of(const tenant_id& tenant) const;
  /// Runs `what` for each tenant of the manifest, by its place there, some at a time, until one fails.
  reply<void> for_each_tenant(running& mine, std::size_t lanes, std::function<reply<void>(std::size_t)> what);
  boost::asio::awaitable<void> take_next(running& mine, const std::function<reply<void>(std::size_t)>& what);
  /// Runs `what` with the node that leads the tenant; again, while there is none or it stops. A failure names the tenant.
  reply<void> where_led(running& mine, tenant_id tenant, std::function<reply<void>(std::uint64_t)> what);

  // cluster_create.cpp
  reply<void> make(running& mine);
  reply<void> pack_one(running& mine, saved_tenant& tenant);
  reply<void> find_tenants(running& mine);
  /// Of this cluster; made when it is needed first.
  reply<std::string> identity();
  reply<void> save_control(running& mine);
  reply<void> finish(running& mine);
  /// The oldest of this cluster's, when there are more than should be kept.
  boost::asio::awaitable<void> retire(std::string cluster);

  // cluster_restore.cpp
  reply<void> check_all(running& mine);
  reply<void> bring_back(running& mine);
  reply<void> must_be_empty();
  struct progress {
    std::string backup;
    std::uint64_t control = 0;  ///< records that are there
  };
  reply<std::optional<progress>> unfinished();
  reply<void> forget_marks(const running& mine);
  reply<void> bring_control(running& mine, const std::vector<control_record>& saved, std::uint64_t from);
  reply<void> unpack_one(running& mine, const saved_tenant& tenant, const std::map<std::string, std::string>& standings);

  /// It is recorded as running, on this node or on one that does not answer.
  bool may_be_lost(const cluster_job& job) const;
  reply<void> fail_lost_jobs();
  boost::asio::awaitable<std::vector<tenant_id>> look_at_jobs();

  const parts with_;
  const cluster_folder folder_;
  tenant_packer packer_;
  cluster_calls calls_;
  const std::int64_t started_ms_;
  std::atomic<std::int64_t> succeeded_ms_{0};
  std::atomic<bool> failed_{false};
  std::atomic<std::uint64_t> missing_{0};
};

}  // namespace waggle
