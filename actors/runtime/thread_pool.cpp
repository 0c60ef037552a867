#include "actors/runtime/thread_pool.hpp"

#include <pthread.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <system_error>
#include <utility>

#include "actors/runtime/background_thread.hpp"
#include "actors/runtime/slice_timer.hpp"
#include "actors/runtime/spare_memory.hpp"

namespace waggle {
namespace {

/// A thread with shorter slices takes the core at once when it wakes, instead of waiting milliseconds for a build or a
/// compaction. Its share of the core stays the same. Linux before 6.12 ignores the request.
void ask_for_slices(std::uint64_t ns) {
  struct {  // sched_attr, which glibc lacks
    std::uint32_t size, policy;
    std::uint64_t flags;
    std::uint32_t nice, priority;
    std::uint64_t runtime_ns, deadline, period;
  } attributes{};
  if (::syscall(SYS_sched_getattr, 0, &attributes, sizeof attributes, 0) != 0 || attributes.policy != SCHED_OTHER)
    return;
  attributes.runtime_ns = ns;
  ::syscall(SYS_sched_setattr, 0, &attributes, 0);
}

}  // namespace

void rank_this_thread(thread_rank rank) {
  if (rank == thread_rank::timer) return ask_for_slices(100'000);
  // The others' are hardly longer: a foreground thread that has used up its own slice waits for one of theirs.
  ask_for_slices(rank == thread_rank::foreground ? 500'000 : 600'000);
  if (rank == thread_rank::background || rank == thread_rank::bulk)
    setpriority(PRIO_PROCESS, static_cast<id_t>(syscall(SYS_gettid)), rank == thread_rank::bulk ? 5 : 10);
}

thread_pool::thread_pool(std::string name, thread_rank rank, std::size_t threads_max)
    : name_(std::move(name)), rank_(rank), threads_max_(threads_max) {
  const std::lock_guard guard(lock_);
  add_thread();
}

void thread_pool::add_thread() {
  threads_.emplace_back([this, label = name_ + "-" + std::to_string(threads_.size())] {
    pthread_setname_np(pthread_self(), label.c_str());
    rank_this_thread(rank_);
    is_background_thread = rank_ == thread_rank::background;
    const slice_timer::watched_thread watched;
    serve();
  });
  ++idle_;
}

void thread_pool::run(std::function<void()> work) {
  {
    const std::lock_guard guard(lock_);
    if (stopped_) return;
    queue_.push_back(std::move(work));
  }
  ready_.notify_one();
}

void thread_pool::serve() {
  std::unique_lock guard(lock_);
  while (true) {
    while (!ready_.wait_for(guard, spare_memory_interval(), [this] { return stopped_ || !queue_.empty(); })) {
      guard.unlock();
      give_back_spare_memory();
      guard.lock();
    }
    if (stopped_) return;
    auto work = std::move(queue_.front());
    queue_.pop_front();
    // The last idle thread starts the next one, because whoever submits may have a lower rank.
    try {
      if (--idle_ == 0 && threads_.size() < threads_max_) add_thread();
    } catch (const std::system_error&) {  // NOLINT(bugprone-empty-catch): the present threads do the work
    }
    guard.unlock();
    work();
    work = nullptr;
    give_back_if_scarce();
    guard.lock();
    ++idle_;
  }
}

void thread_pool::stop() {
  {
    const std::lock_guard guard(lock_);
    stopped_ = true;
    queue_.clear();
  }
  ready_.notify_all();
  for (auto& thread : threads_)
    if (thread.joinable()) thread.join();
}

}  // namespace waggle
