#pragma once
// The step of a plan that fuses its prefetches. CPU work, for a job of the tenant.
#include <functional>
#include <vector>

#include "actors/operations/query.hpp"
#include "actors/operations/query_result.hpp"

namespace waggle::ops {

/// Runs the prefetches, and returns the points of each.
using prefetch_runner = std::function<result<std::vector<scored_points>>(const std::vector<query_step>&)>;

/// The `step.limit` points after the first `offset`. Pages of one size do not overlap.
result<scored_points> fused_page(const query_step& step, std::size_t offset, query_dialect dialect,
                                 const prefetch_runner& run);

}  // namespace waggle::ops
