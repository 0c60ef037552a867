#pragma once
// The node's way to run durable jobs. A `job_runner` actor exists for each tenant that has a job, and one for the
// cluster's jobs. It queues claims, grants each slot to one job at a time, and runs the attempts. The supervisor starts
// the runners and lists their jobs, which a restarted runner takes over. One supervisor per node; any thread.
#include <vector>

#include "actors/jobs/durable_job.hpp"

namespace waggle {

class job_supervisor {
 public:
  explicit job_supervisor(runtime& rt);

  /// Waits for the slot, first come first served, so that the caller can plan and record a job, or keep jobs out. Null
  /// if it is still taken after `patience`, or is preempted.
  boost::asio::awaitable<job_claim> claim(job_slot slot, wait_time patience, std::string id = {});
  /// A claim that stops the slot's job and refuses other claims. It is for the body of another job of the same owner,
  /// so it fails when that job is interrupted.
  boost::asio::awaitable<job_claim> preempt(job_slot slot, wait_time patience);
  /// Hands a claimed job to its runner, which frees the slot when the body has finished.
  job_handle run(const job_claim& claimed, job_body body);
  /// The job that holds or awaits the slot, or else a new one that runs `body`.
  job_handle join_or_run(job_slot slot, job_body body);
  /// The job that holds the slot on this node, or null.
  job_handle find(job_slot slot) const;
  /// All that hold or await a slot.
  std::vector<job_handle> all() const;

  /// Owners whose records show an unfinished job for which this node is responsible.
  using scan = std::function<boost::asio::awaitable<std::vector<tenant_id>>()>;
  /// Resumes jobs after a crash or a leader change: scans now and after every `interval`, and calls `join_or_run`. The
  /// body must read the records again, because the job may have ended since the scan.
  void resume(job_class type, wait_time interval, scan unfinished, job_body body);

  /// Stops every job, and waits up to a second for them. Not on a worker.
  void stop();
  /// Set by `stop`. For work that must go on when only its job is stopped, such as clean-up.
  const std::atomic<bool>& stop_flag() const;

 private:
  friend class job_runner;
  struct child;
  struct state;
  boost::asio::awaitable<job_claim> await_slot(job_handle job, wait_time patience);

  std::shared_ptr<state> state_;  ///< a claim in a suspended coroutine may outlive the supervisor
  const task_group scans_;
};

}  // namespace waggle
