// The node and its tenants, as operators see them, and a tenant itself (contract rest.md §8, tenancy.md §8). Nothing here makes
// or wakes a tenant.
#include <algorithm>

#include "actors/client/tenant_grants.hpp"
#include "actors/client/tenant_roll.hpp"
#include "actors/metering/limits_source.hpp"
#include "actors/metering/quota_ledgers.hpp"
#include "actors/metering/usage_writer.hpp"
#include "actors/tenancy/tenant_keeper.hpp"
#include "base/limits.hpp"
#include "net/admin/handlers.hpp"
#include "net/admin/usage_shapes.hpp"
#include "net/identity/authenticator.hpp"
#include "net/rest/node_lines.hpp"

namespace waggle::rest {
namespace {

std::int64_t now_ms() { return system_clock().unix_ms(); }

/// A tenant may ask about itself; another's is not there. An operator who acts for nobody may ask about all.
result<tenant_id> tenant_asked_for(tenant_admin_context& c, const std::optional<std::string_view>& text) {
  const auto& own = c.who->tenant;
  if (!text) return own ? result<tenant_id>(*own) : failure(ec::tenant_required);
  auto asked = read_tenant_id(*text);
  if (asked && own && *asked != *own) return failure(ec::tenant_not_found);
  return asked;
}

/// With what was read a moment ago. A tenant that never wrote has nothing, and is not there for others.
boost::asio::awaitable<result<tenant_record>> account_of(tenant_admin_context& c, tenant_id tenant) {
  co_await c.writer.flush(tenant);
  auto account = co_await c.roll.account(tenant);
  if (!account) co_return account.error();
  if (!*account && c.who->tenant != tenant) co_return failure(ec::tenant_not_found);
  co_return account->value_or(tenant_record{});
}

/// Empty for a tenant that is being erased.
boost::asio::awaitable<result<std::vector<std::string>>> collection_names(tenant_admin_context& c, tenant_id tenant) {
  const auto owner = co_await c.grants.grant(tenant);
  if (!owner && owner.error().code == ec::tenant_not_found) co_return std::vector<std::string>();
  if (!owner) co_return owner.error();
  co_return co_await c.roll.collections(*owner);
}

void write_rate(json_writer& w, std::string_view name, const rate_use::window& use, std::uint64_t limit) {
  w.key(name).begin_object().member("used", use.used);
  write_quota_limit(w, "limit", limit > 0 ? std::optional(limit) : std::nullopt);
  w.member("reset_in_seconds", use.reset_seconds).end_object();
}

}  // namespace

answer cluster_health(tenant_admin_context& c) {
  const auto totals = co_await c.roll.totals();
  const bool ready = c.node.ready.load(std::memory_order_relaxed);
  const bool degraded = !totals || !c.node.store_fault().empty();
  const auto hub_fault = c.node.hub_fault(), usage_fault = c.node.usage_fault();
  const auto oauth_fault = c.node.oauth_fault();
  const bool healthy_node = !degraded && hub_fault.empty() && usage_fault.empty() && oauth_fault.empty();
  std::string out;
  json_writer w(out);
  w.begin_object().member("status", !ready ? "unhealthy" : healthy_node ? "healthy" : "degraded");
  w.member("cluster_mode", c.config.cluster.enabled).member("hivehub_connection", c.node.hub_connection());
  if (c.config.hub.enabled) w.member("hivehub_protocol", c.node.hub_protocol_name());
  if (!hub_fault.empty()) w.member("hivehub_error", hub_fault);
  if (!usage_fault.empty()) w.member("usage_error", usage_fault);
  if (!oauth_fault.empty()) w.member("oauth_error", oauth_fault);
  w.member("tenant_count", totals ? totals->tenants : 0);
  w.member("total_storage_gb", totals ? static_cast<double>(totals->bytes) / 1e9 : 0.0);
  w.member("uptime_seconds", c.node.uptime_seconds()).member("version", c.node.version);
  const auto nodes = lines_of(c.node);
  const auto healthy = std::count_if(nodes.begin(), nodes.end(), [](const auto& n) { return n.alive; });
  w.member("nodes_total", nodes.size()).member("nodes_healthy", healthy - (ready && !degraded ? 0 : 1)).end_object();
  co_return json_response(std::move(out), ready ? 200 : 503);
}

answer own_cluster_stats(tenant_admin_context& c) {
  if (!c.config.cluster.enabled) co_return failure(ec::cluster_mode_disabled);
  const auto tenant = c.scope.who().tenant();
  const auto account = co_await c.db.account(c.scope);
  if (!account) co_return account.error();
  const auto limits = co_await c.limits.find(tenant);
  const auto use = co_await c.ledgers.use_of(tenant);
  if (!use) co_return use.error();
  const auto rate = [](std::uint64_t limit) { return limit > 0 ? std::optional(limit) : std::nullopt; };
  std::string out;
  json_writer w(out);
  w.begin_object().member("tenant_id", to_string(tenant)).member("storage_bytes_used", account->now.bytes);
  write_quota_limit(w, "storage_bytes_limit", limits.quota.bytes);
  write_quota_limit(w.member("requests_this_minute", use->minute.used), "requests_per_minute_limit", rate(limits.rates.per_minute));
  write_quota_limit(w.member("requests_this_hour", use->hour.used), "requests_per_hour_limit", rate(limits.rates.per_hour));
  w.end_object();
  co_return json_response(std::move(out));
}

answer cluster_usage(tenant_admin_context& c) {
  const auto tenant = tenant_asked_for(c, c.http().parameter("tenant_id"));
  if (!tenant) co_return tenant.error();
  const auto account = co_await account_of(c, *tenant);
  if (!account) co_return account.error();
  const auto limits = co_await c.limits.find(*tenant);
  const auto rates = c.config.cluster.enabled ? limits.rates : rate_limits{};
  const auto windows = co_await c.ledgers.use_of(*tenant);
  if (!windows) co_return windows.error();
  const auto& use = *windows;
  const auto& now = account->now;
  std::string out;
  json_writer w(out);
  w.begin_object().member("tenant_id", to_string(*tenant));
  w.key("storage").begin_object().member("used_bytes", now.bytes);
  write_quota_limit(w, "quota_bytes", limits.quota.bytes);
  w.member("usage_percent", usage_percent(now.bytes, limits.quota.bytes)).end_object().key("rate_limits").begin_object();
  write_rate(w, "requests_per_minute", use.minute, rates.per_minute);
  write_rate(w, "requests_per_hour", use.hour, rates.per_hour);
  write_rate(w, "requests_per_day", use.day, rates.per_day);
  w.end_object().member("collections", now.collections).member("vectors", now.points);
  write_period(w, now_ms());
  if (c.who->may.operator_scope) {
    write_moment(w, "last_request_at", use.last_ms);
    write_moment(w, "created_at", c.standings.find(*tenant).standing.created_ms);
    w.key("api_keys_count").null();  // HiveHub's to know
  }
  w.end_object();
  co_return json_response(std::move(out));
}

answer tenant_stats(tenant_admin_context& c) {
  if (!c.config.cluster.enabled) co_return failure(ec::cluster_mode_disabled);
  const auto tenant = tenant_asked_for(c, c.scope.path_value(0));
  if (!tenant) co_return tenant.error();
  const auto account = co_await account_of(c, *tenant);
  if (!account) co_return account.error();
  // Of a quarantined tenant nobody can read the names; what it holds by its account is still shown.
  auto names = co_await collection_names(c, *tenant);
  if (names) std::erase_if(*names, [&c](const std::string& name) { return !c.scope.may_use(name); });
  const bool unreadable = !names && names.error().code == ec::tenant_unavailable;
  if (!names && !unreadable) co_return names.error();
  const auto limits = co_await c.limits.find(*tenant);
  const auto state = co_await state_of_tenant(c, *tenant);
  const auto backups = co_await count_backups(c, *tenant);
  if (!backups) co_return backups.error();
  std::string out;
  json_writer w(out);
  w.begin_object().member("tenant_id", to_string(*tenant));
  const auto status = c.standings.find(*tenant).standing;
  write_text_or_null(w, "name", status.name);
  write_moment(w, "created_at", status.created_ms);
  w.member("collection_count", account->now.collections).key("collections");
  if (unreadable)
    w.null();
  else
    w.value(*names);
  w.member("total_vectors", account->now.points).member("storage_bytes", account->now.bytes);
  w.member("backups", *backups).member("state", state);
  const auto place = place_of(c.node, *tenant);
  w.member("leader", place.leader).key("replicas").value(place.replicas).key("quota");
  write_quota(w, *tenant, limits, *account, now_ms(), c.standings.limits_of(*tenant, now_ms()));
  const auto use = co_await c.ledgers.use_of(*tenant);
  if (!use) co_return use.error();
  write_moment(w, "last_request_at", use->last_ms);
  w.end_object();
  co_return json_response(std::move(out));
}

}  // namespace waggle::rest
