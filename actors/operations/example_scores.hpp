#pragma once
// Scores of a point against the vectors of a query, as Qdrant defines them. Pure; any thread.
#include <vector>

#include "actors/operations/query.hpp"
#include "storage/index/vector_scorer.hpp"

namespace waggle::ops {

/// What Qdrant shows for a distance of `vector_scorer`.
float shown_score(const vector_layout& layout, float distance);

/// For a step that `compares_examples`. Higher is better under every metric.
class example_scorer {
 public:
  /// The step outlives it, and every example has its vector.
  explicit example_scorer(const query_step& step);
  float operator()(const vector_view& row) const;
  /// The highest score of a point that is no nearer than `last` to a searched vector: to positive number `probe` in
  /// `best_score`, if that is its most similar one; to the target in `discover`; to the examples' weighted mean in
  /// `weighted_sum`.
  float ceiling(std::size_t probe, const vector_view& last) const;

 private:
  float best_score(const vector_view& row) const;
  float weighted_sum(const vector_view& row) const;
  float discovery(const vector_view& row) const;
  float context_loss(const vector_view& row) const;

  const query_step& step_;
  std::vector<vector_scorer> positive_, negative_;
};

}  // namespace waggle::ops
