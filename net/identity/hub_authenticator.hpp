#pragma once
// Cluster mode: keys that HiveHub vouches for, and requests of HiveHub's own services (contract auth.md §2, §3, §7, §9). Any
// thread.
#include <array>
#include <atomic>

#include "auth/auth_failures.hpp"
#include "auth/open_attempts.hpp"
#include "auth/request_signature.hpp"
#include "net/hub/hub_client.hpp"
#include "net/identity/authenticator.hpp"

namespace waggle {

class hub_authenticator final : public authenticator {
 public:
  /// VALIDATION_ERROR that names the key of the configuration which can't be used. Where requests may be signed it waits for the next second.
  static result<std::unique_ptr<hub_authenticator>> make(hub_client& hub, const settings& config, const clock& time,
                                                         metric_registry& metrics);
  boost::asio::awaitable<result<principal_ptr>> identify(http_request& request) override;
  boost::asio::awaitable<result<principal_ptr>> check_key(const http_request& request, const principal& asker,
                                                          std::string_view key) override;
  boost::asio::awaitable<result<bool>> tenant_exists(tenant_id tenant, std::string_view trace) override {
    return hub_.user_exists(tenant, trace);
  }
  bool suspended(const tenant_id& tenant) override { return hub_.known_inactive(tenant); }
  bool is_blocked(const http_request& request) const override {
    return !contains(inbound_.allowed_peers, request.peer) && failures_.blocked(failure_key(request.client), time_.steady_us());
  }
  door_counts counts() const override {
    return {failures_.blocks_total() + guesses_.blocks_total() + prefixes_.blocks_total(), spoofed_user_ids_};
  }
  bool mandatory() const override { return true; }

 private:
  enum class service_proof : std::uint8_t {
    secret,
    literal,
    signature,  ///< to be checked
    none,
  };

  hub_authenticator(hub_client& hub, const settings& config, const clock& time, metric_registry& metrics);
  /// Most requests: a key that HiveHub has vouched for of late, and nothing else to look at. Null: look closer.
  principal_ptr known_owner(const http_request& request);
  /// No turn for a key that HiveHub has vouched for. HUB_UNAVAILABLE when none comes in time.
  boost::asio::awaitable<result<open_attempts::turn>> wait_for_turn(const std::string& from, std::string_view key);
  boost::asio::awaitable<result<principal_ptr>> look(http_request& request, bool blocked);
  boost::asio::awaitable<result<principal_ptr>> owner_of_key(http_request& request, bool blocked);
  boost::asio::awaitable<result<principal_ptr>> service(const http_request& request);
  service_proof proof_of(const http_request& request, std::string_view shown) const;
  /// A new request that names a user and no service, from a peer or with a signature that could prove a service.
  bool has_only_user_header(const http_request& request) const;
  boost::asio::awaitable<result<void>> check_signature_of(http_request& request, sender from);

  hub_client& hub_;
  const inbound_settings inbound_;
  const bool accept_test_keys_;
  const bool query_key_;
  const clock& time_;
  std::atomic<std::uint64_t> spoofed_user_ids_{0};
  const std::array<counter_cell*, 3> service_requests_;  ///< by what proved them: secret, literal, signature
  signing_policy signing_;
  nonce_store nonces_;
  auth_failures failures_;
  auth_failures guesses_;  ///< at `check_key`: the good key that such a request comes with makes up for none of them
  auth_failures prefixes_;  ///< wrong keys that begin alike, from wherever
  open_attempts attempts_;
  const std::int64_t turn_wait_us_;
};

}  // namespace waggle
