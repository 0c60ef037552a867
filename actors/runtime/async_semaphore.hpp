#pragma once
// A counting semaphore for coroutines; any thread. A release wakes every waiter, so it suits short queues.
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <memory>

#include "actors/runtime/async_event.hpp"

namespace waggle {

class async_semaphore {
 public:
  /// Returned to the semaphore when its last copy is destroyed. Null: none was acquired.
  using permit = std::shared_ptr<void>;

  explicit async_semaphore(std::size_t permits) { state_->available = permits; }

  permit try_acquire() {
    for (auto seen = state_->available.load(); seen > 0;)
      if (state_->available.compare_exchange_weak(seen, seen - 1))
        return {state_.get(), [shared = state_](void*) {
                  ++shared->available;
                  shared->released.notify();
                }};
    return nullptr;
  }

  boost::asio::awaitable<permit> acquire(wait_time timeout = no_timeout) {
    permit acquired;
    auto waiting = state_->released.wait([&] { return (acquired = try_acquire()) != nullptr; }, timeout);
    co_await std::move(waiting);
    co_return acquired;
  }

 private:
  struct state {
    std::atomic<std::size_t> available;
    async_event released;
  };
  std::shared_ptr<state> state_ = std::make_shared<state>();  ///< a permit may outlive the semaphore
};

}  // namespace waggle
