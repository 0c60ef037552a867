#include "actors/protocol/build_pool.hpp"

#include <limits>
#include <utility>

namespace waggle {

class build_pool::turn final : public blocking_pool::task {
 public:
  turn(build_pool& pool, order one) : pool_(pool), order_(std::move(one)) {}

  void run() noexcept override {  // a shard whose build got lost would never build again
    std::atomic<bool> cancel{false};
    const auto raise = [&cancel] { cancel = true; };
    const std::stop_callback by_shard(order_.unwanted, raise), by_node(pool_.stopping_.get_token(), raise);
    const auto tenant = order_.tenant;
    if (!cancel && pool_.admit(order_)) order_.what(cancel);
    pool_.release(order_);
    pool_.pass_on(tenant);
  }

 private:
  build_pool& pool_;
  order order_;
};

build_pool::build_pool(std::size_t threads_per_tenant, std::shared_ptr<memory_budget> memory)
    : threads_per_tenant_(threads_per_tenant),
      memory_(std::move(memory)),
      small_{memory_->limit() / 8, 0, {}},
      large_{memory_->limit() / 4, 0, {}},
      threads_("build", threads_per_tenant + further_threads, std::numeric_limits<std::size_t>::max(), blocking_pool::rank::background) {}

void build_pool::submit(const tenant_id& tenant, std::stop_token unwanted, build what, std::uint64_t bytes) {
  if (bytes < memory_budget::small_bytes) bytes = 0;
  enqueue({tenant, std::move(unwanted), std::move(what), bytes, memory_charge(*memory_, memory_use::builds)});
}

bool build_pool::try_grant(order& one) {
  auto& share = share_of(one);
  // One build of each share always runs, because sealing is what frees memory. Its end admits those that wait.
  if (share.granted != 0 && (share.granted + one.bytes > share.limit || memory_->used() + one.bytes > memory_->limit())) return false;
  share.granted += one.bytes;
  one.granted.resize(one.bytes);
  return true;
}

bool build_pool::admit(order& one) {
  if (one.granted.bytes() == one.bytes) return true;
  const std::lock_guard hold(lock_);
  auto& waiting = share_of(one).waiting;
  if (waiting.empty() && try_grant(one)) return true;
  waiting.push_back(std::move(one));
  return false;
}

void build_pool::release(order& one) {
  if (one.granted.bytes() == 0) return;
  std::list<order> admitted;
  std::unique_lock hold(lock_);
  auto& share = share_of(one);
  share.granted -= one.bytes;
  one.granted.resize(0);
  while (!share.waiting.empty() && try_grant(share.waiting.front())) admitted.splice(admitted.end(), share.waiting, share.waiting.begin());
  hold.unlock();
  for (auto& next : admitted) enqueue(std::move(next));
}

void build_pool::enqueue(order one) {
  const auto tenant = one.tenant;
  auto task = std::make_unique<turn>(*this, std::move(one));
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
  std::list<order> unadmitted;
  const std::lock_guard hold(lock_);
  dropped.swap(lanes_);
  for (auto* share : {&small_, &large_}) unadmitted.splice(unadmitted.end(), share->waiting);
}

}  // namespace waggle
