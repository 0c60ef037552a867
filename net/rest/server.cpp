// Health, status, statistics, metrics, documentation (contract rest.md §2).
#include <algorithm>

#include "actors/metering/slow_searches.hpp"
#include "actors/operations/default_provider.hpp"
#include "config/settings.hpp"
#include "metrics/metrics.hpp"
#include "net/rest/collection_calls.hpp"
#include "net/rest/handlers.hpp"
#include "net/rest/node_state.hpp"
#include "net/rest/openapi.hpp"
#include "net/rest/route_caller.hpp"
#include "net/rest/shapes.hpp"

namespace waggle::rest {
namespace {
std::int64_t now_ms() { return system_clock().unix_ms(); }

std::string_view isolation_of(const settings& config) {
  return config.tenancy.isolation == "storage" ? "Storage" : config.cluster.enabled ? "Collection" : "None";
}
}  // namespace

answer health(server_context& c) {
  auto fault = c.node.store_fault();
  if (fault.empty() && c.node.bucket_failing())
    fault = "Backups cannot be copied to or deleted from the S3 bucket; see the log and check backup.s3";
  if (fault.empty()) fault = c.node.archive_fault();
  if (fault.empty()) fault = c.node.hub_fault();
  if (fault.empty()) fault = c.node.usage_fault();
  if (fault.empty()) fault = c.node.oauth_fault();
  const bool ready = c.node.ready.load(std::memory_order_relaxed);
  std::string out;
  out.reserve(512);
  json_writer w(out);
  w.begin_object().member("status", !ready ? "unhealthy" : fault.empty() ? "healthy" : "degraded");
  w.member("timestamp", format_rfc3339(now_ms())).member("version", c.node.version);
  // Tenants, and whoever may ask without a key, learn no more.
  if (c.config.cluster.enabled && !(c.node_config.auth.protect_health && c.who->may.operator_scope)) {
    w.end_object();
    co_return json_response(std::move(out), ready ? 200 : 503);
  }
  if (!fault.empty()) w.member("reason", fault);
  // No answer is cached: the members exist for clients of Vectorizer and are true as zeros.
  w.member_raw("cache", R"({"size":0,"capacity":0,"hits":0,"misses":0,"evictions":0,"hit_rate":0})");
  const auto hub = c.node.hub_connection();
  w.key("hub").begin_object().member("enabled", c.config.hub.enabled).member("active", hub == "connected");
  w.member("connection", hub).member("tenant_isolation", isolation_of(c.node_config)).end_object();
  w.key("backup").begin_object().member("enabled", c.node_config.backup.enabled).end_object();
  w.key("cluster").begin_object().member("enabled", c.node.members != nullptr).member("node_id", c.node.node_id);
  w.member("role", role_of(c.node)).end_object().end_object();
  co_return json_response(std::move(out), ready ? 200 : 503);
}

answer server_info(server_context& c) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("name", "waggle").member("version", c.node.version).key("api").begin_array().value("rest").value("qdrant");
  if (c.config.mcp.enabled) w.value("mcp");
  if (c.config.graphql.enabled) w.value("graphql");
  w.end_array().end_object();
  co_return json_response(std::move(out));
}

answer server_status(server_context& c) {
  auto list = co_await c.db.list(c.scope);
  if (!list) co_return list.error();
  std::string out;
  json_writer(out).begin_object().member("online", true).member("version", c.node.version)
      .member("uptime_seconds", c.node.uptime_seconds()).member("collections_count", list->size()).end_object();
  co_return json_response(std::move(out));
}

answer get_database_stats(server_context& c) {
  auto list = co_await c.db.list(c.scope);
  if (!list) co_return list.error();
  const auto totals = totals_of(*list);
  constexpr std::size_t shown_max = 1000;
  std::string out;
  json_writer w(out);
  w.begin_object().member("total_collections", list->size()).member("collections_count", list->size());
  w.member("total_vectors", totals.points).member("total_size_bytes", totals.bytes);
  w.member("uptime_seconds", c.node.uptime_seconds()).member("version", c.node.version);
  w.key("collections").begin_array();
  for (std::size_t i = 0; i < std::min(list->size(), shown_max); ++i) write_collection(w, (*list)[i]);
  w.end_array().member("collections_truncated", list->size() > shown_max);
  w.member("default_quantization", c.config.collections.quantization).member("compression_ratio", totals.compression_ratio);
  write_providers(w, c);
  w.member("default_provider", ops::default_provider(c));
  // What the node takes is no tenant's business.
  if (c.scope.who().standalone()) w.member("memory_usage_bytes", c.node.resident_bytes());
  w.end_object();
  co_return json_response(std::move(out));
}

answer metrics_text(server_context& c) {
  if (!c.node_config.metrics.enabled) co_return failure(ec::route_not_found);
  const auto format = choose_exposition(c.http().header("accept").value_or(""));
  // It looks at every tenant: longer than a worker's sockets may wait.
  auto write = [&metrics = c.metrics, format]() -> result<std::string> { return metrics.expose(format); };
  auto text = co_await c.db.read_disk(c.scope, std::move(write));
  if (!text) co_return text.error();
  co_return text_response(std::move(*text), 200, content_type(format));
}

answer indexing_progress(server_context& c) {
  auto list = co_await c.db.list(c.scope);
  if (!list) co_return list.error();
  const bool busy = std::any_of(list->begin(), list->end(), [](const auto& s) { return s.indexing; });
  std::string out;
  json_writer w(out);
  w.begin_object().member("is_indexing", busy).member("overall_status", busy ? "indexing" : "completed");
  w.key("collections").begin_array();
  for (const auto& s : *list) {
    w.begin_object().member("collection_name", s.record.config.name);
    w.member("status", s.degraded ? "degraded" : s.indexing ? "indexing" : "completed").member("progress", s.progress());
    w.member("vector_count", s.counters.points);
    write_time(w, "last_updated", s.touched_ms);
    w.end_object();
  }
  w.end_array().end_object();
  co_return json_response(std::move(out));
}

answer liveness(server_context&) { co_return text_response("ok", 200); }

answer readiness(server_context& c) {
  const bool ready = c.node.takes_requests();
  co_return text_response(ready ? "ok" : "unavailable", ready ? 200 : 503);
}

answer openapi_document(server_context& c) { co_return json_response(openapi_json(c.routes.table(), c.node.version)); }

answer docs_page(server_context& c) {
  const std::string_view document = c.http().raw_path.ends_with('/') ? "../openapi.json" : "openapi.json";
  co_return text_response(openapi_page(c.routes.table(), c.node.version, document), 200, "text/html; charset=utf-8");
}

answer slow_queries(server_context& c) {
  const auto [rule, entries] = c.slow.of(c.scope.who().tenant());
  std::string out;
  json_writer w(out);
  w.begin_object().key("entries").begin_array();
  for (const auto& e : entries) {
    if (!c.scope.may_use(e.collection)) continue;
    w.begin_object().member("timestamp", format_rfc3339(e.unix_ms)).member("collection", e.collection).member("k", e.k)
        .member("duration_ms", static_cast<double>(e.took_us) / 1000).end_object();
  }
  w.end_array().member("threshold_ms", rule.threshold_ms).member("capacity", rule.capacity).end_object();
  co_return json_response(std::move(out));
}

answer set_slow_queries(server_context& c) {
  constexpr std::uint64_t threshold_ms_max = 3'600'000;
  const auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto& tenant = c.scope.who().tenant();
  auto rule = c.slow.of(tenant).first;
  decoder d(body->root());
  rule.threshold_ms = static_cast<std::int64_t>(d.integer({"threshold_ms"}, static_cast<std::uint64_t>(rule.threshold_ms), 0, threshold_ms_max, false));
  rule.capacity = d.integer({"capacity"}, rule.capacity, 1, slow_searches::capacity_max, false);
  if (d.failed()) co_return d.fault();
  c.slow.set(tenant, rule);
  std::string out;
  json_writer(out).begin_object().member("threshold_ms", rule.threshold_ms).member("capacity", rule.capacity).end_object();
  co_return json_response(std::move(out));
}

}  // namespace waggle::rest
