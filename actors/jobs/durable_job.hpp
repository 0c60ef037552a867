#pragma once
// A long-running job on this node, as its body, its runner and the requests that wait for it see it. What survives the
// node is in the job's records, which its body reads and writes. Any thread.
#include <any>
#include <optional>

#include "actors/runtime/task_group.hpp"
#include "base/ids.hpp"

namespace waggle {

/// `backup` includes restores, and `copy` is a clone, transfer or export.
enum class job_class : std::uint8_t {
  backup,
  copy,
  erasure,
  cluster_backup,
  migration,
  embedding,
  offload,
  onload,
  resharding,
  archive_restore,
};

/// A slot holds one job at a time.
struct job_slot {
  job_class type;
  tenant_id owner = {};           ///< nil for the cluster's jobs
  collection_id collection = {};  ///< of an onload or resharding
  auto operator<=>(const job_slot&) const = default;
};

class durable_job;
/// One attempt, on the runner's worker. It is called again after it throws, or fails while `interrupted`, so it must be
/// able to continue from the records. It outlives its coroutines.
using job_body = std::function<boost::asio::awaitable<result<void>>(durable_job&)>;

class durable_job {
 public:
  durable_job(job_slot its_slot, std::string its_id, bool preempts)
      : slot(its_slot), id(std::move(its_id)), preempts_(preempts) {}

  const job_slot slot;
  const std::string id;
  std::atomic<std::uint64_t> done{0}, total{0};  ///< progress, in the body's own unit; `done` restarts with an attempt
  std::any output;                               ///< the body's; others may read it once `wait` has given an outcome

  /// Set when the attempt should end soon: the job is cancelled, preempted or interrupted, or the node stops.
  const std::atomic<bool>& stop_flag() const { return stop_; }
  bool stopped() const { return stop_; }
  bool cancelled() const { return cancelled_; }
  /// The runner has failed and another attempt will follow: return a failure, and do not record it.
  bool interrupted() const { return interrupted_; }
  /// Stopped for a planned handover: leave in the records what the next leader needs to run it again.
  bool suspended() const { return suspended_ && !cancelled_; }
  /// The point of no return: from here on the job is neither cancelled nor interrupted. False if it is stopped already.
  bool commit();
  /// The same for work that is finished, and need not be repeated: it overrides an interruption.
  bool commit_anyway();
  /// For the body. Both return false once the job is stopped, and throw an injected fault.
  boost::asio::awaitable<bool> sleep(wait_time duration);
  boost::asio::awaitable<bool> checkpoint() { return sleep({}); }
  /// For the body: the group that it runs in.
  const task_group& tasks() const { return *tasks_; }

  void cancel();
  void suspend();
  /// What the last attempt returned, once the slot is free again.
  std::optional<result<void>> outcome() const;
  /// The same. None after `timeout`; the job goes on.
  boost::asio::awaitable<std::optional<result<void>>> wait(wait_time timeout);

 private:
  friend class job_runner;
  friend class job_supervisor;
  /// Only moves forward.
  enum class phase : std::uint8_t { requested, queued, claimed, refused, ended };

  void advance(phase to);
  void abort();
  void interrupt();
  /// False if another attempt has to follow.
  boost::asio::awaitable<bool> attempt(task_group tasks);

  const bool preempts_;
  std::atomic<phase> phase_{phase::requested};
  std::atomic<bool> has_body_{false};
  async_event changed_;
  std::mutex lock_;  ///< orders the writes of the flags and the phase
  std::atomic<bool> stop_{false}, cancelled_{false}, interrupted_{false}, suspended_{false};
  bool aborted_ = false, committed_ = false;
  // Only the current attempt uses these.
  job_body body_;
  std::optional<task_group> tasks_;
  int exceptions_ = 0;
  result<void> outcome_ = failure(ec::shutting_down);
};

using job_handle = std::shared_ptr<durable_job>;
/// Holds the job's slot until its last copy is destroyed, unless it was passed to `job_supervisor::run`.
using job_claim = std::shared_ptr<durable_job>;

}  // namespace waggle
