#pragma once
// Chooses a row's links among candidates, by the heuristic of HNSW (algorithm 4 of arXiv 1603.09320). One per thread.
#include <cstddef>
#include <cstdint>
#include <limits>
#include <span>
#include <vector>

#include "storage/index/top_k.hpp"
#include "storage/index/vector_block.hpp"

namespace waggle {

class neighbor_selector {
 public:
  /// `lengths` are those of the rows, for the dot product only. Both outlive the selector.
  neighbor_selector(const vector_block& block, std::span<const double> lengths) : block_(&block), lengths_(lengths) {}

  /// Gives the candidates their exact distances from `query`, and sorts them.
  void measure(const prepared_query& query);
  /// Of the candidates, nearest first, at most `limit` that are nearer to the row than to any picked before. If that
  /// leaves room, also those that are so within `leeway`. Valid until the next call, and uses up the candidates.
  std::span<const neighbor> pick(std::uint32_t row, std::size_t limit, float leeway = 1);

  std::vector<neighbor> candidates;

 private:
  /// The kernels compute so many distances together.
  static constexpr std::size_t compared_at_once = 4;

  struct progress {
    float least = std::numeric_limits<float>::infinity();  ///< distance to the first `compared` that were picked
    std::uint32_t compared = 0;
    bool taken = false;
  };

  void pick_within(std::uint32_t row, float leeway, std::size_t limit);
  /// The distance of the two if they were in one place, or pointed the same way.
  double least_possible(std::uint32_t a, std::uint32_t b) const;
  /// By dot product a long row is the nearest of half of all rows, and would hide them. In the lists of a shorter one
  /// it counts with that one's length.
  float shortening(std::uint32_t other, std::uint32_t row) const;
  /// The distance from a candidate of `row` to the nearest of `others`, which are at most `compared_at_once`.
  float least_between(std::uint32_t candidate, std::span<const neighbor> others, std::uint32_t row) const;
  float cosine_distance(std::uint32_t a, std::uint32_t b, float product) const;

  const vector_block* block_;
  std::span<const double> lengths_;
  std::vector<neighbor> picked_;
  std::vector<progress> progress_;  ///< beside `candidates`
  std::vector<std::uint32_t> rows_;
  std::vector<float> distances_;
};

}  // namespace waggle
