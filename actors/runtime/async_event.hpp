#pragma once
// A condition variable for coroutines. Any thread notifies; a waiter resumes on its own executor, never inside
// `notify`.
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <vector>

#include "actors/runtime/completion.hpp"

namespace waggle {

using wait_time = std::chrono::microseconds;  ///< rounded up to milliseconds
inline constexpr wait_time no_timeout = std::chrono::hours(24 * 365 * 100);

class async_event {
 public:
  /// Call it after the change that waiters look for. Takes no lock while nobody waits.
  void notify();
  /// True as soon as `condition()` holds; false after `timeout`. The condition is evaluated at once, and after each
  /// notification of this event or of `other`. Both events must outlive the call.
  boost::asio::awaitable<bool> wait(std::function<bool()> condition, wait_time timeout, async_event* other = nullptr);

 private:
  void subscribe(const std::shared_ptr<answers<bool>>& waiter);

  std::atomic<bool> has_waiters_{false};
  std::mutex lock_;
  std::vector<std::weak_ptr<answers<bool>>> waiters_;
};

/// A delay on a request path, which the request's deadline bounds. Background work uses `task_group::sleep`.
boost::asio::awaitable<void> sleep_for(wait_time duration);

}  // namespace waggle
