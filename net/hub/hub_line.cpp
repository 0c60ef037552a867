#include "net/hub/hub_line.hpp"

#include <algorithm>
#include <random>

#include "actors/runtime/async_event.hpp"
#include "base/log.hpp"
#include "net/http/retry_after.hpp"
#include "net/hub/hub_faults.hpp"
#include "net/hub/hub_wire.hpp"
#include "net/hub/sdk_wire.hpp"

namespace waggle {
namespace {
constexpr std::int64_t backoff_first_ms = 100;
constexpr std::int64_t backoff_max_ms = 10'000;
constexpr std::size_t answer_bytes_max = 64 * 1024;
constexpr std::size_t sdk_answer_bytes_max = 8 << 20;  ///< It lists all of a user's collections.
constexpr std::int64_t quiet_ms = 5'000;
constexpr int hold_seconds_max = 300;  ///< One absurd Retry-After must not outlast the cached keys.

/// Full jitter: anything up to the doubled step.
std::int64_t backoff_ms(int attempt) {
  thread_local std::minstd_rand chance(std::random_device{}());
  const auto most = std::min(backoff_first_ms << std::min(attempt, 10), backoff_max_ms);
  return std::uniform_int_distribution<std::int64_t>(0, most)(chance);
}

/// In the SDK, 429 means an exceeded quota. With Retry-After it is a rate limit.
bool is_rejection(const http_client_reply& reply, const hub_call& how) {
  if (!how.reads_rejections) return false;
  if (reply.status == 429) return how.protocol == hub_protocol::sdk && find_header(reply.headers, "Retry-After").empty();
  return reply.status == 400 || reply.status == 403 || reply.status == 422 || (reply.status == 401 && how.may_be_denied);
}
}  // namespace

result<http_client_url> hub_url(const hub_settings& config, const std::string& target) {
  auto base = config.api_url;
  while (base.ends_with('/')) base.pop_back();
  return parse_http_url(base + target);
}

void add_hub_headers(http_client_request& request, const hub_settings& config, hub_protocol protocol) {
  const bool sdk = protocol == hub_protocol::sdk, own_key = !request.headers.empty();
  auto headers = sdk ? hub_sdk::headers(config.service_api_key)
                     : hub_headers(config.service_api_key, config.service_name, request.method == "POST" && !own_key);
  for (auto& [name, value] : headers)
    request.headers.push_back({std::move(name), std::move(value)});
  request.answer_bytes_max = sdk ? sdk_answer_bytes_max : answer_bytes_max;
}

std::int64_t hold_ms_of(const http_client_reply& reply, const clock& time) {
  const auto seconds = parse_retry_after(find_header(reply.headers, "Retry-After"), time.unix_ms() / 1000);
  return std::int64_t{1000} * std::min(seconds.value_or(0), hold_seconds_max);
}

failure rejection(std::string_view what, int status) {
  return {ec::forbidden, "HiveHub rejects " + std::string(what) + " (status " + std::to_string(status) + ")"};
}

hub_line::hub_line(std::string_view operation, http_client& http, const hub_settings& config, const clock& time, metric_registry& metrics)
    : operation_(operation),
      config_(config),
      time_(time),
      http_(http),
      calls_(metrics.family(metric_kind::counter, "waggle_hub_client_requests_total", "Calls to HiveHub by outcome",
                            {"operation", "outcome"})),
      seconds_(metrics.family(metric_kind::histogram, "vectorizer_hub_api_latency_seconds", "Latency of calls to HiveHub, per attempt",
                              {"endpoint"}, {.001, .005, .01, .05, .1, .25, .5, 1, 2.5, 5})
                   .histogram({operation})),
      breaker_({config.breaker_failures, std::int64_t{1000} * config.breaker_open_seconds,
                std::int64_t{1000} * config.breaker_open_seconds_max}) {
  metrics.family(metric_kind::gauge, "waggle_hub_breaker_state", "Circuit breakers: 0 closed, 1 half open, 2 open", {"operation"})
      .sampled({operation}, [this] {
        const std::lock_guard lock(mutex_);
        return static_cast<double>(breaker_.state(now_ms()));
      });
}

bool hub_line::open() {
  const std::lock_guard lock(mutex_);
  return breaker_.state(now_ms()) != breaker_state::closed || now_ms() < held_until_ms_;
}

bool hub_line::may_warn() {
  const std::lock_guard lock(mutex_);
  if (now_ms() - warned_ms_ < quiet_ms) return false;
  warned_ms_ = now_ms();
  return true;
}

void hub_line::warn_of_stale_answers() {
  if (may_warn())
    log_event(log_level::warn, "hub", "HiveHub does not answer; what is known serves on", {{"operation", operation_}});
}

void hub_line::log_missing_route(const http_client_request& request) {
  {
    const std::lock_guard lock(mutex_);
    if (now_ms() - missing_route_logged_ms_ < quiet_ms) return;
    missing_route_logged_ms_ = now_ms();
  }
  log_event(log_level::error, "hub", "HiveHub or a proxy in front of it has no such route (404); check hub.protocol, hub.api_url and hub.paths",
            {{"operation", operation_}, {"method", request.method}, {"path", request.url.target}});
}

void hub_line::hold_back(const http_client_reply& reply) {
  const std::lock_guard lock(mutex_);
  held_until_ms_ = std::max(held_until_ms_, now_ms() + hold_ms_of(reply, time_));
}

std::int64_t hub_line::held_back_ms() {
  const std::lock_guard lock(mutex_);
  return std::max<std::int64_t>(0, held_until_ms_ - now_ms());
}

std::optional<item_breakers::permit> hub_line::may_call(std::string_view item) {
  const std::lock_guard lock(mutex_);
  return breaker_.admit(item, now_ms());
}

void hub_line::called(const item_breakers::permit& permit, bool hub_well) {
  const std::lock_guard lock(mutex_);
  breaker_.finish(permit, hub_well, now_ms());
}

boost::asio::awaitable<result<void>> hub_line::call(http_client_request request, reader read, hub_call how) {
  if (how.item.empty()) how.item = request.url.target;
  request.repeatable = how.repeatable;
  add_hub_headers(request, config_, how.protocol);
  if (!how.trace.empty()) request.headers.push_back({"traceparent", how.trace});
  const auto until_ms = now_ms() + config_.inline_deadline_ms;
  attempt made;
  for (int n = 0; n <= config_.retries; ++n) {
    if (const auto held_ms = held_back_ms(); n > 0 || held_ms > 0) {
      if (held_ms > 0 && now_ms() + held_ms >= until_ms) co_return unavailable(how.item, "HiveHub asked to wait (Retry-After)");
      const auto pause_ms = std::max(held_ms, n > 0 ? backoff_ms(n) : 0);
      if (now_ms() + pause_ms >= until_ms) break;
      co_await sleep_for(std::chrono::milliseconds(pause_ms));
    }
    const auto permit = may_call(how.item);
    if (!permit) co_return unavailable(how.item, "the circuit breaker is open");
    request.timeout_ms = config_.timeout_ms;
    if (how.inline_only) request.timeout_ms = static_cast<int>(std::clamp<std::int64_t>(until_ms - now_ms(), 1, config_.timeout_ms));
    try {
      made = co_await try_once(request, read, how);
    } catch (const std::exception& e) {
      made = {failure::internal(e.what())};
    }
    called(*permit, made.hub_well);
    if (made.outcome || !made.worth_repeating || !how.repeatable) break;
  }
  if (!made.outcome) co_return unavailable(how.item, made.outcome.error().log_text);
  co_return result<void>();
}

boost::asio::awaitable<hub_line::attempt> hub_line::try_once(const http_client_request& request, const reader& read,
                                                             const hub_call& how) {
  auto copy = request;
  ++attempts_;
  const auto began_us = time_.steady_us();
  const auto reply = co_await http_.call(std::move(copy));
  seconds_.observe(static_cast<double>(time_.steady_us() - began_us) / 1e6);
  if (reply) co_return judge(request, *reply, read, how);
  calls_.counter({std::string(operation_), "no answer"}).add();
  attempt made;
  made.worth_repeating = true;
  made.outcome = reply.error();
  co_return made;
}

hub_line::attempt hub_line::judge(const http_client_request& request, const http_client_reply& reply, const reader& read,
                                  const hub_call& how) {
  calls_.counter({std::string(operation_), std::to_string(reply.status)}).add();
  attempt made;
  const bool no_route = reply.status == 404 && !is_hub_not_found(reply.body);
  route_missing_ = no_route;
  const bool rejected = is_rejection(reply, how);
  if (rejected && reply.status == 403 && may_warn())
    log_event(log_level::warn, "hub", "HiveHub denies the service key this call (403)", {{"path", request.url.target}});
  if (rejected || (reply.status == 404 && !no_route) || reply.status == 409 || (reply.status >= 200 && reply.status < 300)) {
    if (!rejected) key_taken_us_ = time_.steady_us();
    made.outcome = read(reply);
    made.worth_repeating = true;
    made.hub_well = made.outcome.has_value();
    return made;
  }
  if (no_route) log_missing_route(request);
  if (reply.status == 429 || reply.status >= 500) hold_back(reply);
  // 401 is about our service key, never about the user's.
  if (reply.status == 401) key_rejected_us_ = time_.steady_us();
  if (reply.status == 401 && may_warn())
    log_event(log_level::error, "hub", "HiveHub refuses the service key (hub.service_api_key)");
  failure f(ec::io_error);
  f.log_text = "HiveHub answered status " + std::to_string(reply.status);
  made.outcome = f;
  made.worth_repeating = reply.status >= 500 || reply.status == 429;
  made.hub_well = reply.status < 500 && reply.status != 401 && !no_route;
  return made;
}

failure hub_line::unavailable(std::string_view item, std::string log_text) {
  if (may_warn())
    log_event(log_level::warn, "hub", "HiveHub does not answer", {{"operation", operation_}, {"why", log_text}});
  std::string_view fault;
  if (key_rejected_us_ > key_taken_us_) fault = hub_key_rejected;
  if (route_missing_) fault = hub_routes_missing;
  auto f = unavailable_for(fault);
  f.log_text = std::move(log_text);
  const std::lock_guard lock(mutex_);
  const auto wait_ms = std::max(breaker_.retry_ms(item, now_ms()), held_until_ms_ - now_ms());
  f.retry_after_seconds = static_cast<int>(std::max<std::int64_t>(1, (wait_ms + 999) / 1000));
  return f;
}

}  // namespace waggle
