#include "storage/backup/reading_pace.hpp"

#include <algorithm>
#include <thread>

namespace waggle {
using std::chrono::steady_clock;

void reading_pace::take(std::uint64_t bytes, const std::atomic<bool>& stop) {
  constexpr std::chrono::milliseconds look_again{20};
  if (bytes_per_second_ == 0) return;
  const std::chrono::duration<double> cost(static_cast<double>(bytes) / static_cast<double>(bytes_per_second_));
  steady_clock::time_point until;
  {
    const std::lock_guard guard(lock_);
    due_ = std::max(due_, steady_clock::now()) + std::chrono::duration_cast<steady_clock::duration>(cost);
    until = due_;
  }
  for (auto now = steady_clock::now(); now < until && !stop; now = steady_clock::now())
    std::this_thread::sleep_for(std::min<steady_clock::duration>(until - now, look_again));
}

void reading_pace::give_way(const std::atomic<bool>& stop) const {
  constexpr std::chrono::microseconds look_every{100}, look_again{300};
  constexpr int others_share = 3;
  thread_local steady_clock::time_point worked_since, looked;
  const auto began = steady_clock::now();
  // It takes a lock that requests need, and a thread of low priority may lose its core just then: seldom, not for each point.
  if (began - looked < look_every) return;
  looked = began;
  if (!busy_()) return;
  const auto until = began + others_share * std::min<steady_clock::duration>(began - worked_since, std::chrono::milliseconds(10));
  while (steady_clock::now() < until && !stop && busy_()) std::this_thread::sleep_for(look_again);
  worked_since = steady_clock::now();
}

}  // namespace waggle
