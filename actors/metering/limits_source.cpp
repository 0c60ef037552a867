#include "actors/metering/limits_source.hpp"

#include <algorithm>

#include "actors/metering/plan_registry.hpp"
#include "actors/protocol/account_board.hpp"
#include "config/settings.hpp"
#include "storage/apply/graph_header.hpp"

namespace waggle {

tenant_limits in_force(tenant_limits said, const tenant_limits& configured, const entitlement_settings& rule,
                       std::int64_t now_ms) {
  auto& q = said.quota;
  if (q.said_ms == 0) return said;
  const auto until_ms = q.expires_ms > 0 ? q.expires_ms : q.said_ms + 1000 * rule.max_stale_seconds;
  said.valid_until_ms = until_ms;
  if (now_ms < until_ms || rule.when_expired == expired_entitlement::enforce_last) return said;
  if (rule.when_expired == expired_entitlement::defaults) return configured;
  q.no_growth = true;
  return said;
}

limits_source::limits_source(const settings& config, const override_source& overrides, plan_registry& hub_plans,
                             account_board& accounts, tenant_roll& roll, const clock& time)
    : overrides_(overrides), hub_plans_(hub_plans), accounts_(accounts), roll_(roll), time_(time), rule_(config.hub.entitlement) {
  configure(config);
}

void limits_source::configure(const settings& config) {
  std::set<std::string, std::less<>> names;
  for (const auto& [name, plan] : config.plans) names.insert(name);
  hub_plans_.configure(std::move(names));
  const auto& q = config.quotas;
  const std::lock_guard guard(lock_);
  defaults_ = {{q.collections, q.points, q.bytes, q.requests_per_month}, config.rate_limiting};
  defaults_.quota.graph = {q.nodes, q.relationships, q.graph_bytes};
  plans_ = config.plans;
  ++reloads_;
}

std::uint64_t limits_source::version() const {
  return reloads_ + overrides_.version() + hub_plans_.version() + (hub_ ? hub_->quota_version() : 0);
}

tenant_limits limits_source::resolve(const tenant_id& tenant, const hub_quota& quota, limits_origin origin) const {
  const auto now_ms = time_.unix_ms();
  const auto set = overrides_.limits_of(tenant, now_ms).value_or(limits_override{});
  auto plan = hub_plans_.find(tenant).plan;
  tenant_limits defaults, limits;
  {
    const std::lock_guard guard(lock_);
    const auto row = plans_.find(plan);
    defaults = defaults_;
    limits = row == plans_.end() ? defaults_ : with_plan(defaults_, row->second);
  }
  limits = with_quota(with_override(std::move(limits), set), quota);
  limits.plan = std::move(plan);
  if (quota.said_ms != 0) {
    limits.quota.said_ms = limits.updated_ms = quota.said_ms;
    limits.quota.expires_ms = quota.expires_ms;
    limits.origin = origin;
    limits = in_force(std::move(limits), with_override(std::move(defaults), set), rule_, now_ms);
    limits.valid_until_ms = std::min(limits.valid_until_ms, quota.refresh_ms);
  }
  return capped_by(std::move(limits), set);
}

std::optional<tenant_limits> limits_source::known(const tenant_id& tenant) {
  const auto quota = hub_ ? hub_->known_quota(tenant) : hub_quota{};
  if (!quota) return std::nullopt;
  return resolve(tenant, *quota, limits_origin::hub);
}

boost::asio::awaitable<tenant_limits> limits_source::find(const tenant_id& tenant, std::string_view trace) {
  result<hub_quota> quota = hub_quota{};
  if (hub_) quota = co_await hub_->quota(tenant, trace);
  if (quota) co_return resolve(tenant, *quota, limits_origin::hub);
  const auto last = co_await last_known(tenant);
  co_return resolve(tenant, last, limits_origin::lease);
}

/// What a write carried last is stored with the tenant. Rates are not: those of the configuration hold.
boost::asio::awaitable<hub_quota> limits_source::last_known(tenant_id tenant) {
  auto account = accounts_.find(tenant);
  if (!account) {
    auto read = co_await roll_.account(tenant);
    if (read) account = std::move(*read);
  }
  if (!account || account->limits.said_ms == 0) co_return hub_quota{};
  auto last = only_set_by_hub(as_hub_quota(account->limits), hub_plans_.find(tenant));
  if (account->graph_stamp < commit_stamp_bit) last.nodes = last.relationships = last.graph_bytes = {};  // no commit has carried them
  co_return last;
}

}  // namespace waggle
