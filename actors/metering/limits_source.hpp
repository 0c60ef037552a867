#pragma once
// Resolves a tenant's limits: the configured ones, replaced by an operator's override, or by HiveHub's if these are
// lower. During an outage HiveHub's last answer holds, also one stored by an earlier process, so an outage never
// makes a tenant unlimited. Wakes no tenant. Any thread.
#include <mutex>

#include "actors/client/tenant_roll.hpp"
#include "actors/metering/tenant_limits.hpp"
#include "actors/protocol/hub_api.hpp"
#include "config/entitlement_settings.hpp"

namespace waggle {

class account_board;
struct settings;

/// Each limit that HiveHub said, on top of the configured ones.
tenant_limits with_quota(tenant_limits configured, const hub_quota& said);
/// What HiveHub's word is still good for at `now_ms`: all of it until its lease ends, or without one for so long; then
/// by rule.
tenant_limits in_force(tenant_limits said, const tenant_limits& configured, const entitlement_settings& rule,
                       std::int64_t now_ms);

class limits_source {
 public:
  limits_source(const settings& config, const override_source& overrides, account_board& accounts, tenant_roll& roll,
                const clock& time);
  /// Before the first look-up.
  void connect(hub_api& hub) { hub_ = &hub; }
  void configure(const settings& config);

  /// Without waiting; none when HiveHub has to be asked. The result holds until its `valid_until_ms`, or until
  /// `version()` differs from what it was before the call.
  std::optional<tenant_limits> known(const tenant_id& tenant);
  std::uint64_t version() const { return reloads_ + overrides_.version() + (hub_ ? hub_->quota_version() : 0); }
  /// Always gives an answer. `trace`: the traceparent of the request that asks.
  boost::asio::awaitable<tenant_limits> find(const tenant_id& tenant, std::string_view trace = {});

 private:
  tenant_limits defaults() const;
  tenant_limits said(const hub_quota& quota) const;
  boost::asio::awaitable<tenant_limits> last_known(tenant_id tenant);
  tenant_limits lowered(const tenant_id& tenant, tenant_limits limits) const;

  hub_api* hub_ = nullptr;
  const override_source& overrides_;
  account_board& accounts_;
  tenant_roll& roll_;
  const clock& time_;
  const entitlement_settings rule_;
  mutable std::mutex lock_;
  tenant_limits defaults_;
  std::atomic<std::uint64_t> reloads_{0};
};

}  // namespace waggle
