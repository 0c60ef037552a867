#pragma once
// Decides where one request's handler runs (ADR 0068, 0120). A protocol takes a ticket around
// everything that it does for a tenant, except using the connection. Lives in the session's coroutine.
#include <boost/asio/awaitable.hpp>
#include <optional>
#include <string_view>
#include <utility>

#include "actors/runtime/request_cost.hpp"
#include "actors/runtime/round_budget.hpp"
#include "actors/runtime/runtime.hpp"
#include "actors/runtime/tenant_strand.hpp"
#include "base/clock.hpp"

namespace waggle {

class handler_ticket {
 public:
  /// Without neighbours, only huge inputs leave the session. Probes and scrapes have no tenant, and wait for no bulk
  /// work.
  handler_ticket(runtime& rt, const tenant_id& tenant, std::string_view function, std::size_t input_bytes)
      : rt_(rt), options_{tenant} {
    const auto now_us = system_clock().steady_us();
    rt.activity().note(tenant, now_us);
    const auto cost = cost_of_handler(function, input_bytes);
    queued_ = cost == handler_cost::huge ||
              (rt.activity().is_shared(now_us) && (cost != handler_cost::light || crowds_round(tenant)));
    options_.in_bulk = cost == handler_cost::huge || (cost == handler_cost::heavy && !tenant.is_nil());
  }
  handler_ticket(const handler_ticket&) = delete;
  handler_ticket& operator=(const handler_ticket&) = delete;

  bool is_queued() const { return queued_; }

  /// Await the result while the ticket lives.
  template <class T>
  boost::asio::awaitable<T> run(boost::asio::awaitable<T> handler) const {
    if (queued_) return run_queued<T>(std::move(handler));
    return handler;
  }

 private:
  template <class T>
  static boost::asio::awaitable<void> store(boost::asio::awaitable<T> handler, std::optional<T>& out) {
    T value = co_await std::move(handler);
    out.emplace(std::move(value));
  }
  template <class T>
  boost::asio::awaitable<T> run_queued(boost::asio::awaitable<T> handler) const {
    std::optional<T> out;
    auto running = run_on_strand(rt_, options_, store<T>(std::move(handler), out));
    co_await std::move(running);
    // A pool ends many handlers in one time slice, and each has a response to send.
    if (!fits_round(options_.tenant)) co_await next_round(options_.tenant);
    co_return std::move(*out);
  }

  runtime& rt_;
  strand_options options_;
  bool queued_ = false;
};

}  // namespace waggle
