#pragma once
// Local keys, and tokens of local users (contract auth.md §1, §2, §9). Any thread.
#include <atomic>
#include <functional>

#include "actors/identity/local_identity.hpp"
#include "config/settings.hpp"
#include "net/identity/authenticator.hpp"
#include "net/identity/configured_key.hpp"
#include "net/identity/credentials.hpp"

namespace waggle {

class local_authenticator final : public authenticator {
 public:
  using tenant_lookup = std::function<boost::asio::awaitable<result<bool>>(tenant_id)>;

  local_authenticator(local_identity& identity, const settings& config, const clock& time, tenant_lookup exists,
                      std::function<bool()> awaits_keys)
      : identity_(identity),
        exists_(std::move(exists)),
        awaits_keys_(std::move(awaits_keys)),
        cluster_mode_(config.cluster.enabled),
        query_key_(config.auth.allow_query_api_key),
        qdrant_key_(config.qdrant.api_key, qdrant_key_owner()),
        time_(time),
        guesses_(config.auth.failures),
        prefixes_(limits_of_prefixes(config.auth.failures)) {}
  boost::asio::awaitable<result<principal_ptr>> identify(http_request& request) override;
  boost::asio::awaitable<result<principal_ptr>> check_key(const http_request& request, const principal& asker,
                                                          std::string_view key) override;
  boost::asio::awaitable<result<bool>> tenant_exists(tenant_id tenant, std::string_view) override { return exists_(tenant); }
  bool admits_address(const principal& who, const ip_address& client) const override;
  door_counts counts() const override;
  bool mandatory() const override { return true; }
  bool is_blocked(const http_request& request) const override { return identity_.failures().blocked(failure_key(request.client), time_.steady_us()); }
  bool public_routes_open() const override { return !cluster_mode_; }

  /// The request shows a local key or a token of a local user.
  bool is_shown_by(const http_request& request) const;

 private:
  result<principal_ptr> look(http_request& request, bool blocked);

  local_identity& identity_;
  const tenant_lookup exists_;
  const std::function<bool()> awaits_keys_;  ///< from a restore
  const bool cluster_mode_;
  const bool query_key_;
  const configured_key qdrant_key_;  ///< never set in cluster mode
  const clock& time_;
  std::atomic<std::uint64_t> spoofed_user_ids_{0};
  auth_failures guesses_;  ///< at `check_key`: the good key that such a request comes with makes up for none of them
  auth_failures prefixes_;  ///< wrong keys that begin alike, from wherever
};

/// Cluster mode with `auth.enabled`: HiveHub vouches for tenants, local accounts operate the node.
class local_beside_hub : public authenticator {
 public:
  local_beside_hub(std::unique_ptr<local_authenticator> local, std::unique_ptr<authenticator> hub)
      : local_(std::move(local)), hub_(std::move(hub)) {}
  boost::asio::awaitable<result<principal_ptr>> identify(http_request& request) override;
  boost::asio::awaitable<result<principal_ptr>> check_key(const http_request& request, const principal& asker,
                                                          std::string_view key) override;
  boost::asio::awaitable<result<bool>> tenant_exists(tenant_id tenant, std::string_view trace) override {
    return hub_->tenant_exists(tenant, trace);
  }
  bool is_blocked(const http_request& request) const override { return local_->is_blocked(request) || hub_->is_blocked(request); }
  bool suspended(const tenant_id& tenant) override { return hub_->suspended(tenant); }
  door_counts counts() const override;
  bool mandatory() const override { return true; }

 protected:
  const std::unique_ptr<local_authenticator> local_;
  const std::unique_ptr<authenticator> hub_;
};

}  // namespace waggle
