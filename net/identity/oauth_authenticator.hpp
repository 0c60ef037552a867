#pragma once
// Accepts the OAuth issuer's access tokens at /mcp, and leaves every other credential to the node's authenticator
// (ADR 0134). Any thread.
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "auth/ip_address.hpp"
#include "auth/principal.hpp"
#include "base/clock.hpp"
#include "base/error.hpp"
#include "base/ids.hpp"
#include "config/protocol_settings.hpp"
#include "net/http/types.hpp"
#include "net/identity/authenticator.hpp"
#include "net/identity/issuer_keys.hpp"

namespace waggle {

class oauth_authenticator final : public authenticator {
 public:
  /// False for a tenant that does not exist, or that HiveHub has suspended.
  using tenant_check = std::function<boost::asio::awaitable<bool>(tenant_id, std::string_view trace)>;

  /// `is_active` is empty on a single-tenant node.
  oauth_authenticator(std::unique_ptr<authenticator> others, issuer_keys& keys, oauth_settings config,
                      tenant_check is_active, const clock& time);

  boost::asio::awaitable<result<principal_ptr>> identify(http_request& request) override;
  [[nodiscard]] door_counts counts() const override;

  boost::asio::awaitable<result<principal_ptr>> check_key(const http_request& request, const principal& asker,
                                                          std::string_view key) override {
    return others_->check_key(request, asker, key);
  }
  [[nodiscard]] bool admits_address(const principal& who, const ip_address& client) const override {
    return others_->admits_address(who, client);
  }
  boost::asio::awaitable<result<bool>> tenant_exists(tenant_id tenant, std::string_view trace) override {
    return others_->tenant_exists(tenant, trace);
  }
  bool suspended(const tenant_id& tenant) override { return others_->suspended(tenant); }
  [[nodiscard]] bool is_blocked(const http_request& request) const override { return others_->is_blocked(request); }
  [[nodiscard]] bool mandatory() const override { return true; }
  [[nodiscard]] bool public_routes_open() const override { return others_->public_routes_open(); }

 private:
  boost::asio::awaitable<result<principal_ptr>> owner_of_token(http_request& request, std::string_view token,
                                                               std::string key_id);
  boost::asio::awaitable<result<std::string>> verified_payload(const http_request& request, std::string_view token,
                                                               std::string key_id);
  result<void> check_grant(const http_request& request, const principal& who);

  const std::unique_ptr<authenticator> others_;
  issuer_keys& keys_;
  const oauth_settings config_;
  const tenant_check is_active_;
  const clock& time_;
  std::atomic<std::uint64_t> spoofed_user_ids_{0};
};

}  // namespace waggle
