#pragma once
// The best points of a step that `compares_examples` and has no prefetch, without scoring every point (ADR 0100). CPU
// work, for a job of the tenant.
#include "actors/operations/query_run.hpp"

namespace waggle::ops {

struct leading_points {
  /// The start of a sequence that does not depend on the count asked for, so pages of it do not overlap.
  std::vector<scored_point> points;
  bool complete = false;  ///< false: a scan has to find the rest
  std::uint64_t visited_nodes = 0;
};

/// At most `count` points. They are as exact as a vector search is.
result<leading_points> search_by_examples(shard_view::views shards, const query_step& step, std::size_t count);

}  // namespace waggle::ops
