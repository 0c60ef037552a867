#include "actors/protocol/build_pool.hpp"

#include <algorithm>
#include <utility>

#include "actors/runtime/runtime.hpp"

namespace waggle {

build_pool::build_pool(runtime& rt, std::shared_ptr<memory_budget> memory)
    : rt_(rt), memory_(std::move(memory)), small_{memory_->limit() / 8, 0, {}}, large_{memory_->limit() / 4, 0, {}} {}

/// It must not throw: a shard whose build got lost would never build again.
void build_pool::run(order& one) noexcept {
  std::atomic<bool> cancel{false};
  const auto raise = [&cancel] { cancel = true; };
  const std::stop_callback by_shard(one.unwanted, raise), by_node(stopping_.get_token(), raise);
  if (!cancel && admit(one)) one.what(cancel);
  release(one);
}

void build_pool::submit(const tenant_id& tenant, std::stop_token unwanted, build what, std::uint64_t bytes) {
  if (bytes < memory_budget::small_bytes) bytes = 0;
  enqueue({tenant, std::move(unwanted), std::move(what), bytes, memory_charge(*memory_, memory_use::builds)});
}

bool build_pool::try_grant(order& one) {
  auto& share = share_of(one);
  // One build of each share always runs, because sealing is what frees memory. Its end admits those that wait.
  if (share.granted != 0 && (share.granted + one.bytes > share.limit || memory_->used() + one.bytes > memory_->limit())) return false;
  share.granted += one.bytes;
  ++share.holders[one.tenant];
  one.granted.resize(one.bytes);
  return true;
}

bool build_pool::admit(order& one) {
  if (one.granted.bytes() == one.bytes) return true;
  const std::lock_guard hold(lock_);
  auto& share = share_of(one);
  // A tenant without a grant goes before those that have one.
  const auto holds = [&share](const order& other) { return share.holders.contains(other.tenant); };
  if ((share.waiting.empty() || (!holds(one) && std::ranges::all_of(share.waiting, holds))) && try_grant(one)) return true;
  share.waiting.push_back(std::move(one));
  return false;
}

void build_pool::release(order& one) {
  if (one.granted.bytes() == 0) return;
  std::list<order> admitted;
  std::unique_lock hold(lock_);
  auto& share = share_of(one);
  share.granted -= one.bytes;
  one.granted.resize(0);
  if (--share.holders[one.tenant] == 0) share.holders.erase(one.tenant);
  const auto goes_last = [&](const order& other) { return other.tenant == one.tenant || share.holders.contains(other.tenant); };
  while (!share.waiting.empty()) {
    auto next = std::ranges::find_if_not(share.waiting, goes_last);
    if (next == share.waiting.end()) next = share.waiting.begin();
    if (!try_grant(*next)) break;
    admitted.splice(admitted.end(), share.waiting, next);
  }
  hold.unlock();
  for (auto& next : admitted) enqueue(std::move(next));
}

void build_pool::enqueue(order one) {
  const auto tenant = one.tenant;
  // Refused only after `stop`.
  static_cast<void>(rt_.submit(work_class::build, tenant, [this, own = std::move(one)]() mutable { run(own); }));
}

void build_pool::stop() {
  if (!stopping_.request_stop()) return;
  rt_.drain(work_class::build);
  std::list<order> unadmitted;  // they refer to actors, which may end with them: not under the lock
  const std::lock_guard hold(lock_);
  for (auto* share : {&small_, &large_}) unadmitted.splice(unadmitted.end(), share->waiting);
}

}  // namespace waggle
