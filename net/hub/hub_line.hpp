#pragma once
// Calls to HiveHub of one kind (contract hub.md §3, §4): headers, retries with jittered pauses, circuit breakers of its
// own. Coroutines on the callers' contexts: nothing blocks. Any thread; destroy it before the io_contexts.
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <mutex>
#include <string>

#include "base/clock.hpp"
#include "config/settings.hpp"
#include "metrics/metrics.hpp"
#include "net/http/client.hpp"
#include "net/hub/item_breakers.hpp"

namespace waggle {

struct hub_call {
  std::string item;               ///< what it is about, for the circuit breakers; "": its path
  std::string trace;              ///< the traceparent of the request that it is for
  bool inline_only = false;       ///< useless after hub.inline_deadline_ms; else an attempt has hub.timeout_seconds
  bool repeatable = true;         ///< false: it may have taken effect although it failed
  bool reads_rejections = false;  ///< the reader also gets 400, 403, 422, and the SDK's 429 without Retry-After
  bool may_be_denied = false;     ///< and 401: the service key need not cover this route
  hub_protocol protocol = hub_protocol::paths;  ///< whose headers it carries
};

result<http_client_url> hub_url(const hub_settings& config, const std::string& target);
/// Adds who calls, and bounds the response. A header that `request` has already is taken for its Idempotency-Key.
void add_hub_headers(http_client_request& request, const hub_settings& config, hub_protocol protocol);
/// How long the response's Retry-After holds calls back; 0 without one.
std::int64_t hold_ms_of(const http_client_reply& reply, const clock& time);

/// FORBIDDEN: HiveHub has answered, and does not take `what`.
failure rejection(std::string_view what, int status);

class hub_line {
 public:
  /// `operation`: static storage; its name in metrics and the log.
  hub_line(std::string_view operation, http_client& http, const hub_settings& config, const clock& time, metric_registry& metrics);

  /// Reads an answer of status 2xx or 409, or a 404 of HiveHub's own, and keeps what it says. IO_ERROR when it is not what the contract says.
  using reader = std::function<result<void>(const http_client_reply&)>;
  /// Tries until HiveHub has spoken, the time is over or the breaker opens: then HUB_UNAVAILABLE with Retry-After. The request may
  /// bring an Idempotency-Key of its own.
  boost::asio::awaitable<result<void>> call(http_client_request request, reader read, hub_call how);

  /// Calls are held back.
  bool open();
  /// The last response said that there is no such route.
  bool route_missing() const { return route_missing_; }
  /// When HiveHub last took the service key, and last rejected it (`clock::steady_us`); 0: never.
  std::int64_t key_taken_us() const { return key_taken_us_; }
  std::int64_t key_rejected_us() const { return key_rejected_us_; }
  /// Requests sent, repeated ones too.
  std::uint64_t attempts() const { return attempts_; }
  /// Says that what is known serves on.
  void warn_of_stale_answers();

 private:
  struct attempt {
    result<void> outcome = failure(ec::internal_error);
    bool worth_repeating = false;
    bool hub_well = false;  ///< it answered, whatever it said
  };
  std::int64_t now_ms() const { return time_.steady_us() / 1000; }
  boost::asio::awaitable<attempt> try_once(const http_client_request& request, const reader& read, const hub_call& how);
  attempt judge(const http_client_request& request, const http_client_reply& reply, const reader& read, const hub_call& how);
  void log_missing_route(const http_client_request& request);
  /// Holds back all calls of this kind for the response's Retry-After.
  void hold_back(const http_client_reply& reply);
  std::int64_t held_back_ms();
  std::optional<item_breakers::permit> may_call(std::string_view item);
  void called(const item_breakers::permit& permit, bool hub_well);
  /// True at most once in some seconds: an outage must not fill the log.
  bool may_warn();
  failure unavailable(std::string_view item, std::string log_text);

  const std::string_view operation_;
  const hub_settings& config_;
  const clock& time_;
  http_client& http_;
  metric_family& calls_;
  histogram_cell& seconds_;
  std::atomic<std::uint64_t> attempts_{0};
  std::atomic<bool> route_missing_{false};
  std::atomic<std::int64_t> key_taken_us_{0}, key_rejected_us_{0};

  std::mutex mutex_;
  item_breakers breaker_;
  std::int64_t warned_ms_ = -60'000;
  std::int64_t missing_route_logged_ms_ = -60'000;
  std::int64_t held_until_ms_ = 0;
};

}  // namespace waggle
