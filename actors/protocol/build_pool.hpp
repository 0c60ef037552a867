#pragma once
// Admits segment builds to their scheduling class within the memory budget (ADR 0007). Owned by the node; any thread submits.
#include <atomic>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <stop_token>

#include "base/ids.hpp"
#include "base/memory_budget.hpp"

namespace waggle {

class runtime;

class build_pool {
 public:
  /// Must not throw. `cancel` is raised when it shall give up.
  using build = std::function<void(const std::atomic<bool>& cancel)>;

  /// The runtime outlives it.
  explicit build_pool(runtime& rt, std::shared_ptr<memory_budget> memory = std::make_shared<memory_budget>());
  ~build_pool() { stop(); }

  /// Runs `what` in its tenant's turn. `unwanted` or `stop` drop it while it waits, and cancel it while it runs. A shard has one build at a
  /// time, so the queue is bounded by shards. `bytes` are charged to the memory budget while it runs; until they fit, it waits without a thread.
  void submit(const tenant_id& tenant, std::stop_token unwanted, build what, std::uint64_t bytes = 0);
  /// Waits for those that run. Not from a build.
  void stop();
  bool stopped() const { return stopping_.stop_requested(); }

 private:
  struct order {
    tenant_id tenant;
    std::stop_token unwanted;
    build what;
    std::uint64_t bytes;
    memory_charge granted;
  };
  /// Small and large builds have a share of the budget each, so that no seal waits for a merge of hours.
  struct memory_share {
    std::uint64_t limit, granted;
    std::list<order> waiting;
    std::map<tenant_id, std::size_t> holders = {};  ///< of grants, and how many
  };
  void enqueue(order one);
  void run(order& one) noexcept;
  /// False: the order has been moved to its share's queue.
  bool admit(order& one);
  void release(order& one);
  memory_share& share_of(const order& one) { return one.bytes < memory_->limit() / 32 ? small_ : large_; }
  /// Under lock_.
  bool try_grant(order& one);

  runtime& rt_;
  const std::shared_ptr<memory_budget> memory_;
  memory_share small_, large_;  ///< under lock_
  std::stop_source stopping_;
  std::mutex lock_;
};

}  // namespace waggle
