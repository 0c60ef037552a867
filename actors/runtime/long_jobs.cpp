#include "actors/runtime/long_jobs.hpp"

#include <chrono>
#include <exception>
#include <limits>
#include <utility>

#include "actors/runtime/cpu_meter.hpp"

namespace waggle {

class long_jobs::turn final : public blocking_pool::task {
 public:
  explicit turn(long_jobs& of) : of_(of) {}
  void run() override { of_.run_next(); }

 private:
  long_jobs& of_;
};

// The turns need no bound of their own: jobs have one.
long_jobs::long_jobs(const runtime_options& options, std::size_t threads, spent tell, blocking_pool::rank as, const char* thread_name)
    : jobs_per_tenant_max_(options.jobs_per_tenant_max),
      tell_(std::move(tell)),
      queue_(options.quantum_us * 1000, 1),
      threads_(thread_name, threads, std::numeric_limits<std::size_t>::max(), as) {}

long_jobs::~long_jobs() { stop(); }

result<void> long_jobs::submit(const tenant_id& tenant, std::unique_ptr<job> what) {
  {
    std::lock_guard guard(lock_);
    if (stopped_) return failure(ec::shutting_down);
    auto& owner = queue_.flow_of(tenant);
    if (owner.depth() >= jobs_per_tenant_max_) return failure(ec::queue_full);
    queue_.push(owner, what.get(), std::chrono::steady_clock::now());
    what.release();
  }
  // Refused only after `stop`, which has destroyed the job.
  return threads_.submit(std::make_unique<turn>(*this));
}

void long_jobs::run_next() {
  std::unique_lock guard(lock_);
  const auto item = queue_.pop(std::chrono::steady_clock::now());
  if (!item.what) return;
  guard.unlock();
  const auto before = cpu_meter::thread_cpu_ns();
  std::exception_ptr thrown;
  try {
    item.what->resume(nullptr, 1);
  } catch (...) {
    thrown = std::current_exception();
  }
  caf::intrusive_ptr_release(item.what);
  const auto ns = cpu_meter::thread_cpu_ns() - before;
  tell_(item.owner->tenant, ns, item.waited_ns);
  guard.lock();
  queue_.charge(*item.owner, ns);
  guard.unlock();
  if (thrown) std::rethrow_exception(thrown);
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
