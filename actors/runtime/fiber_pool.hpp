#pragma once
// Runs tenants' synchronous functions that have to await a coroutine, each on a stack of its own, so that the wait
// holds no thread (ADR 0064). A fiber never changes threads, and its CPU time is charged to its tenant. Any thread.
#include <boost/asio/awaitable.hpp>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <vector>

#include "actors/runtime/async_semaphore.hpp"
#include "base/ids.hpp"

namespace waggle {

class runtime;

class fiber_pool {
 public:
  /// Calls of `run` beyond either limit wait for their turn. One tenant's fibers use at most half of the threads.
  fiber_pool(runtime& rt, std::size_t threads, std::size_t fibers_max, std::size_t fibers_per_tenant_max);
  ~fiber_pool();

  /// Returns when `work` has ended, or will never start. It runs under a `work_limit` of `timeout`.
  /// DEADLINE_EXCEEDED, SHUTTING_DOWN; INTERNAL_ERROR if it threw.
  boost::asio::awaitable<result<void>> run(tenant_id tenant, wait_time timeout, std::function<result<void>()> work);

  static bool in_fiber();
  /// Suspends the calling fiber while `operation()` runs on the executor that called `run`, and rethrows its exception.
  /// Throws `work_stopped` as soon as the pool stops, so `operation` must own what it uses. Other fibers use the thread
  /// meanwhile: hold no lock, thread-local scratch data or `work_limit`, and do not call this in an exception handler.
  static void await(std::function<boost::asio::awaitable<void>()> operation);

  /// Unwinds all fibers and joins the threads. Not on a worker. Destroy the pool only after the runtime has stopped.
  void stop();

 private:
  class fiber;
  struct carrier;
  struct tenant_share {
    std::size_t admitted = 0;
    std::deque<std::shared_ptr<answers<bool>>> waiting;
    std::map<carrier*, std::size_t> fibers;
  };
  /// Null if the tenant is admitted at once.
  std::shared_ptr<answers<bool>> admit(const tenant_id& tenant);
  carrier& place(const tenant_id& tenant);
  void leave(const tenant_id& tenant, carrier& from);

  const std::size_t fibers_per_tenant_max_;
  async_semaphore capacity_;
  std::atomic<bool> stopped_{false};
  std::vector<std::unique_ptr<carrier>> carriers_;
  std::mutex lock_;
  std::map<tenant_id, tenant_share> tenants_;
};

}  // namespace waggle
