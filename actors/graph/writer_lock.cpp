#include "actors/graph/writer_lock.hpp"

namespace waggle {

void writer_lock::holder::release() {
  if (released_.exchange(true)) return;
  while (true) {
    std::shared_ptr<answers<bool>> next;
    {
      const std::lock_guard guard(state_->lock);
      state_->held = !state_->waiting.empty();
      if (!state_->held) return;
      next = std::move(state_->waiting.front());
      state_->waiting.pop_front();
    }
    if (next->put(0, true)) return;  // it is refused by one who has just given up
  }
}

boost::asio::awaitable<writer_lock::permit> writer_lock::acquire(int deadline_ms) {
  std::shared_ptr<answers<bool>> granted;
  {
    const std::lock_guard guard(state_->lock);
    if (std::exchange(state_->held, true)) granted = state_->waiting.emplace_back(std::make_shared<answers<bool>>(1));
  }
  if (granted) co_await completion::wait(granted, deadline_ms);
  if (!granted || granted->take_one(ec::deadline_exceeded)) co_return std::make_shared<holder>(state_);
  const std::lock_guard guard(state_->lock);
  std::erase(state_->waiting, granted);
  co_return nullptr;
}

bool writer_lock::is_held() const {
  const std::lock_guard guard(state_->lock);
  return state_->held;
}

bool writer_lock::has_waiters() const {
  const std::lock_guard guard(state_->lock);
  return !state_->waiting.empty();
}

}  // namespace waggle
