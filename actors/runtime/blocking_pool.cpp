#include "actors/runtime/blocking_pool.hpp"

#include <pthread.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <string>
#include <utility>

#include "actors/runtime/slice_timer.hpp"
#include "actors/runtime/spare_memory.hpp"

namespace waggle {
namespace {

/// A thread with shorter slices takes the core at once when it wakes up, instead of waiting milliseconds for a build or a compaction; its share of the
/// core stays the same. Linux before 6.12 pays no heed.
void ask_for_slices(std::uint64_t ns) {
  struct {  // sched_attr, which glibc lacks
    std::uint32_t size, policy;
    std::uint64_t flags;
    std::uint32_t nice, priority;
    std::uint64_t runtime_ns, deadline, period;
  } attributes{};
  if (::syscall(SYS_sched_getattr, 0, &attributes, sizeof attributes, 0) != 0 || attributes.policy != SCHED_OTHER) return;
  attributes.runtime_ns = ns;
  ::syscall(SYS_sched_setattr, 0, &attributes, 0);
}

}  // namespace

void blocking_pool::rank_this_thread(rank as) {
  if (as == rank::timer) return ask_for_slices(100'000);
  // The others' are hardly longer: an urgent thread that has used up its own slice waits for one of theirs.
  ask_for_slices(as == rank::urgent ? 500'000 : 600'000);
  // Linux: priority belongs to the thread.
  if (as == rank::background || as == rank::bulk) setpriority(PRIO_PROCESS, static_cast<id_t>(syscall(SYS_gettid)), as == rank::bulk ? 5 : 10);
}

blocking_pool::blocking_pool(const char* name, std::size_t threads, std::size_t queue_max, rank as) : queue_max_(queue_max) {
  for (std::size_t i = 0; i < threads; ++i)
    threads_.emplace_back([this, as, label = std::string(name) + "-" + std::to_string(i)] {
      pthread_setname_np(pthread_self(), label.c_str());
      rank_this_thread(as);
      const slice_timer::watched_thread watched;
      serve();
    });
}

blocking_pool::~blocking_pool() { stop(); }

result<void> blocking_pool::submit(std::unique_ptr<task> what) {
  {
    std::lock_guard guard(lock_);
    if (stopped_) return failure(ec::shutting_down);
    if (queue_.size() >= queue_max_) return failure(ec::queue_full);
    queue_.push_back(std::move(what));
  }
  ready_.notify_one();
  return {};
}

void blocking_pool::serve() {
  std::unique_lock guard(lock_);
  for (;;) {
    while (!ready_.wait_for(guard, spare_memory_interval(), [this] { return stopped_ || !queue_.empty(); })) {
      guard.unlock();
      give_back_spare_memory();
      guard.lock();
    }
    if (stopped_) return;
    auto what = std::move(queue_.front());
    queue_.pop_front();
    ++running_;
    guard.unlock();
    bool threw = false;
    try {
      what->run();
    } catch (...) {
      threw = true;
    }
    what.reset();
    give_back_if_scarce();
    guard.lock();
    --running_;
    thrown_ += threw;
  }
}

void blocking_pool::stop() {
  std::deque<std::unique_ptr<task>> dropped;
  {
    std::lock_guard guard(lock_);
    stopped_ = true;
    dropped.swap(queue_);
  }
  ready_.notify_all();
  dropped.clear();
  for (auto& t : threads_)
    if (t.joinable()) t.join();
}

std::size_t blocking_pool::depth() const {
  std::lock_guard guard(lock_);
  return queue_.size();
}

std::size_t blocking_pool::running() const {
  std::lock_guard guard(lock_);
  return running_;
}

std::uint64_t blocking_pool::thrown() const {
  std::lock_guard guard(lock_);
  return thrown_;
}

}  // namespace waggle
