#pragma once
// Decides where one request's handler runs, and records how long it took (ADR 0068). A protocol takes a ticket around
// everything that it does for a tenant, except using the connection. Lives in the session's coroutine.
#include <boost/asio/awaitable.hpp>
#include <optional>
#include <string_view>
#include <utility>

#include "actors/runtime/runtime.hpp"
#include "actors/runtime/tenant_strand.hpp"
#include "base/clock.hpp"

namespace waggle {

class handler_ticket {
 public:
  /// The nil tenant of standalone mode has no neighbours, so only its large inputs leave the session.
  handler_ticket(runtime& rt, const tenant_id& tenant, std::string_view function, std::size_t input_bytes)
      : rt_(rt), options_{tenant, 0, input_bytes > large_input_bytes}, queued_(options_.large_input) {
    if (queued_ || (tenant.is_nil() && !rt.handlers().has_tenants())) return;
    options_.slot = handler_history::slot_of(tenant, function, input_bytes);
    began_us_ = system_clock().steady_us();
    queued_ = rt.handlers().place(options_.slot, began_us_) != handler_place::session;
  }
  ~handler_ticket() {
    if (began_us_ == 0) return;
    const auto now_us = system_clock().steady_us();
    rt_.handlers().record_request(options_.tenant, options_.slot, now_us - began_us_, now_us);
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
    co_return std::move(*out);
  }

  runtime& rt_;
  strand_options options_;
  bool queued_;
  std::int64_t began_us_ = 0;  ///< 0: not recorded
};

}  // namespace waggle
