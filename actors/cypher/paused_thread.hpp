#pragma once
// Runs a function that has to pause in the middle, without holding a slot of the scheduler meanwhile. It has a thread
// for its stack and its thread-local state, but runs only while a job waits in `resume`, and is charged to that job.
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <thread>
#include <utility>

namespace waggle::ops {

class paused_thread {
 public:
  /// `body` must not throw.
  explicit paused_thread(std::function<void()> body) : body_(std::move(body)) {}
  /// If the body has not ended, its `pause` throws `work_stopped`.
  ~paused_thread();
  paused_thread(const paused_thread&) = delete;
  paused_thread& operator=(const paused_thread&) = delete;

  /// Blocks until the body pauses or ends. True if it has ended.
  bool resume();
  /// For the body.
  void pause();

 private:
  /// The lock is held.
  void hand_back();

  std::function<void()> body_;
  std::mutex lock_;
  std::condition_variable changed_;
  bool runs_ = false, has_ended_ = false, is_abandoned_ = false;
  std::int64_t cpu_ns_ = 0, charged_ns_ = 0;
  std::thread thread_;
};

}  // namespace waggle::ops
