#include "actors/runtime/slice_timer.hpp"

#include <pthread.h>

#include <chrono>
#include <condition_variable>
#include <map>
#include <mutex>
#include <set>
#include <utility>
#include <vector>

#include "actors/runtime/thread_pool.hpp"

namespace waggle {
namespace {
constexpr std::chrono::milliseconds slice_sample_interval(100);
constexpr std::chrono::microseconds slice_tick_interval(500);

struct watched_clocks {
  std::mutex lock;
  std::set<clockid_t> clocks;
};

watched_clocks& all_watched_clocks() {
  static auto* const all = new watched_clocks;  // pools may outlive static objects
  return *all;
}

/// To answer, the kernel updates that thread's account, on whichever core it runs, and preempts it if its slice is
/// over.
std::chrono::nanoseconds read_thread_clock(clockid_t clock) {
  timespec now{};
  clock_gettime(clock, &now);  // zero if the thread has ended
  return std::chrono::seconds(now.tv_sec) + std::chrono::nanoseconds(now.tv_nsec);
}

class pool_load {
 public:
  /// The threads that have run lately, if together they have lately used a fifth of a core.
  std::vector<clockid_t> sample() {
    constexpr int remembered_samples = 10;
    auto& watched = all_watched_clocks();
    const std::lock_guard hold(watched.lock);
    std::erase_if(threads_, [&watched](const auto& one) { return !watched.clocks.contains(one.first); });
    std::chrono::nanoseconds used{};
    std::vector<clockid_t> busy;
    ++samples_;
    for (const auto clock : watched.clocks) {
      const auto now = read_thread_clock(clock);
      auto& thread = threads_.try_emplace(clock, usage{now, 0}).first->second;
      const auto ran = now - std::exchange(thread.cpu, now);
      used += ran;
      if (ran >= slice_tick_interval) thread.busy_until = samples_ + remembered_samples;
      if (thread.busy_until > samples_) busy.push_back(clock);
    }
    if (used >= slice_sample_interval / 5) busy_until_ = samples_ + remembered_samples;
    if (busy_until_ <= samples_) busy.clear();
    return busy;
  }

 private:
  struct usage {
    std::chrono::nanoseconds cpu;
    std::int64_t busy_until;
  };
  std::map<clockid_t, usage> threads_;
  std::int64_t samples_ = 0, busy_until_ = 0;
};
}  // namespace

slice_timer::watched_thread::watched_thread() {
  if (pthread_getcpuclockid(pthread_self(), &clock_) != 0) return;
  const std::lock_guard hold(all_watched_clocks().lock);
  all_watched_clocks().clocks.insert(clock_);
}

slice_timer::watched_thread::~watched_thread() {
  const std::lock_guard hold(all_watched_clocks().lock);
  all_watched_clocks().clocks.erase(clock_);
}

slice_timer::slice_timer(std::function<bool()> is_wanted)
    : is_wanted_(std::move(is_wanted)), thread_([this](const std::stop_token& stop) { run(stop); }) {}

void slice_timer::run(const std::stop_token& stop) {
  pthread_setname_np(pthread_self(), "slices");
  rank_this_thread(thread_rank::timer);
  std::mutex lock;
  std::condition_variable_any stopped;
  std::unique_lock hold(lock);
  pool_load load;
  while (!stop.stop_requested()) {
    const auto busy = is_wanted_() ? load.sample() : std::vector<clockid_t>();
    const auto until = std::chrono::steady_clock::now() + slice_sample_interval;
    while (!busy.empty() && !stop.stop_requested() && std::chrono::steady_clock::now() < until) {
      std::this_thread::sleep_for(slice_tick_interval);
      for (const auto clock : busy) read_thread_clock(clock);
      ++ticks_;
    }
    stopped.wait_until(hold, stop, until, [] { return false; });
  }
}

}  // namespace waggle
