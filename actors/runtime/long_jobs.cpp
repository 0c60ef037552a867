#include "actors/runtime/long_jobs.hpp"

#include <chrono>
#include <limits>
#include <utility>

#include "actors/runtime/cpu_meter.hpp"

namespace waggle {

class long_jobs::turn final : public blocking_pool::task {
 public:
  explicit turn(long_jobs& of) : of_(of) {}
  void run() override { of_.serve(); }

 private:
  long_jobs& of_;
};

long_jobs::long_jobs(const runtime_options& options, std::size_t threads, spent tell, blocking_pool::rank as, const char* thread_name,
                     std::size_t spare_threads)
    : jobs_per_tenant_max_(options.jobs_per_tenant_max),
      regular_threads_(threads),
      all_threads_(threads + spare_threads),
      tell_(std::move(tell)),
      queue_(options.quantum_us * 1000, 1),
      threads_(thread_name, all_threads_, std::numeric_limits<std::size_t>::max(), as) {}

long_jobs::~long_jobs() { stop(); }

result<void> long_jobs::submit(const tenant_id& tenant, std::unique_ptr<job> what) {
  std::unique_lock guard(lock_);
  if (stopped_) return failure(ec::shutting_down);
  auto& owner = queue_.flow_of(tenant);
  if (owner.depth() >= jobs_per_tenant_max_) return failure(ec::queue_full);
  queue_.push(owner, what.get(), std::chrono::steady_clock::now());
  what.release();
  unlock_and_wake(guard);
  return {};
}

// No job is left behind: a thread stops serving only when the queue is empty, or while others run jobs and will look again.
void long_jobs::unlock_and_wake(std::unique_lock<std::mutex>& guard) {
  const bool wake = serving_ < regular_threads_ ? queue_.depth() > 0 : serving_ < all_threads_ && queue_.has_unserved();
  if (wake) ++serving_;
  guard.unlock();
  // Refused only after `stop`, which destroys the jobs.
  if (wake) static_cast<void>(threads_.submit(std::make_unique<turn>(*this)));
}

void long_jobs::serve() {
  std::unique_lock guard(lock_);
  while (!stopped_) {
    const bool regular = regular_running_ < regular_threads_;
    const auto now = std::chrono::steady_clock::now();
    const auto item = regular ? queue_.pop(now) : queue_.pop_unserved(now);
    if (!item.what) break;
    if (regular) ++regular_running_;
    run(item, guard);
    if (regular) --regular_running_;
  }
  --serving_;
}

void long_jobs::run(const ready_queue::picked& item, std::unique_lock<std::mutex>& guard) {
  unlock_and_wake(guard);
  const auto before = cpu_meter::thread_cpu_ns();
  try {
    item.what->resume(nullptr, 1);
  } catch (...) {
    ++thrown_;
  }
  caf::intrusive_ptr_release(item.what);
  const auto ns = cpu_meter::thread_cpu_ns() - before;
  if (tell_) tell_(item.owner->tenant, ns, item.waited_ns);
  guard.lock();
  queue_.charge(*item.owner, ns);
}

void long_jobs::stop() {
  for (;;) {
    std::unique_lock guard(lock_);
    stopped_ = true;
    const auto item = queue_.pop();
    if (!item.what) break;
    queue_.charge(*item.owner, 0);
    guard.unlock();
    caf::intrusive_ptr_release(item.what);
  }
  threads_.stop();
}

bool long_jobs::forget(const tenant_id& tenant) {
  std::lock_guard guard(lock_);
  return queue_.forget(tenant);
}

std::size_t long_jobs::depth() const {
  std::lock_guard guard(lock_);
  return queue_.depth();
}

}  // namespace waggle
