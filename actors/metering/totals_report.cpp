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

/// Idle tenants are reported by one node, which may hold no replica of them. They must be billed all the same.
hub_api::reply<hub_api::dimension_map> dimensions_of_idle(tenant_roll& roll, const tenant_roll::idle& idle) {
  auto dimensions = co_await roll.dimensions(idle.tenant);
  if (dimensions)
    for (const auto& one : idle.held) dimensions->try_emplace(one.name, 0);
  co_return dimensions;
}

}  // namespace

hub_api::reply<void> report_changed_totals(const reporting_services& with, tenant_id tenant,
                                           const tenant_record& account, const reported_collections& held) {
  const auto totals = totals_at(tenant, *account.reporting, held, account.reported.graph.bytes > 0);
  hub_api::totals_source source;
  source.dimensions = [&] { return with.roll.dimensions(tenant); };
  source.is_current = [&] { return with.book.groups().leads(tenant) && with.erased(tenant) != erasure::going_on; };
  co_return co_await with.hub.report_totals(totals, source);
}

boost::asio::awaitable<bool> report_idle_totals(const reporting_services& with, const tenant_roll::idle& idle) {
  constexpr std::int64_t repeat_erased_ms = 86'400'000;
  const auto erased = with.erased(idle.tenant);
  const bool long_empty = !idle.at.has_data() && with.time.unix_ms() - idle.at.time_ms > repeat_erased_ms;
  if (erased == erasure::going_on || (erased == erasure::done && long_empty)) co_return true;
  // Only a commit stores the graph's limits, and they outlast the graph.
  const auto account = co_await with.roll.account(idle.tenant);
  const auto limits = account ? account->value_or(tenant_record{}).limits.graph : graph_limits{};
  const auto totals = totals_at(idle.tenant, idle.at, idle.held, limits != graph_limits{});
  hub_api::totals_source source;
  source.dimensions = [&] { return dimensions_of_idle(with.roll, idle); };
  source.is_current = [&] { return with.erased(idle.tenant) == erased; };
  const auto sent = co_await with.hub.report_totals(totals, source);
  co_return sent || sent.error().code != ec::hub_unavailable;
}

}  // namespace waggle
