#include "net/hub/hub_detector.hpp"

#include <algorithm>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "actors/runtime/async_event.hpp"
#include "actors/runtime/jobs.hpp"
#include "actors/runtime/task_group.hpp"
#include "base/clock.hpp"
#include "base/error.hpp"
#include "base/log.hpp"
#include "config/hub_protocol.hpp"
#include "config/settings.hpp"
#include "net/http/client.hpp"
#include "net/hub/hub_faults.hpp"
#include "net/hub/hub_line.hpp"
#include "net/hub/hub_probe.hpp"
#include "net/hub/hub_wire.hpp"

namespace waggle {
namespace {
constexpr backoff probe_pauses{std::chrono::milliseconds(250), std::chrono::seconds(5)};
}  // namespace

hub_detector::hub_detector(runtime& rt, hub_settings config, const clock& time, std::function<void(hub_protocol)> adopt)
    : rt_(rt),
      config_(std::move(config)),
      time_(time),
      adopt_(std::move(adopt)),
      http_(0, config_.pool_idle_seconds),
      tasks_(rt, "hub_detector") {}

result<void> hub_detector::start(hub_protocol remembered) {
  const bool configured = config_.protocol != hub_protocol::unknown;
  const auto given = configured ? config_.protocol : remembered;
  if (given != hub_protocol::unknown) adopt_(given);
  protocol_ = given;
  if (configured) return {};

  auto made = hub_probe::make(config_, given);
  if (!made) return made.error();
  unsent_ = std::move(*made);
  const auto first = first_probe_.get_future();
  tasks_.supervise([this] { return run(); });
  if (given == hub_protocol::unknown) first.wait_for(std::chrono::milliseconds(config_.inline_deadline_ms));
  return {};
}

std::string_view hub_detector::fault() const {
  const auto* found = fault_.load();
  return found == nullptr ? std::string_view() : *found;
}

boost::asio::awaitable<result<hub_protocol>> hub_detector::known() {
  if (protocol() != hub_protocol::unknown) co_return protocol();
  const auto ended = probes_.load();
  const auto began_ms = began_ms_.load();
  const auto left_ms = config_.inline_deadline_ms - (began_ms == 0 ? 0 : now_ms() - began_ms);
  // As with an open circuit breaker, callers of a HiveHub that keeps failing neither wait nor add to its load.
  if (left_ms > 0 && waits_in_vain_ < config_.breaker_failures && now_ms() >= held_until_ms_) {
    wanted_ = true;
    demand_.notify();
    const std::function<bool()> over = [this, ended] {
      return probes_ != ended || protocol() != hub_protocol::unknown;
    };
    co_await probed_.wait(over, std::chrono::milliseconds(left_ms));
  }
  if (protocol() != hub_protocol::unknown) co_return protocol();
  auto why = unavailable_for(fault());
  why.log_text = "HiveHub's protocol is not known yet";
  why.retry_after_seconds = static_cast<int>(1 + std::max<std::int64_t>(0, held_until_ms_ - now_ms()) / 1000);
  co_return why;
}

task_group::task hub_detector::run() {
  const std::function<bool()> wanted = [this] { return wanted_.load(); };
  for (auto pause = probe_pauses.first;; pause = std::min(2 * pause, probe_pauses.longest)) {
    began_ms_ = now_ms();
    const auto verdict = co_await probe();
    const bool settled = co_await settle(verdict);
    began_ms_ = 0;
    if (wanted_.exchange(false)) ++waits_in_vain_;
    if (++probes_ == 1) first_probe_.set_value();
    probed_.notify();
    if (settled) co_return;
    const wait_time held = std::chrono::milliseconds(held_until_ms_ - now_ms());
    const bool running = co_await tasks_.wait(demand_, wanted, std::max(pause, held));
    if (!running) co_return;
  }
}

boost::asio::awaitable<probe_verdict> hub_detector::probe() {
  auto steps = unsent_.value();
  while (const auto* asked = steps.next()) {
    auto sending = send(*asked);
    const auto reply = co_await std::move(sending);
    steps.take(reply.status, reply.body);
    if (steps.verdict().is == probe_verdict::kind::unavailable) held_until_ms_ = now_ms() + hold_ms_of(reply, time_);
  }
  co_return steps.verdict();
}

boost::asio::awaitable<http_client_reply> hub_detector::send(probe_request asked) {
  auto url = hub_url(config_, asked.target);
  result<http_client_reply> reply = failure(ec::internal_error);
  if (url) {
    http_client_request request;
    request.method = asked.method;
    request.url = std::move(*url);
    request.body = std::move(asked.body);
    request.timeout_ms = config_.timeout_ms;
    add_hub_headers(request, config_, asked.protocol);
    try {
      reply = co_await http_.call(std::move(request));
    } catch (const std::exception& e) {
      reply = failure::internal(e.what());
    }
  } else {
    reply = url.error();
  }
  silence_ = reply ? "HiveHub answered status " + std::to_string(reply->status) : reply.error().log_text;
  co_return reply ? std::move(*reply) : http_client_reply();
}

boost::asio::awaitable<bool> hub_detector::settle(probe_verdict verdict) {
  using enum probe_verdict::kind;
  if (verdict.is == unavailable) {
    if (!std::exchange(outage_logged_, true))
      log_event(log_level::warn, "hub", "HiveHub does not answer", {{"operation", "probe"}, {"why", silence_}});
    co_return false;
  }
  outage_logged_ = false;
  if (verdict.is != speaks) {
    report(verdict.is == rejects_key ? &hub_key_rejected : &hub_speaks_neither, verdict.status);
    co_return false;
  }
  if (protocol() == hub_protocol::unknown) {
    auto adopting = run_blocking(rt_, [this, spoken = verdict.protocol] {
      adopt_(spoken);
      return true;
    });
    const auto adopted = co_await std::move(adopting);
    if (!adopted) co_return false;
    protocol_ = verdict.protocol;
  }
  // A route that is missing for a moment must not change who validates keys, or what a report means.
  if (verdict.protocol != protocol()) {
    report(verdict.protocol == hub_protocol::sdk ? &hub_now_speaks_sdk : &hub_now_speaks_paths, verdict.status);
    co_return false;
  }
  key_taken_us_ = time_.steady_us();
  fault_ = nullptr;
  co_return true;
}

void hub_detector::report(const std::string_view* fault, int status) {
  if (fault_.exchange(fault) != fault)
    log_event(log_level::error, "hub", *fault, {{"url", config_.api_url}, {"status", status}});
}

}  // namespace waggle
