#pragma once
// The stages of a plan that need no other service, in their order. CPU work, for a job of the tenant.
#include <span>
#include <string>
#include <vector>

#include "actors/operations/point_budget.hpp"
#include "actors/operations/query.hpp"

namespace waggle::ops {

/// Runs the tree of steps. The result is the answer, or the candidates of a plan that reranks.
result<query_result> find_points(shard_view::views shards, const query_request& plan, const memory_request& reserve);

/// VALIDATION_ERROR if a candidate has no text.
result<std::vector<std::string>> texts_to_rerank(const scored_points& candidates, const std::string& field);

/// Makes the answer of the candidates: orders them by the reranker's `scores`, if any, diversifies, groups and pages.
query_result reorder(query_result candidates, std::span<const float> scores, const query_request& plan);

/// Brings the vectors that the answer shows into memory.
void read_shown_vectors(query_result& found, const selection& show);

}  // namespace waggle::ops
