#pragma once
// The outcome of a background task, for which any number of coroutines and threads wait. Any thread.
#include <boost/asio/awaitable.hpp>
#include <condition_variable>
#include <mutex>
#include <optional>

#include "actors/runtime/async_event.hpp"
#include "base/error.hpp"

namespace waggle {

template <class T>
class shared_outcome {
 public:
  void set(result<T> outcome) {
    {
      const std::lock_guard guard(lock_);
      outcome_ = std::move(outcome);
    }
    was_set_.notify_all();
    changed_.notify();
  }

  /// All three give none while the task runs.
  std::optional<result<T>> peek() {
    const std::lock_guard guard(lock_);
    return outcome_;
  }
  boost::asio::awaitable<std::optional<result<T>>> wait(wait_time timeout) {
    auto waiting = changed_.wait([this] { return peek().has_value(); }, timeout);
    co_await std::move(waiting);
    co_return peek();
  }
  std::optional<result<T>> block(wait_time timeout) {
    std::unique_lock guard(lock_);
    was_set_.wait_for(guard, timeout, [this] { return outcome_.has_value(); });
    return outcome_;
  }

 private:
  std::mutex lock_;
  std::condition_variable was_set_;
  async_event changed_;
  std::optional<result<T>> outcome_;
};

}  // namespace waggle
