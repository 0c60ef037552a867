#pragma once
// What the node's services need from HiveHub. net/hub implements it, with caching, retries and circuit breakers.
// Any thread; coroutines run on the caller's executor. `trace` is the traceparent of the request that asks.
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "actors/protocol/hub_quota.hpp"
#include "actors/protocol/hub_totals.hpp"
#include "base/error.hpp"
#include "base/ids.hpp"

namespace waggle {

class hub_memory;

class hub_api {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  virtual ~hub_api() = default;

  /// A user's limits. During an outage the last known ones, or HUB_UNAVAILABLE if there are none.
  virtual reply<hub_quota> quota(tenant_id user, std::string_view trace) = 0;
  /// The same from the cache; none if HiveHub has to be asked.
  virtual std::optional<hub_quota> known_quota(const tenant_id& user) = 0;
  /// Grows after every `forget_quota`.
  virtual std::uint64_t quota_version() const = 0;
  /// Whether the user may grow by `size`; none if HiveHub does not say. `operation`: create_collection or insert.
  virtual boost::asio::awaitable<std::optional<growth_opinion>> check_quota(tenant_id user, std::string_view operation,
                                                                            std::uint64_t size, std::string trace) = 0;
  /// Whether usage goes to `report_totals` instead of `report_usage`. HUB_UNAVAILABLE until the protocol is known.
  virtual reply<bool> takes_totals() = 0;
  /// Succeeds for a duplicate too. TENANT_NOT_FOUND: an unknown user. FORBIDDEN: HiveHub rejects it. After any other
  /// failure the report may or may not have arrived.
  virtual reply<void> report_usage(tenant_id user, std::string body, std::string idempotency_key) = 0;
  using dimension_map = std::map<std::string, std::uint32_t>;
  struct totals_source {
    std::function<reply<dimension_map>()> dimensions;  ///< by name; asked only if a collection has to be registered
    std::function<bool()> is_current;                  ///< false ends the report: newer totals may be on their way
    std::function<reply<void>(const record_claims&)> keep_claims;  ///< durable when it succeeds
    /// If set, it is told of each call that changes something at HiveHub. Status 0: there was no response.
    std::function<void(std::string_view method, const std::string& path, const std::string& body, int status)> sent;
  };
  /// Replaces `report_usage` under hub.protocol: sdk. Makes HiveHub's figures equal these, whatever they were.
  virtual reply<void> report_totals(const hub_totals& totals, const totals_source& source) = 0;
  virtual reply<void> ship_logs(std::string body) = 0;
  /// Before the first call about quotas or usage.
  virtual void remember_in(hub_memory& memory) = 0;

  /// Cache invalidation for HiveHub's events. A key is named by its id, or by the SHA-256 of its text in hex.
  virtual void forget_key(std::string_view key_id, std::string_view sha256_hex) = 0;
  virtual void forget_keys_of(const tenant_id& user) = 0;
  virtual void forget_quota(const tenant_id& user) = 0;
  /// A user stays inactive for at least `user_ttl_seconds`, whatever HiveHub answers about its keys meanwhile.
  virtual void learn_status(const tenant_id& user, bool active) = 0;
};

/// Keeps HiveHub's last known user statuses beyond the cache and the process. Nothing blocks.
class status_memory {
 public:
  virtual bool is_inactive(const tenant_id& user) const = 0;
  virtual void note(const tenant_id& user, bool active) = 0;

 protected:
  ~status_memory() = default;
};

}  // namespace waggle
