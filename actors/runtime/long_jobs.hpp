#pragma once
// Tenants' jobs that are too long for a worker, whose sockets would wait: a fair queue like the workers', and threads beside
// them. The kernel shares the cores between these and the workers. Owned by `runtime`; any thread.
#include <atomic>
#include <functional>
#include <memory>
#include <mutex>

#include "actors/runtime/blocking_pool.hpp"
#include "actors/runtime/job.hpp"
#include "actors/runtime/ready_queue.hpp"
#include "actors/runtime/types.hpp"
#include "base/error.hpp"

namespace waggle {

class long_jobs {
 public:
  /// Called on one of the threads after each job of `tenant`: the CPU time that it took, and how long it had waited.
  using spent = std::function<void(const tenant_id& tenant, std::int64_t ns, std::int64_t waited_ns)>;

  /// A running job cannot be interrupted, so `spare_threads` more serve only tenants that have none running. `tell` may be empty.
  long_jobs(const runtime_options& options, std::size_t threads, spent tell, blocking_pool::rank as = blocking_pool::rank::of_requests,
            const char* thread_name = "long-job", std::size_t spare_threads = 0);
  ~long_jobs();
  long_jobs(const long_jobs&) = delete;
  long_jobs& operator=(const long_jobs&) = delete;

  /// ec::queue_full, ec::shutting_down.
  result<void> submit(const tenant_id& tenant, std::unique_ptr<job> what);
  /// Destroys what waits, finishes what runs.
  void stop();
  /// False while something of it is queued or running.
  bool forget(const tenant_id& tenant);

  std::size_t depth() const;
  std::uint64_t thrown() const { return thrown_; }

 private:
  class turn;
  void serve();
  void run(const ready_queue::picked& item, std::unique_lock<std::mutex>& guard);
  void unlock_and_wake(std::unique_lock<std::mutex>& guard);

  const std::size_t jobs_per_tenant_max_;
  const std::size_t regular_threads_, all_threads_;
  const spent tell_;
  std::atomic<std::uint64_t> thrown_{0};
  mutable std::mutex lock_;
  // under lock_
  ready_queue queue_;
  std::size_t serving_ = 0;          ///< threads that are in `serve`, or were woken for it
  std::size_t regular_running_ = 0;  ///< jobs that deficit round robin has picked
  bool stopped_ = false;
  blocking_pool threads_;
};

}  // namespace waggle
