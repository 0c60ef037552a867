#pragma once
// Tenants' jobs that are too long for a worker, whose sockets would wait: a fair queue like the workers', and threads beside
// them. The kernel shares the cores between these and the workers. Owned by `runtime`; any thread.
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

  long_jobs(const runtime_options& options, std::size_t threads, spent tell, blocking_pool::rank as = blocking_pool::rank::of_requests,
            const char* thread_name = "long-job");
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
  std::uint64_t thrown() const { return threads_.thrown(); }

 private:
  class turn;
  void run_next();

  const std::size_t jobs_per_tenant_max_;
  const spent tell_;
  mutable std::mutex lock_;
  // under lock_
  ready_queue queue_;
  bool stopped_ = false;
  blocking_pool threads_;  ///< has a turn for each job; whose it is, the queue says when it comes
};

}  // namespace waggle
