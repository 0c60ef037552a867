#pragma once
// The steps of a plan that search an index: by vector, by words and by sparse vector. It turns the shards' hits into
// points of the plan's dialect. CPU work, for a job of the tenant.
#include <span>
#include <vector>

#include "actors/operations/point_budget.hpp"
#include "actors/operations/query.hpp"
#include "storage/shard/paging.hpp"

namespace waggle::ops {

struct run_options {
  bool vectors = false;  ///< somebody will read those of the points
  query_dialect dialect = query_dialect::qdrant;
  bool explain = false;  ///< records times and the plan for each segment
  const memory_request* reserve = nullptr;
  page_depth depth = page_depth::remembered;
};

/// The score's side of the step's threshold, by the dialect's rules.
bool passes_threshold(const query_step& step, query_dialect dialect, float score);

class retriever {
 public:
  /// `options` outlives it, and may change between calls.
  retriever(shard_view::views shards, const run_options& options) : shards_(shards), options_(options) {}

  result<scored_points> nearest(const query_step& step, const named_vector& vector, std::size_t offset);
  result<scored_points> near_centroid(const query_step& step, std::size_t offset);
  /// A `text` or `sparse` step.
  scored_points by_terms(const query_step& step, std::size_t offset);
  /// The lists of both steps. `near` finds only points that have the phrases of `words`.
  result<std::vector<scored_points>> with_phrases(const query_step& near, const query_step& words);
  /// Removes the points whose vector score is below the threshold of `near`, or that have no such vector.
  result<void> keep_near(scored_points& points, const query_step& near);

  /// Of the last vector search, with the visited nodes of all.
  search_explain& explain() { return explain_; }

 private:
  /// Remote shards send vectors now or never. Local ones are read at the end, for the points that stay.
  bool fetches_vectors() const { return options_.vectors && shard_view::line_of(shards_) != nullptr; }

  shard_view::views shards_;
  const run_options& options_;
  search_explain explain_;
};

/// Whether the plan can share one pass over the rows with others.
bool may_share_scan(const query_request& plan);
/// The points of each such plan, for at most `shard_view::together_max` of them.
result<std::vector<scored_points>> scan_together(shard_view::views shards, std::span<const query_request* const> plans);

}  // namespace waggle::ops
