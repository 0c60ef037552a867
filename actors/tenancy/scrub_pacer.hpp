#pragma once
// Holds the scrub's reads to a rate by making its thread wait. Owned by the scrubber; any thread.
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>

namespace waggle {

class scrub_pacer {
 public:
  /// Begins a pass. 0 is no limit.
  void reset(std::uint64_t bytes_per_second) {
    const std::lock_guard lock(mutex_);
    bytes_per_second_ = bytes_per_second;
    interrupted_ = false;
    next_ = {};
  }

  /// Waits until the earlier reads are paid for; not at all for 0 bytes. False once the pass is interrupted.
  bool admit(std::uint64_t bytes) {
    std::unique_lock lock(mutex_);
    if (bytes != 0 && bytes_per_second_ != 0) {
      changed_.wait_until(lock, next_, [this] { return interrupted_; });
      next_ = std::chrono::steady_clock::now() + std::chrono::microseconds(bytes * 1'000'000 / bytes_per_second_);
    }
    return !interrupted_;
  }

  void interrupt() {
    const std::lock_guard lock(mutex_);
    interrupted_ = true;
    changed_.notify_all();
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::uint64_t bytes_per_second_ = 0;
  bool interrupted_ = false;
  std::chrono::steady_clock::time_point next_;
};

}  // namespace waggle
