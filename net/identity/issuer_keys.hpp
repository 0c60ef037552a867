#pragma once
// The signing keys of the OAuth issuer: found through its metadata, refreshed in the background, and kept while it
// cannot be reached. One per node; any thread.
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "actors/runtime/async_event.hpp"
#include "actors/runtime/task_group.hpp"
#include "base/error.hpp"
#include "config/protocol_settings.hpp"
#include "metrics/metrics.hpp"
#include "net/http/client.hpp"

namespace waggle {

class issuer_keys {
 public:
  issuer_keys(runtime& rt, const oauth_settings& config, metric_registry& metrics);
  void start();
  void stop() { tasks_.cancel(); }

  /// The JSON Web Keys with this id. An empty id means the issuer's only key.
  std::vector<std::string> find(std::string_view key_id) const;
  /// Waits until the key is known, or a fetch that began after this call has ended. Fetches keep a minimum distance.
  /// NOT_READY if it fails or takes longer than `timeout`, and at once during an outage.
  boost::asio::awaitable<result<void>> wait_for(std::string_view key_id, wait_time timeout);
  /// Empty unless the last fetch has failed, or has found no usable key.
  std::string fault() const;

 private:
  struct signing_key {
    std::string id, jwk;
  };

  task_group::task run();
  boost::asio::awaitable<result<std::string>> get(std::string url);
  boost::asio::awaitable<result<std::string>> discover_jwks_uri();
  boost::asio::awaitable<result<std::vector<signing_key>>> fetch();
  void store(result<std::vector<signing_key>> fetched);

  const std::string issuer_;
  const wait_time refresh_interval_;
  counter_cell& failures_;
  http_client http_;
  const task_group tasks_;

  mutable std::mutex mutex_;  ///< of the next two
  std::vector<signing_key> keys_;
  std::string fault_;

  std::atomic<std::uint64_t> begun_{0}, ended_{0};  ///< counts of fetches
  std::atomic<bool> wanted_{false}, failing_{false};
  async_event asked_, fetched_;
};

}  // namespace waggle
