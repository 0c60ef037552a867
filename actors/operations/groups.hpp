#pragma once
// The best points, by a value of their payloads. CPU work, for a job of the tenant.
#include <string>
#include <vector>

#include "actors/operations/query_run.hpp"

namespace waggle::ops {

struct grouping {
  payload_path key;
  std::string key_text;
  std::size_t size = 3;  ///< points of one group
};

struct point_group {
  std::string id;  ///< JSON: a string or an integer
  std::vector<scored_point> hits;
  std::string lookup = {};  ///< encoded: the point of another collection that has this id, if it was asked for and exists
};

/// The best `query.limit` groups, the one with the best point first. A point is in a group for each of its values.
result<std::vector<point_group>> find_groups(shard_view::views shards, query_step query, const grouping& wanted, bool vectors);

}  // namespace waggle::ops
