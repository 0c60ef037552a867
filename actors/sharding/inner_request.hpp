#pragma once
// A request that the node makes of its own actors: for an annex, or for a tenant whose collection it spreads. Lives in a coroutine.
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "base/clock.hpp"
#include "net/rest/request_scope.hpp"

namespace waggle {

class inner_request {
 public:
  /// `until_us`: steady clock.
  inner_request(const tenant_id& whose, std::int64_t until_us) : scope(http_, context_mint::tenant(whose), {}) { http_.deadline_steady_us = until_us; }
  inner_request(const inner_request&) = delete;

 private:
  http_request http_;

 public:
  request_scope scope;
};

inline std::int64_t steady_now_us() { return system_clock().steady_us(); }

inline boost::asio::awaitable<void> pause_for_us(std::int64_t us) {
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor, std::chrono::microseconds(us));
  co_await timer.async_wait(boost::asio::use_awaitable);
}

}  // namespace waggle
