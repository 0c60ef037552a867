#pragma once
// Scores of a point against the vectors of a query, as Qdrant defines them. Pure; any thread.
#include <vector>

#include "actors/operations/query.hpp"
#include "storage/index/vector_block.hpp"

namespace waggle::ops {

/// One point's distance, as the index has it: smaller is closer.
float distance_to(const prepared_query& query, const row_fields& row);
/// What Qdrant shows for that distance.
float shown_score(metric measure, float distance);

/// For a step that `compares_examples`. Higher is better under every metric.
class example_scorer {
 public:
  /// The step outlives it, and every example has its vector.
  example_scorer(const query_step& step, metric measure);
  float operator()(const row_fields& row) const;

 private:
  float best_score(const row_fields& row) const;
  float weighted_sum(const row_fields& row) const;
  float discovery(const row_fields& row) const;
  float context_loss(const row_fields& row) const;

  const query_step& step_;
  std::vector<prepared_query> positive_, negative_;
};

}  // namespace waggle::ops
