#pragma once
// Resolves a tenant's limits: the defaults, replaced by its plan's, by an operator's override, and by HiveHub's if
// these are lower (ADR 0131). During an outage HiveHub's last answer holds, also one stored by an earlier process, so
// an outage never makes a tenant unlimited. Wakes no tenant. Any thread.
#include <mutex>

#include "actors/client/tenant_roll.hpp"
#include "actors/metering/limit_layers.hpp"
#include "actors/protocol/hub_api.hpp"
#include "config/entitlement_settings.hpp"

namespace waggle {

class account_board;
class plan_registry;
struct settings;

/// What HiveHub's word is still good for at `now_ms`: all of it until its lease ends, or without one for so long; then
/// by rule.
tenant_limits in_force(tenant_limits said, const tenant_limits& configured, const entitlement_settings& rule,
                       std::int64_t now_ms);

class limits_source {
 public:
  limits_source(const settings& config, const override_source& overrides, plan_registry& hub_plans,
                account_board& accounts, tenant_roll& roll, const clock& time);
  /// Before the first look-up.
  void connect(hub_api& hub) { hub_ = &hub; }
  void configure(const settings& config);

  /// Without waiting; none when HiveHub has to be asked. The result holds until its `valid_until_ms`, or until
  /// `version()` differs from what it was before the call.
  std::optional<tenant_limits> known(const tenant_id& tenant);
  std::uint64_t version() const;
  /// Always gives an answer. `trace`: the traceparent of the request that asks.
  boost::asio::awaitable<tenant_limits> find(const tenant_id& tenant, std::string_view trace = {});

 private:
  tenant_limits resolve(const tenant_id& tenant, const hub_quota& quota, limits_origin origin) const;
  boost::asio::awaitable<hub_quota> last_known(tenant_id tenant);

  hub_api* hub_ = nullptr;
  const override_source& overrides_;
  plan_registry& hub_plans_;
  account_board& accounts_;
  tenant_roll& roll_;
  const clock& time_;
  const entitlement_settings rule_;
  mutable std::mutex lock_;
  tenant_limits defaults_;
  plan_table plans_;
  std::atomic<std::uint64_t> reloads_{0};
};

}  // namespace waggle
