#include "actors/metering/totals_report.hpp"

#include <algorithm>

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

/// Only a commit stores the graph's limits, and they outlast the graph.
bool has_written_graph(const tenant_record& account) { return account.limits.graph != graph_limits{}; }

/// Idle tenants are reported by one node, which may hold no replica of them. They must be billed all the same.
hub_api::reply<hub_api::dimension_map> dimensions_of_idle(tenant_roll& roll, const tenant_roll::idle& idle) {
  auto dimensions = co_await roll.dimensions(idle.tenant);
  if (dimensions)
    for (const auto& one : idle.held) dimensions->try_emplace(one.name, 0);
  co_return dimensions;
}

}  // namespace

hub_api::reply<void> report_changed_totals(const reporting_services& with, tenant_id tenant,
                                           const tenant_record& account) {
  const auto newest = co_await with.roll.newest(tenant);
  if (!newest) co_return newest.error();
  if (!*newest) co_return failure(ec::conflict);
  const bool had_graph =
      has_written_graph(account) || account.reported.graph.bytes > 0 || account.reporting->graph.bytes > 0;
  const auto totals = totals_at(tenant, (*newest)->mark, (*newest)->held, had_graph);
  hub_api::totals_source source;
  source.dimensions = [&] { return with.roll.dimensions(tenant); };
  source.is_current = [&] { return with.book.groups().leads(tenant) && with.erased(tenant) != erasure::going_on; };
  co_return co_await with.hub.report_totals(totals, source);
}

hub_api::reply<void> report_idle_totals(const reporting_services& with, const tenant_roll::idle& idle) {
  constexpr std::int64_t repeat_erased_ms = 86'400'000;
  const auto erased = with.erased(idle.tenant);
  const bool long_empty = !idle.at.has_data() && with.time.unix_ms() - idle.at.time_ms > repeat_erased_ms;
  if (erased == erasure::going_on || (erased == erasure::done && long_empty)) co_return result<void>();
  const auto account = co_await with.roll.account(idle.tenant);
  const auto totals = totals_at(idle.tenant, idle.at, idle.held, account && *account && has_written_graph(**account));
  hub_api::totals_source source;
  source.dimensions = [&] { return dimensions_of_idle(with.roll, idle); };
  source.is_current = [&] { return with.erased(idle.tenant) == erased; };
  co_return co_await with.hub.report_totals(totals, source);
}

}  // namespace waggle
