#include "actors/protocol/build_pool.hpp"

#include <limits>
#include <utility>

namespace waggle {

class build_pool::turn final : public blocking_pool::task {
 public:
  turn(build_pool& pool, const tenant_id& tenant, std::stop_token unwanted, build what)
      : pool_(pool), tenant_(tenant), unwanted_(std::move(unwanted)), what_(std::move(what)) {}

  void run() noexcept override {  // a shard whose build got lost would never build again
    std::atomic<bool> cancel{false};
    const auto raise = [&cancel] { cancel = true; };
    const std::stop_callback by_shard(unwanted_, raise), by_node(pool_.stopping_.get_token(), raise);
    if (!cancel) what_(cancel);
    pool_.pass_on(tenant_);
  }

 private:
  build_pool& pool_;
  const tenant_id tenant_;
  const std::stop_token unwanted_;
  const build what_;
};

build_pool::build_pool(std::size_t threads_per_tenant)
    : threads_per_tenant_(threads_per_tenant),
      threads_("build", threads_per_tenant + further_threads, std::numeric_limits<std::size_t>::max(), blocking_pool::rank::background) {}

void build_pool::submit(const tenant_id& tenant, std::stop_token unwanted, build what) {
  auto task = std::make_unique<turn>(*this, tenant, std::move(unwanted), std::move(what));
  std::unique_lock hold(lock_);
  if (stopped()) return;
  auto& own = lanes_[tenant];
  if (own.admitted == threads_per_tenant_) return own.waiting.push_back(std::move(task));
  ++own.admitted;
  hold.unlock();
  static_cast<void>(threads_.submit(std::move(task)));  // refused only after `stop`
}

void build_pool::pass_on(const tenant_id& tenant) {
  std::unique_lock hold(lock_);
  auto& own = lanes_.at(tenant);
  if (own.waiting.empty()) {
    if (--own.admitted == 0) lanes_.erase(tenant);
    return;
  }
  auto next = std::move(own.waiting.front());
  own.waiting.pop_front();
  hold.unlock();
  static_cast<void>(threads_.submit(std::move(next)));
}

void build_pool::stop() {
  stopping_.request_stop();
  threads_.stop();
  decltype(lanes_) dropped;  // they refer to actors, which may end with them: not under the lock
  const std::lock_guard hold(lock_);
  dropped.swap(lanes_);
}

}  // namespace waggle
