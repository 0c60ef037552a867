#include "actors/metering/usage_report.hpp"

#include <array>

#include "base/text_out.hpp"
#include "base/uuid.hpp"

namespace waggle {
namespace {

/// The stretch of the ledger that the report covers, as a name: the same for every try.
std::string stretch_of(const ledger_identity& ledger, const tenant_id& tenant, const usage_mark& from, const usage_mark& to) {
  return ledger.cluster_id + "/" + to_string(tenant) + "/" + std::to_string(ledger.epoch) + "/" +
         std::to_string(from.position) + "-" + std::to_string(to.position);
}

std::string key_of(const std::string& name) {
  std::array<std::uint8_t, 16> name_space;
  (void)parse_uuid("58a40d40-2e00-54a0-a0d6-802637a33a34", name_space);  // hub.md §6
  return format_uuid(uuid_v5(name_space, name));
}

void write_deltas(json_writer& w, const usage_counters& a, const usage_counters& b) {
  w.key("deltas").begin_object().member("vectors_inserted", b.vectors_inserted - a.vectors_inserted);
  w.member("vectors_deleted", b.vectors_deleted - a.vectors_deleted);
  w.member("storage_added", b.storage_added - a.storage_added);
  w.member("storage_freed", b.storage_freed - a.storage_freed);
  w.member("search_count", b.search_count - a.search_count);
  w.member("collections_created", b.collections_created - a.collections_created);
  w.member("collections_deleted", b.collections_deleted - a.collections_deleted);
  w.member("api_requests", b.api_requests - a.api_requests).member("cpu_us", b.cpu_us - a.cpu_us);
  w.member("bytes_in", b.bytes_in - a.bytes_in).member("bytes_out", b.bytes_out - a.bytes_out);
  // Not otherwise: a report that an earlier version began is repeated with the same bytes.
  if (b.total_cpu_us != 0) w.member("total_cpu_us", b.total_cpu_us - a.total_cpu_us);
  if (b.models.any())
    for (const auto& [name, value] : model_counters) w.member(name, b.models.*value - a.models.*value);
  w.end_object();
}

/// `name`: of the stretch; `end_ms`: of the period.
usage_report report_of(const ledger_identity& ledger, const tenant_id& tenant, const usage_mark& from, const usage_mark& to,
                       const reported_collections& held, const std::string& name, std::int64_t end_ms) {
  const auto who = to_string(tenant);
  usage_report out;
  out.position = to.position;
  out.idempotency_key = key_of(name);
  const auto time = [](std::int64_t unix_ms) { return format_rfc3339(unix_ms); };
  json_writer w(out.body);
  w.begin_object().member("idempotency_key", out.idempotency_key).member("service", ledger.service);
  w.member("node_id", ledger.node_id_is_stable ? ledger.node_id : ledger.cluster_id);
  w.member("cluster_id", ledger.cluster_id).member("tenant_id", who);
  w.member("user_id", who).member("ledger_epoch", ledger.epoch).member("from", from.position).member("to", to.position);
  w.member("period_start", time(from.time_ms)).member("period_end", time(end_ms)).member("timestamp", time(end_ms));
  w.member("is_test", false).member("vector_count", to.points).member("storage_bytes", to.bytes);
  w.member("collection_count", to.collections);
  // After a restore, HiveHub may have the figures of a graph that the backup lacks.
  if (from.graph.bytes > 0 || to.graph.bytes > 0 || ledger.epoch > 1) {
    w.key("graph").begin_object().member("node_count", to.graph.nodes).member("relationship_count", to.graph.relationships);
    w.member("storage_bytes", to.graph.bytes).end_object();
  }
  write_deltas(w, from.total, to.total);
  w.key("collections").begin_array();
  for (const auto& c : held) {
    w.begin_object().member("collection_id", format_uuid(c.uuid)).member("collection_name", c.name);
    w.member("vector_count", c.points).member("storage_bytes", c.bytes).end_object();
  }
  w.end_array().end_object();
  return out;
}

}  // namespace

std::optional<usage_report> make_report(const ledger_identity& ledger, const tenant_id& tenant,
                                        const tenant_record& account, const reported_collections& held) {
  if (!account.reporting) return std::nullopt;
  const auto& from = account.reported;
  const auto& to = *account.reporting;
  return report_of(ledger, tenant, from, to, held, stretch_of(ledger, tenant, from, to), to.time_ms);
}

usage_report make_gauge_report(const ledger_identity& ledger, const tenant_id& tenant, const usage_mark& at,
                               const reported_collections& held, std::int64_t hour_ms) {
  return report_of(ledger, tenant, at, at, held, stretch_of(ledger, tenant, at, at) + "/" + format_rfc3339(hour_ms), hour_ms);
}

}  // namespace waggle
