#pragma once
// Keeps planned handovers and durable jobs apart (ADR 0094): a handover waits for the jobs of its replication group,
// and a request that starts a job waits for a handover that has begun. Owned by the node; any thread.
#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <utility>

#include "actors/protocol/groups.hpp"

namespace waggle {

class job_supervisor;

/// How long a handover waits for jobs: without limit, for the configured time, or not at all.
enum class handover_need : std::uint8_t { optional, required, urgent };

class handover_gate {
 public:
  handover_gate(const group_set& groups, job_supervisor& jobs, wait_time patience)
      : groups_(groups), jobs_(jobs), patience_(patience) {}

  /// Counts as a job of the tenant while it lives. Null if the leader has changed: route the request again.
  boost::asio::awaitable<std::shared_ptr<void>> admit(tenant_id tenant);
  /// True: hand the group over now. False: a job is running; ask again.
  boost::asio::awaitable<bool> begin(group_id group, handover_need need);
  /// Waits up to `limit` for the jobs; the group must then be handed over.
  boost::asio::awaitable<void> begin_within(group_id group, wait_time limit);
  /// Likewise for all groups, of a node that stops.
  boost::asio::awaitable<void> begin_all_within(wait_time limit);

  /// Whether a move of the tenant should wait for a job, as a required handover does.
  bool delays_move(const tenant_id& tenant);
  /// For the cutover of a move. True until the tenant's backup or restore has stopped.
  bool suspend_for_move(const tenant_id& tenant);

 private:
  struct deferral {
    std::int64_t first_us, last_us;
  };
  // These three need `lock_`.
  bool is_busy(group_id group);
  void close(group_id group, wait_time duration);
  /// Returns how long this handover, or this tenant's move, has been put off.
  wait_time defer(group_id group, const tenant_id& tenant);
  boost::asio::awaitable<void> suspend_jobs_of_closed_groups();

  const group_set& groups_;
  job_supervisor& jobs_;
  const wait_time patience_;
  std::mutex lock_;
  std::map<group_id, std::weak_ptr<void>> admitted_;
  std::map<std::pair<group_id, tenant_id>, deferral> deferred_;
};

}  // namespace waggle
