#pragma once
// A mutex for coroutines, granted in order of arrival. Any thread.
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <deque>
#include <memory>
#include <mutex>

#include "actors/runtime/completion.hpp"

namespace waggle {

class writer_lock {
  struct state {
    std::mutex lock;
    bool held = false;
    std::deque<std::shared_ptr<answers<bool>>> waiting;
  };

 public:
  /// Holds the lock until it is released or destroyed, and may outlive the lock.
  class holder {
   public:
    explicit holder(std::shared_ptr<state> of) : state_(std::move(of)) {}
    ~holder() { release(); }
    holder(const holder&) = delete;
    holder& operator=(const holder&) = delete;
    /// Any thread, any number of times.
    void release();
    bool is_released() const { return released_; }

   private:
    std::shared_ptr<state> state_;
    std::atomic<bool> released_ = false;
  };
  using permit = std::shared_ptr<holder>;

  /// Null at the deadline.
  boost::asio::awaitable<permit> acquire(int deadline_ms);
  bool is_held() const;
  bool has_waiters() const;

 private:
  std::shared_ptr<state> state_ = std::make_shared<state>();
};

}  // namespace waggle
