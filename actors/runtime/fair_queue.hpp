#pragma once
// The jobs of one scheduling class (ADR 0120). Tenants take turns by the CPU time that they have used in it. A running
// job cannot be interrupted, so spare slots serve only tenants that have none running. Any thread.
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>

#include "actors/runtime/job.hpp"
#include "actors/runtime/ready_queue.hpp"
#include "actors/runtime/thread_pool.hpp"
#include "base/error.hpp"

namespace waggle {

class fair_queue {
 public:
  struct options {
    std::size_t slots = 1, spare_slots = 0;
    std::size_t jobs_per_tenant_max = 16384;
    std::int64_t quantum_us = 500;
    bool one_job_per_turn = false;  ///< for jobs that hold their slot for long, also while they use no CPU
  };
  /// Called on the job's thread afterwards, with its CPU time and how long it had waited.
  using spent = std::function<void(const tenant_id& tenant, std::int64_t ns, std::int64_t waited_ns)>;

  /// Stop the pool before the queue is destroyed. `tell` may be empty.
  fair_queue(thread_pool& threads, const options& limits, spent tell);
  ~fair_queue() { close(); }
  fair_queue(const fair_queue&) = delete;
  fair_queue& operator=(const fair_queue&) = delete;

  /// ec::queue_full, ec::shutting_down.
  result<void> submit(const tenant_id& tenant, std::unique_ptr<job> what);
  /// Refuses jobs from now on, and destroys those that wait.
  void close();
  /// The same, and waits for those that run. Not from a job.
  void drain();
  /// False while something of it is queued or running.
  bool forget(const tenant_id& tenant);

  struct figures {
    std::size_t waiting = 0, running = 0;
    std::uint64_t thrown = 0, cpu_ns = 0;
  };
  figures stats() const;

 private:
  void serve();
  void run(const ready_queue::picked& item, std::unique_lock<std::mutex>& guard);
  void unlock_and_wake(std::unique_lock<std::mutex>& guard);

  thread_pool& threads_;
  const options limits_;
  const spent tell_;
  mutable std::mutex lock_;
  std::condition_variable drained_;
  ready_queue queue_;
  figures counted_;
  std::size_t serving_ = 0;          ///< threads that are in `serve`, or were woken for it
  std::size_t regular_running_ = 0;  ///< jobs that deficit round robin has picked
  bool closed_ = false;
};

}  // namespace waggle
