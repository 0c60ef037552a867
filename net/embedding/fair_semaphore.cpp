#include "net/embedding/fair_semaphore.hpp"

#include <algorithm>
#include <utility>

namespace waggle {

fair_semaphore::ticket::ticket(std::shared_ptr<fair_semaphore> semaphore, const tenant_id& tenant)
    : semaphore_(std::move(semaphore)), tenant_(tenant) {
  semaphore_->enter(*this);
}

fair_semaphore::ticket::~ticket() { semaphore_->leave(*this); }

boost::asio::awaitable<bool> fair_semaphore::ticket::wait(wait_time timeout) {
  return grant_.wait([this] { return granted_.load(); }, timeout);
}

std::size_t fair_semaphore::waiting() {
  const std::lock_guard guard(lock_);
  std::size_t all = 0;
  for (const auto& queue : queues_) all += queue.waiting.size();
  return all;
}

void fair_semaphore::enter(ticket& one) {
  const std::lock_guard guard(lock_);
  if (free_ > 0) {
    --free_;
    one.granted_ = true;
    return;
  }
  auto queue = std::ranges::find(queues_, one.tenant_, &tenant_queue::tenant);
  if (queue == queues_.end()) queue = queues_.insert(queue, tenant_queue{one.tenant_, {}});
  queue->waiting.push_back(&one);
}

void fair_semaphore::leave(ticket& one) {
  const std::lock_guard guard(lock_);
  if (!one.granted_) {
    const auto queue = std::ranges::find(queues_, one.tenant_, &tenant_queue::tenant);
    queue->waiting.remove(&one);
    if (queue->waiting.empty()) queues_.erase(queue);
    return;
  }
  if (queues_.empty()) {
    ++free_;
    return;
  }
  auto& waiting = queues_.front().waiting;
  // Under the lock, which keeps that ticket alive.
  waiting.front()->granted_ = true;
  waiting.front()->grant_.notify();
  waiting.pop_front();
  if (waiting.empty())
    queues_.pop_front();
  else
    queues_.splice(queues_.end(), queues_, queues_.begin());
}

}  // namespace waggle
