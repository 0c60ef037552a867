#include "net/http/idle_eviction.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <utility>

#include "net/http/shard.hpp"

namespace waggle {
namespace {
constexpr std::int64_t evictable_after_us = 1'000'000;

connection* longest_idle(const shard& worker) {
  const auto found = std::ranges::min_element(worker.connections, {}, &connection::idle_since_us);
  if (found == worker.connections.end() || (*found)->idle_since_us() > steady_now_us() - evictable_after_us)
    return nullptr;
  return *found;
}

class idle_eviction : public std::enable_shared_from_this<idle_eviction> {
 public:
  idle_eviction(std::vector<std::shared_ptr<shard>> workers, std::function<void(bool)> done)
      : workers_(std::move(workers)), done_(std::move(done)) {}

  void search(std::size_t next) {
    if (next == workers_.size()) return oldest_ ? close() : finish(false);
    boost::asio::post(workers_[next]->context, [this, self = shared_from_this(), next] {
      if (const auto* idle = longest_idle(*workers_[next]);
          idle != nullptr && idle->idle_since_us() < oldest_since_us_) {
        oldest_ = workers_[next];
        oldest_since_us_ = idle->idle_since_us();
      }
      search(next + 1);
    });
  }

 private:
  /// It looks again, because the connection may have ended or got a request meanwhile.
  void close() {
    boost::asio::post(oldest_->context, [this, self = shared_from_this()] {
      auto* idle = longest_idle(*oldest_);
      if (idle != nullptr) idle->begin_drain();
      finish(idle != nullptr);
    });
  }

  void finish(bool closed) {
    boost::asio::post(workers_.front()->context, [done = std::move(done_), closed] { done(closed); });
  }

  std::vector<std::shared_ptr<shard>> workers_;
  std::function<void(bool)> done_;
  std::shared_ptr<shard> oldest_;
  std::int64_t oldest_since_us_ = no_deadline;
};
}  // namespace

void close_longest_idle(std::vector<std::shared_ptr<shard>> workers, std::function<void(bool closed)> done) {
  std::make_shared<idle_eviction>(std::move(workers), std::move(done))->search(0);
}

}  // namespace waggle
