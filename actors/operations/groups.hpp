#pragma once
// The best points, by a value of their payloads. CPU work, for a job of the tenant.
#include <string>
#include <vector>

#include "actors/operations/query_run.hpp"

namespace waggle::ops {

/// The `query.limit` groups after the first `offset`, the one with the best point first. A point is in a group for each
/// of its values.
result<std::vector<point_group>> find_groups(shard_view::views shards, query_step query, const grouping& wanted,
                                             std::size_t offset, const run_options& options);
/// The first `limit` groups of points that are in their order already.
std::vector<point_group> group_points(const scored_points& points, const grouping& wanted, std::size_t limit);

}  // namespace waggle::ops
