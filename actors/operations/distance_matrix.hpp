#pragma once
// The nearest neighbours of each point of a random sample, within that sample. CPU work, for a job of the tenant.
#include <cstdint>
#include <vector>

#include "actors/operations/query_run.hpp"

namespace waggle::ops {

constexpr std::size_t matrix_entries_max = 1'000'000;

struct matrix_request {
  filter accept;  ///< only points that have the vector
  vector_target target;
  std::size_t sample = 10;
  std::size_t neighbours = 3;  ///< of each point
};

/// A sparse matrix in coordinate form.
struct distance_matrix {
  struct entry {
    std::uint32_t row = 0, column = 0;  ///< places in `points`
    float score = 0;
  };
  std::vector<scored_point> points;  ///< by id; none if fewer than two match
  std::vector<entry> entries;        ///< by row, and the nearest first
};

/// Exact. VALIDATION_ERROR if the matrix or the sample's vectors would be too large.
result<distance_matrix> sample_distances(shard_view::views shards, const matrix_request& request);

}  // namespace waggle::ops
