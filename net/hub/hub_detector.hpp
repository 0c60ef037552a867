#pragma once
// Knows which protocol this node speaks to HiveHub (ADR 0129). Without `hub.protocol` it probes in the background until
// HiveHub has answered in one. A known protocol never changes. Owned by the node; any thread; destroy it after the
// runtime has stopped.
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <functional>
#include <future>
#include <optional>
#include <string>
#include <string_view>

#include "actors/runtime/async_event.hpp"
#include "actors/runtime/task_group.hpp"
#include "base/clock.hpp"
#include "base/error.hpp"
#include "config/hub_protocol.hpp"
#include "config/settings.hpp"
#include "net/http/client.hpp"
#include "net/hub/hub_probe.hpp"

namespace waggle {

class hub_detector {
 public:
  /// `adopt` is called once, before the protocol is used, on a thread that may block.
  hub_detector(runtime& rt, hub_settings config, const clock& time, std::function<void(hub_protocol)> adopt);

  /// `remembered`: what an earlier process adopted for this HiveHub. If neither that nor the configuration says, this
  /// blocks until the first probe has ended, for at most `hub.inline_deadline_ms`. Not on a worker.
  result<void> start(hub_protocol remembered);

  hub_protocol protocol() const { return protocol_; }
  /// The same. While it is unknown, this probes at once, and fails with HUB_UNAVAILABLE if that does not help.
  boost::asio::awaitable<result<hub_protocol>> known();
  /// What the probes found wrong with the configuration; "" if nothing.
  std::string_view fault() const;
  /// When HiveHub last took the service key of a probe (`clock::steady_us`); 0: never.
  std::int64_t key_taken_us() const { return key_taken_us_; }

 private:
  std::int64_t now_ms() const { return time_.steady_us() / 1000; }
  task_group::task run();
  boost::asio::awaitable<probe_verdict> probe();
  /// A reply of status 0 if none came.
  boost::asio::awaitable<http_client_reply> send(probe_request asked);
  /// False if the verdict leaves something to find out.
  boost::asio::awaitable<bool> settle(probe_verdict verdict);
  void report(const std::string_view* fault, int status);

  runtime& rt_;
  const hub_settings config_;
  const clock& time_;
  const std::function<void(hub_protocol)> adopt_;
  http_client http_;
  const task_group tasks_;
  std::optional<hub_probe> unsent_;  ///< copied for each probe
  std::promise<void> first_probe_;

  std::atomic<hub_protocol> protocol_{hub_protocol::unknown};
  std::atomic<const std::string_view*> fault_{nullptr};
  std::atomic<std::uint64_t> probes_{0};        ///< that have ended
  std::atomic<std::int64_t> began_ms_{0};       ///< of the probe that is running; 0: none is
  std::atomic<std::int64_t> held_until_ms_{0};  ///< by HiveHub's Retry-After
  std::atomic<bool> wanted_{false};             ///< a caller of `known` waits for a probe
  std::atomic<int> waits_in_vain_{0};
  std::atomic<std::int64_t> key_taken_us_{0};
  async_event demand_, probed_;
  std::string silence_;  ///< why the last request got no useful response; the task's own
  bool outage_logged_ = false;
};

}  // namespace waggle
