#pragma once
// Ends the time slices of busy pool threads between the kernel's ticks, so that a worker does not wait for a tick to
// get its core back (ADR 0068). Owned by `runtime`; has its own thread.
#include <atomic>
#include <cstdint>
#include <ctime>
#include <functional>
#include <stop_token>
#include <thread>

namespace waggle {

class slice_timer {
 public:
  /// Registers the calling thread with every timer of the process.
  class watched_thread {
   public:
    watched_thread();
    ~watched_thread();
    watched_thread(const watched_thread&) = delete;
    watched_thread& operator=(const watched_thread&) = delete;

   private:
    clockid_t clock_{};
  };

  /// It ticks only while `is_wanted` holds and the watched threads are busy.
  explicit slice_timer(std::function<bool()> is_wanted);
  std::uint64_t ticks() const { return ticks_; }

 private:
  void run(const std::stop_token& stop);

  const std::function<bool()> is_wanted_;
  std::atomic<std::uint64_t> ticks_{0};
  std::jthread thread_;
};

}  // namespace waggle
