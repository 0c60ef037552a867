#include "actors/runtime/fair_queue.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/thread_cpu.hpp"

namespace waggle {

fair_queue::fair_queue(thread_pool& threads, const options& limits, spent tell)
    : threads_(threads), limits_(limits), tell_(std::move(tell)), queue_(limits.quantum_us * 1000, 1) {}

result<void> fair_queue::submit(const tenant_id& tenant, std::unique_ptr<job> what) {
  std::unique_lock guard(lock_);
  if (closed_) return failure(ec::shutting_down);
  auto& owner = queue_.flow_of(tenant);
  if (owner.depth() >= limits_.jobs_per_tenant_max) return failure(ec::queue_full);
  queue_.push(owner, what.release(), std::chrono::steady_clock::now());
  unlock_and_wake(guard);
  return {};
}

// No job is left behind: a thread stops serving only when the queue is empty, or while others run jobs and will look
// again.
void fair_queue::unlock_and_wake(std::unique_lock<std::mutex>& guard) {
  const bool wake = serving_ < limits_.slots ? queue_.depth() > serving_ - counted_.running
                                             : serving_ < limits_.slots + limits_.spare_slots && queue_.has_unserved();
  if (wake) ++serving_;
  guard.unlock();
  if (wake) threads_.run([this] { serve(); });
}

void fair_queue::serve() {
  std::unique_lock guard(lock_);
  while (!closed_) {
    const bool regular = regular_running_ < limits_.slots;
    const auto now = std::chrono::steady_clock::now();
    const auto item = regular ? queue_.pop(now) : queue_.pop_unserved(now);
    if (item.what == nullptr) break;
    if (regular) ++regular_running_;
    run(item, guard);
    if (regular) --regular_running_;
  }
  --serving_;
}

void fair_queue::run(const ready_queue::picked& item, std::unique_lock<std::mutex>& guard) {
  ++counted_.running;
  unlock_and_wake(guard);
  const auto before = thread_cpu_ns() + helper_cpu_ns;
  bool threw = false;
  try {
    item.what->resume(nullptr, 1);
  } catch (...) {
    threw = true;
  }
  caf::intrusive_ptr_release(item.what);
  const auto ns = thread_cpu_ns() + helper_cpu_ns - before;
  const auto tenant = item.owner->tenant;
  if (tell_) tell_(tenant, ns, item.waited_ns);
  guard.lock();
  queue_.charge(*item.owner, limits_.one_job_per_turn ? std::max(ns, limits_.quantum_us * 1000) : ns);
  counted_.thrown += threw ? 1 : 0;
  counted_.cpu_ns += static_cast<std::uint64_t>(ns);
  // Debts matter only while somebody waits, and idle tenants shall take no memory.
  if (queue_.depth() == 0) queue_.forget(tenant);
  if (--counted_.running == 0 && closed_) drained_.notify_all();
}

void fair_queue::close() {
  while (true) {
    std::unique_lock guard(lock_);
    closed_ = true;
    const auto item = queue_.pop();
    if (item.what == nullptr) return;
    queue_.charge(*item.owner, 0);
    guard.unlock();
    caf::intrusive_ptr_release(item.what);
  }
}

void fair_queue::drain() {
  close();
  std::unique_lock guard(lock_);
  drained_.wait(guard, [this] { return counted_.running == 0; });
}

bool fair_queue::forget(const tenant_id& tenant) {
  const std::lock_guard guard(lock_);
  return queue_.forget(tenant);
}

fair_queue::figures fair_queue::stats() const {
  const std::lock_guard guard(lock_);
  auto now = counted_;
  now.waiting = queue_.depth();
  return now;
}

}  // namespace waggle
