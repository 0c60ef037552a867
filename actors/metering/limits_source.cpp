#include "actors/metering/limits_source.hpp"

#include <algorithm>

#include "actors/protocol/account_board.hpp"
#include "config/settings.hpp"
#include "storage/apply/graph_header.hpp"

namespace waggle {
namespace {

/// Where HiveHub sets no limit, the operator's override takes the place of the configured one.
hub_quota filled_in(hub_quota quota, const std::optional<limits_override>& set) {
  if (!set) return quota;
  const auto fill = [](said_limit& limit, const std::optional<std::uint64_t>& most) {
    if (!limit.said && most) limit = {true, most};
  };
  fill(quota.collections, set->quota.collections);
  fill(quota.points, set->quota.points);
  fill(quota.bytes, set->quota.bytes);
  fill(quota.per_month, set->quota.requests_per_month);
  fill(quota.nodes, set->quota.graph.nodes);
  fill(quota.relationships, set->quota.graph.relationships);
  fill(quota.graph_bytes, set->quota.graph.bytes);
  if (set->rates.per_minute > 0) fill(quota.per_minute, set->rates.per_minute);
  if (set->rates.per_hour > 0) fill(quota.per_hour, set->rates.per_hour);
  if (set->rates.per_day > 0) fill(quota.per_day, set->rates.per_day);
  return quota;
}

}  // namespace

tenant_limits with_quota(tenant_limits limits, const hub_quota& q) {
  const auto take = [](const said_limit& said, std::optional<std::uint64_t>& into) {
    if (said.said) into = said.most;
  };
  // In rates 0 stands for none; a limit of nothing at all is one request, which is the least that windows can hold.
  const auto take_rate = [](const said_limit& said, std::uint64_t& into) {
    if (said.said) into = said.most ? std::max<std::uint64_t>(1, *said.most) : 0;
  };
  take(q.collections, limits.quota.collections);
  take(q.points, limits.quota.points);
  take(q.collection_points, limits.quota.collection_points);
  take(q.bytes, limits.quota.bytes);
  take(q.per_month, limits.quota.requests_per_month);
  take(q.nodes, limits.quota.graph.nodes);
  take(q.relationships, limits.quota.graph.relationships);
  take(q.graph_bytes, limits.quota.graph.bytes);
  take_rate(q.per_minute, limits.rates.per_minute);
  take_rate(q.per_hour, limits.rates.per_hour);
  take_rate(q.per_day, limits.rates.per_day);
  return limits;
}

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

limits_source::limits_source(const settings& config, const override_source& overrides, account_board& accounts,
                             tenant_roll& roll, const clock& time)
    : overrides_(overrides), accounts_(accounts), roll_(roll), time_(time), rule_(config.hub.entitlement) {
  configure(config);
}

void limits_source::configure(const settings& config) {
  const auto& q = config.quotas;
  const std::lock_guard guard(lock_);
  defaults_ = {{q.collections, q.points, q.bytes, q.requests_per_month}, config.rate_limiting};
  defaults_.quota.graph = {q.nodes, q.relationships, q.graph_bytes};
  ++reloads_;
}

tenant_limits limits_source::defaults() const {
  const std::lock_guard guard(lock_);
  return defaults_;
}

tenant_limits limits_source::lowered(const tenant_id& tenant, tenant_limits limits) const {
  const auto set = overrides_.limits_of(tenant, time_.unix_ms());
  if (!set) return limits;
  for (const auto limit : {&quota_limits::collections, &quota_limits::points, &quota_limits::bytes, &quota_limits::requests_per_month})
    if (const auto& to = set->quota.*limit) limits.quota.*limit = std::min((limits.quota.*limit).value_or(*to), *to);
  for (const auto limit : {&graph_limits::nodes, &graph_limits::relationships, &graph_limits::bytes})
    if (const auto& to = set->quota.graph.*limit) limits.quota.graph.*limit = std::min((limits.quota.graph.*limit).value_or(*to), *to);
  limits.rates = lower_of(limits.rates, set->rates);
  if (set->expires_ms > 0) limits.valid_until_ms = std::min(limits.valid_until_ms, set->expires_ms);
  return limits;
}

tenant_limits limits_source::said(const hub_quota& quota) const {
  const auto configured = defaults();
  auto limits = with_quota(configured, quota);
  limits.quota.said_ms = quota.said_ms;
  limits.quota.expires_ms = quota.expires_ms;
  limits.updated_ms = quota.said_ms;
  if (quota.said_ms == 0) return limits;
  limits.origin = limits_origin::hub;
  limits = in_force(limits, configured, rule_, time_.unix_ms());
  limits.valid_until_ms = std::min(limits.valid_until_ms, quota.refresh_ms);
  return limits;
}

std::optional<tenant_limits> limits_source::known(const tenant_id& tenant) {
  const auto quota = hub_ ? hub_->known_quota(tenant) : hub_quota{};
  if (!quota) return std::nullopt;
  return lowered(tenant, said(filled_in(*quota, overrides_.limits_of(tenant, time_.unix_ms()))));
}

boost::asio::awaitable<tenant_limits> limits_source::find(const tenant_id& tenant, std::string_view trace) {
  result<hub_quota> quota = hub_quota{};
  if (hub_) quota = co_await hub_->quota(tenant, trace);
  if (quota) co_return lowered(tenant, said(filled_in(*quota, overrides_.limits_of(tenant, time_.unix_ms()))));
  const auto last = co_await last_known(tenant);
  co_return lowered(tenant, last);
}

/// What a write carried last is stored with the tenant. Rates are not: those of the configuration hold.
boost::asio::awaitable<tenant_limits> limits_source::last_known(tenant_id tenant) {
  const auto configured = defaults();
  auto account = accounts_.find(tenant);
  if (!account) {
    auto read = co_await roll_.account(tenant);
    if (read) account = std::move(*read);
  }
  if (!account || account->limits.said_ms == 0) co_return configured;
  auto limits = configured;
  limits.quota = account->limits;
  if (account->graph_stamp < commit_stamp_bit) limits.quota.graph = configured.quota.graph;  // no commit has carried them
  limits.origin = limits_origin::lease;
  limits.updated_ms = account->limits.said_ms;
  co_return in_force(std::move(limits), configured, rule_, time_.unix_ms());
}

}  // namespace waggle
