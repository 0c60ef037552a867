#pragma once
// Several coroutines at one queue, all on the executor of whoever waits for them: what they share needs no lock.
#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/this_coro.hpp>
#include <exception>
#include <memory>

#include "actors/runtime/completion.hpp"
#include "base/log.hpp"

namespace waggle {

/// Runs `lane()`, a coroutine, `count` times at once; done when all have ended. One that throws has ended, and is logged.
template <class Lane>
boost::asio::awaitable<void> run_lanes(std::size_t count, Lane lane) {
  if (count == 0) co_return;
  auto ends = std::make_shared<answers<bool>>(count);
  const auto executor = co_await boost::asio::this_coro::executor;
  for (std::size_t i = 0; i < count; ++i) {
    auto at_end = [ends, i](std::exception_ptr thrown) {
      try {
        if (thrown) std::rethrow_exception(thrown);
      } catch (const std::exception& e) {
        log_event(log_level::error, "node", "a part of background work has failed", {{"why", e.what()}});
      }
      ends->put(i, thrown == nullptr);
    };
    boost::asio::co_spawn(executor, lane(), std::move(at_end));
  }
  co_await completion::wait(ends, completion::no_deadline);
}

/// Runs `ask(one)`, a coroutine, for each of `all` at once; done when all have ended.
template <class All, class Ask>
boost::asio::awaitable<void> for_each_at_once(const All& all, Ask ask) {
  auto next = all.begin();
  const auto lane = [&] { return ask(*next++); };
  co_await run_lanes(all.size(), lane);
}

}  // namespace waggle
