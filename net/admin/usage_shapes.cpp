#include "net/admin/usage_shapes.hpp"

#include <cmath>

#include "base/clock.hpp"
#include "net/admin/quota_override.hpp"
#include "storage/apply/tenant_record.hpp"

namespace waggle::rest {
namespace {

/// `limit, used, remaining`; an unlimited one is null in both.
void write_limit(json_writer& w, const std::optional<std::uint64_t>& limit, std::uint64_t used) {
  if (limit)
    w.member("limit", *limit).member("used", used).member("remaining", *limit > used ? *limit - used : 0);
  else
    w.key("limit").null().member("used", used).key("remaining").null();
}

bool has_room(const std::optional<std::uint64_t>& limit, std::uint64_t used) { return !limit || used < *limit; }

void write_rate(json_writer& w, std::string_view name, std::uint64_t limit) {
  write_quota_limit(w, name, limit > 0 ? std::optional(limit) : std::nullopt);
}

/// First moment of the UTC month.
std::string month_begins(std::uint32_t month) {
  const std::string text = std::to_string(month);
  return text.substr(0, 4) + "-" + text.substr(4) + "-01T00:00:00.000Z";
}

}  // namespace

double usage_percent(std::uint64_t used, const std::optional<std::uint64_t>& limit) {
  if (!limit) return 0;
  if (*limit == 0) return used > 0 ? 100 : 0;
  return std::round(10000.0 * static_cast<double>(used) / static_cast<double>(*limit)) / 100;
}

void write_quota_limit(json_writer& w, std::string_view name, const std::optional<std::uint64_t>& limit) {
  if (limit)
    w.member(name, *limit);
  else
    w.key(name).null();
}

void write_text_or_null(json_writer& w, std::string_view name, std::string_view text) {
  if (text.empty())
    w.key(name).null();
  else
    w.member(name, text);
}

void write_tenant_id(json_writer& w, const std::optional<tenant_id>& tenant) { write_text_or_null(w, "tenant_id", tenant ? to_string(*tenant) : ""); }
void write_moment(json_writer& w, std::string_view name, std::int64_t unix_ms) { write_text_or_null(w, name, unix_ms > 0 ? format_rfc3339(unix_ms) : ""); }

void write_period(json_writer& w, std::int64_t now_unix_ms) {
  w.member("period_start", month_begins(utc_month(now_unix_ms)));
  w.member("period_end", format_rfc3339(next_utc_month_ms(now_unix_ms)));
}

quota_sections quota_sections_of(const tenant_limits& limits, const tenant_record& account) {
  const auto& quota = limits.quota;
  const auto& now = account.now;
  quota_sections text;
  text.plan = limits.plan;
  json_writer storage(text.storage), vectors(text.vectors), collections(text.collections), graph(text.graph), rates(text.rate_limits);
  write_limit(storage.begin_object(), quota.bytes, now.bytes);
  storage.member("usage_percent", usage_percent(now.bytes, quota.bytes));
  storage.member("can_allocate", !quota.no_growth && has_room(quota.bytes, now.bytes)).end_object();
  write_limit(vectors.begin_object(), quota.points, now.points);
  if (quota.collection_points) vectors.member("limit_per_collection", *quota.collection_points);
  vectors.member("can_insert", !quota.no_growth && has_room(quota.points, now.points)).end_object();
  write_limit(collections.begin_object(), quota.collections, now.collections);
  collections.member("can_create", !quota.no_growth && has_room(quota.collections, now.collections)).end_object();
  write_limit(graph.begin_object().key("nodes").begin_object(), quota.graph.nodes, now.graph.nodes);
  write_limit(graph.end_object().key("relationships").begin_object(), quota.graph.relationships, now.graph.relationships);
  write_limit(graph.end_object().key("storage").begin_object(), quota.graph.bytes, now.graph.bytes);
  graph.end_object().end_object();
  write_rate(rates.begin_object(), "requests_per_minute", limits.rates.per_minute);
  write_rate(rates, "requests_per_hour", limits.rates.per_hour);
  write_rate(rates, "requests_per_day", limits.rates.per_day);
  rates.end_object();
  return text;
}

void write_quota(json_writer& w, const tenant_id& tenant, const tenant_limits& limits, const tenant_record& account,
                 std::int64_t now_unix_ms, const std::optional<limits_override>& overrides) {
  const auto& quota = limits.quota;
  const auto sections = quota_sections_of(limits, account);
  w.begin_object().member("tenant_id", to_string(tenant)).key("plan");
  if (limits.plan.empty())
    w.null();
  else
    w.value(limits.plan);
  w.member_raw("storage", sections.storage);
  w.member_raw("vectors", sections.vectors).member_raw("collections", sections.collections);
  w.member_raw("graph", sections.graph).member_raw("rate_limits", sections.rate_limits).key("monthly").begin_object();
  write_limit(w, quota.requests_per_month, account.month == utc_month(now_unix_ms) ? account.month_requests : 0);
  write_period(w, now_unix_ms);
  w.end_object().member("source", name_of(limits.origin));
  write_moment(w, "updated_at", limits.updated_ms);
  if (overrides) write_override(w.key("overrides"), *overrides);
  w.end_object();
}

}  // namespace waggle::rest
