#include "actors/runtime/async_event.hpp"

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <limits>

namespace waggle {

void async_event::notify() {
  // Both sides exchange the flag, so either this call sees the waiter or the waiter's condition sees the change.
  if (!has_waiters_.exchange(false)) return;
  const std::lock_guard guard(lock_);
  for (const auto& entry : waiters_)
    if (const auto waiter = entry.lock()) waiter->put(0, true);
  waiters_.clear();
}

void async_event::subscribe(const std::shared_ptr<answers<bool>>& waiter) {
  const std::lock_guard guard(lock_);
  if (waiters_.size() == waiters_.capacity()) std::erase_if(waiters_, [](const auto& one) { return one.expired(); });
  waiters_.push_back(waiter);
  has_waiters_.exchange(true);
}

boost::asio::awaitable<bool> async_event::wait(std::function<bool()> condition, wait_time timeout, async_event* other) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  while (!condition()) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now()).count();
    if (left <= 0) co_return false;
    const auto waiter = std::make_shared<answers<bool>>(1);
    subscribe(waiter);
    if (other != nullptr) other->subscribe(waiter);
    if (condition()) break;
    const auto left_ms = static_cast<int>(std::min<std::int64_t>(left, std::numeric_limits<int>::max()));
    co_await completion::wait(waiter, left_ms);
  }
  co_return true;
}

boost::asio::awaitable<void> sleep_for(wait_time duration) {
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor, duration);
  co_await timer.async_wait(boost::asio::use_awaitable);
}

}  // namespace waggle
