#pragma once
// Bounds the calls in flight to one provider. Waiting tenants are served round-robin, each one's calls in order, so a
// tenant's backlog delays another tenant by one call. Any thread.
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <list>
#include <memory>
#include <mutex>

#include "actors/runtime/async_event.hpp"
#include "base/ids.hpp"

namespace waggle {

class fair_semaphore {
 public:
  explicit fair_semaphore(std::size_t permits) : free_(permits) {}

  /// Tickets without a permit.
  std::size_t waiting();

  /// A place in the queue, and then a permit, for as long as it lives.
  class ticket {
   public:
    ticket(std::shared_ptr<fair_semaphore> semaphore, const tenant_id& tenant);
    ticket(const ticket&) = delete;
    ticket& operator=(const ticket&) = delete;
    ~ticket();

    /// False if it has no permit after `timeout`.
    boost::asio::awaitable<bool> wait(wait_time timeout);

   private:
    friend fair_semaphore;
    std::shared_ptr<fair_semaphore> semaphore_;
    tenant_id tenant_;
    std::atomic<bool> granted_{false};
    async_event grant_;
  };

 private:
  struct tenant_queue {
    tenant_id tenant;
    std::list<ticket*> waiting;  ///< never empty
  };
  void enter(ticket& one);
  void leave(ticket& one);

  std::mutex lock_;
  std::size_t free_;
  std::list<tenant_queue> queues_;  ///< the first is served next
};

}  // namespace waggle
