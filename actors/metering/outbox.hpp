#pragma once
// A bounded queue of what HiveHub has yet to be told. Producers never wait: on overflow the oldest item is dropped and
// counted. Any thread; one consumer.
#include <boost/asio/awaitable.hpp>
#include <deque>
#include <mutex>
#include <vector>

#include "metrics/metrics.hpp"

namespace waggle {

template <class T>
class outbox {
 public:
  static constexpr std::size_t items_max = 1000;
  explicit outbox(counter_cell& dropped) : dropped_(dropped) {}

  void push(T item) {
    const std::lock_guard guard(lock_);
    items_.push_back(std::move(item));
    trim();
  }
  std::size_t size() const {
    const std::lock_guard guard(lock_);
    return items_.size();
  }
  /// Awaits `send(batch)` until nothing is left. False if a batch fails; it is first in the next call, as after an
  /// exception.
  template <class Send>
  boost::asio::awaitable<bool> drain(std::size_t batch_max, Send send) {
    for (put_back(); take(batch_max); sending_.clear()) {
      if (const bool sent = co_await send(sending_); sent) continue;
      put_back();
      co_return false;
    }
    co_return true;
  }

 private:
  bool take(std::size_t most) {
    const std::lock_guard guard(lock_);
    for (; !items_.empty() && sending_.size() < most; items_.pop_front()) sending_.push_back(std::move(items_.front()));
    return !sending_.empty();
  }
  void put_back() {
    const std::lock_guard guard(lock_);
    for (; !sending_.empty(); sending_.pop_back()) items_.push_front(std::move(sending_.back()));
    trim();
  }
  void trim() {
    for (; items_.size() > items_max; items_.pop_front()) dropped_.add();
  }

  counter_cell& dropped_;
  mutable std::mutex lock_;
  std::deque<T> items_;
  std::vector<T> sending_;  ///< the consumer's
};

}  // namespace waggle
