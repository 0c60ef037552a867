#include "actors/metering/totals_report.hpp"

#include <algorithm>
#include <utility>

#include "base/text_out.hpp"
#include "storage/format_gate.hpp"

namespace waggle {
namespace {

hub_totals totals_at(const tenant_id& tenant, const usage_mark& mark, const reported_collections& held,
                     bool had_graph) {
  hub_totals totals;
  totals.user = tenant;
  totals.all = {mark.points, mark.bytes - std::min(mark.bytes, mark.graph.bytes)};
  for (const auto& one : held) totals.collections.push_back({one.name, {one.points, one.bytes}});
  if (had_graph || mark.graph.bytes > 0)
    totals.graph = graph_totals{mark.graph.nodes, mark.graph.relationships, mark.graph.bytes};
  return totals;
}

/// For the usage history, with the names of a report under hub.protocol: paths.
std::string totals_json(const hub_totals& totals) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("vector_count", totals.all.vectors).member("storage_bytes", totals.all.bytes);
  if (const auto& graph = totals.graph) {
    w.key("graph").begin_object().member("node_count", graph->nodes).member("relationship_count", graph->relationships);
    w.member("storage_bytes", graph->bytes).end_object();
  }
  w.key("collections").begin_array();
  for (const auto& one : totals.collections) {
    w.begin_object().member("collection_name", one.name).member("vector_count", one.totals.vectors);
    w.member("storage_bytes", one.totals.bytes).end_object();
  }
  w.end_array().end_object();
  return out;
}

/// Only a commit stores the graph's limits, and they outlast the graph.
bool has_written_graph(const tenant_record& account) { return account.limits.graph != graph_limits{}; }

/// Idle tenants are reported by one node, which may hold no replica of them. They must be billed all the same.
hub_api::reply<hub_api::dimension_map> dimensions_of_idle(tenant_roll& roll, const tenant_roll::idle& idle) {
  auto dimensions = co_await roll.dimensions(idle.tenant);
  if (dimensions)
    for (const auto& one : idle.held) dimensions->try_emplace(one.name, 0);
  co_return dimensions;
}

/// Sends `totals` under the records that are this database's.
hub_api::reply<void> report_with_claims(const reporting_services& with, hub_totals totals,
                                        hub_api::totals_source source, bool was_reported) {
  const auto user = totals.user;
  auto state = co_await with.at_hub.state_of(user);
  if (!state) co_return state.error();
  const auto lost = co_await with.at_hub.last_restore();
  if (!lost) co_return lost.error();
  const auto requested = state->requested;
  // Release 0.3.0 wrote all of a user's records, and kept no claims.
  const bool inherits =
      !format_gate::allows(format_gate::release_0_4) || (was_reported && !state->claims && lost->restored_ms == 0);
  // Long enough for one more report of an idle tenant.
  const auto repair_ms = 2000 * std::max<std::int64_t>(with.config.usage_gauge_interval_seconds,
                                                       with.config.usage_report_interval_seconds);
  totals.claims = state->claims.value_or(record_claims());
  totals.rules = {inherits || requested.has_value(), *lost, with.time.unix_ms(), repair_ms};
  if (requested && requested->graph && !totals.graph) totals.graph.emplace();
  source.keep_claims = [&](const record_claims& claims) { return with.at_hub.keep_claims(user, *state, claims); };
  const auto reported = co_await with.hub.report_totals(totals, source);
  if (!reported || !requested) co_return reported;
  co_return co_await with.at_hub.end_reconciliation(user, *requested);
}

}  // namespace

hub_api::reply<void> report_changed_totals(const reporting_services& with, tenant_id tenant,
                                           const tenant_record& account, usage_history::sent_report& sent) {
  const auto newest = co_await with.roll.newest(tenant);
  if (!newest) co_return newest.error();
  if (!*newest) co_return failure(ec::conflict);
  const bool had_graph =
      has_written_graph(account) || account.reported.graph.bytes > 0 || account.reporting->graph.bytes > 0;
  auto totals = totals_at(tenant, (*newest)->mark, (*newest)->held, had_graph);
  hub_api::totals_source source;
  source.dimensions = [&] { return with.roll.dimensions(tenant); };
  sent.sdk = true;
  sent.body = totals_json(totals);
  source.sent = [&sent](std::string_view method, const std::string& path, const std::string& body, int status) {
    sent.calls.push_back({std::string(method), path, body, status});
  };
  source.is_current = [&] { return with.book.groups().leads(tenant) && with.erased(tenant) != erasure::going_on; };
  co_return co_await report_with_claims(with, std::move(totals), std::move(source), account.reported.position > 0);
}

hub_api::reply<void> report_idle_totals(const reporting_services& with, const tenant_roll::idle& idle) {
  constexpr std::int64_t repeat_erased_ms = 86'400'000;
  const auto erased = with.erased(idle.tenant);
  const bool long_empty = !idle.at.has_data() && with.time.unix_ms() - idle.at.time_ms > repeat_erased_ms;
  if (erased == erasure::going_on || (erased == erasure::done && long_empty)) co_return result<void>();
  const auto account = co_await with.roll.account(idle.tenant);
  auto totals = totals_at(idle.tenant, idle.at, idle.held, account && *account && has_written_graph(**account));
  hub_api::totals_source source;
  source.dimensions = [&] { return dimensions_of_idle(with.roll, idle); };
  source.is_current = [&] { return with.erased(idle.tenant) == erased; };
  co_return co_await report_with_claims(with, std::move(totals), std::move(source), true);
}

}  // namespace waggle
