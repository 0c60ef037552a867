#include "actors/metering/limit_layers.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

namespace waggle {

tenant_limits with_plan(tenant_limits limits, const plan_settings& plan) {
  const auto said = [](const plan_settings::limit& most) {
    return said_limit{most.has_value(), most == plan_settings::unlimited ? std::nullopt : most};
  };
  return with_quota(std::move(limits), {.collections = said(plan.collections),
                                        .points = said(plan.points),
                                        .bytes = said(plan.bytes),
                                        .per_minute = said(plan.per_minute),
                                        .per_hour = said(plan.per_hour),
                                        .per_day = said(plan.per_day),
                                        .per_month = said(plan.per_month),
                                        .nodes = said(plan.nodes),
                                        .relationships = said(plan.relationships),
                                        .graph_bytes = said(plan.graph_bytes)});
}

tenant_limits with_override(tenant_limits limits, const limits_override& set) {
  const auto said = [](const std::optional<std::uint64_t>& most) { return said_limit{most.has_value(), most}; };
  const auto rate = [](std::uint64_t most) { return said_limit{most > 0, most}; };
  return with_quota(std::move(limits), {.collections = said(set.quota.collections),
                                        .points = said(set.quota.points),
                                        .bytes = said(set.quota.bytes),
                                        .per_minute = rate(set.rates.per_minute),
                                        .per_hour = rate(set.rates.per_hour),
                                        .per_day = rate(set.rates.per_day),
                                        .per_month = said(set.quota.requests_per_month),
                                        .nodes = said(set.quota.graph.nodes),
                                        .relationships = said(set.quota.graph.relationships),
                                        .graph_bytes = said(set.quota.graph.bytes)});
}

tenant_limits with_quota(tenant_limits limits, const hub_quota& said) {
  const auto take = [](const said_limit& limit, std::optional<std::uint64_t>& into) {
    if (limit.said) into = limit.most;
  };
  // In rates 0 stands for none; a limit of nothing at all is one request, which is the least that windows can hold.
  const auto take_rate = [](const said_limit& limit, std::uint64_t& into) {
    if (limit.said) into = limit.most ? std::max<std::uint64_t>(1, *limit.most) : 0;
  };
  take(said.collections, limits.quota.collections);
  take(said.points, limits.quota.points);
  take(said.collection_points, limits.quota.collection_points);
  take(said.bytes, limits.quota.bytes);
  take(said.per_month, limits.quota.requests_per_month);
  take(said.nodes, limits.quota.graph.nodes);
  take(said.relationships, limits.quota.graph.relationships);
  take(said.graph_bytes, limits.quota.graph.bytes);
  take_rate(said.per_minute, limits.rates.per_minute);
  take_rate(said.per_hour, limits.rates.per_hour);
  take_rate(said.per_day, limits.rates.per_day);
  return limits;
}

tenant_limits capped_by(tenant_limits limits, const limits_override& set) {
  const auto cap = [](std::optional<std::uint64_t>& limit, const std::optional<std::uint64_t>& most) {
    if (most) limit = std::min(limit.value_or(*most), *most);
  };
  for (const auto limit :
       {&quota_limits::collections, &quota_limits::points, &quota_limits::bytes, &quota_limits::requests_per_month})
    cap(limits.quota.*limit, set.quota.*limit);
  for (const auto limit : {&graph_limits::nodes, &graph_limits::relationships, &graph_limits::bytes})
    cap(limits.quota.graph.*limit, set.quota.graph.*limit);
  limits.rates = lower_of(limits.rates, set.rates);
  if (set.expires_ms > 0) limits.valid_until_ms = std::min(limits.valid_until_ms, set.expires_ms);
  return limits;
}

hub_quota as_hub_quota(const quota_limits& stored) {
  return {.collections = {true, stored.collections},
          .points = {true, stored.points},
          .bytes = {true, stored.bytes},
          .per_month = {true, stored.requests_per_month},
          .nodes = {true, stored.graph.nodes},
          .relationships = {true, stored.graph.relationships},
          .graph_bytes = {true, stored.graph.bytes},
          .collection_points = {true, stored.collection_points},
          .said_ms = stored.said_ms,
          .expires_ms = stored.expires_ms};
}

}  // namespace waggle
