#pragma once
// Long work in steps, so that whatever else is long finds a thread between them.
#include <atomic>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>

#include "actors/runtime/jobs.hpp"

namespace waggle {

/// Runs one step, which returns a `result`, beside the workers; waits while too much is queued there. `step` outlives the call.
template <class Step>
boost::asio::awaitable<std::invoke_result_t<Step&>> run_patiently(runtime& rt, const std::atomic<bool>& stop, Step& step) {
  boost::asio::steady_timer pause(co_await boost::asio::this_coro::executor);
  while (true) {
    auto once = [&step] { return step(); };
    auto done = co_await run_on(rt, pool_kind::long_work, std::move(once));
    if (done || done.error().code != ec::queue_full || stop) co_return done;
    pause.expires_after(std::chrono::seconds(1));
    co_await pause.async_wait(boost::asio::use_awaitable);
  }
}

}  // namespace waggle
