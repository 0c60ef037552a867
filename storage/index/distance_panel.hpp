#pragma once
// A few hundred rows, packed so that many queries find their nearest among them by a matrix product. One per thread.
#include <atomic>
#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "storage/index/panel_kernels.hpp"
#include "storage/index/vector_block.hpp"

namespace waggle {

/// What a row's values are multiplied by: under cosine, rows count with unit length.
inline float unit_scale(const vector_block& block, std::uint32_t row) {
  return block.measure == metric::cosine ? block.inverse_norms[row] : 1;
}

class distance_panel {
 public:
  static constexpr std::size_t rows_max = panel_kernels::rows_max;
  /// Where the results of the query at this position go. Its size says how many are wanted.
  using result_slots = std::function<std::span<neighbor>(std::size_t)>;

  explicit distance_panel(const std::atomic<bool>& cancel) : cancel_(&cancel) {}

  /// Copies 1 to `rows_max` rows. Cosine as `measure` stands for the squared Euclidean distance.
  void pack(const vector_block& block, std::span<const std::uint32_t> rows, metric measure);
  /// Finds the nearest packed rows of each query, nearest first; distances within 0.02 % may be in any order.
  /// Surplus slots stay as they are, and so do the remaining queries' after a cancellation.
  void search(const vector_block& block, std::span<const std::uint32_t> queries, const result_slots& slots_of);

 private:
  void choose_centre(const vector_block& block);
  void select(std::size_t query_in_tile, std::span<neighbor> slots);

  const std::atomic<bool>* cancel_;
  const panel_kernels* kernels_ = &best_panel_kernels();
  metric measure_ = metric::euclidean;
  std::size_t width_ = 0;
  std::vector<std::uint32_t> rows_, positions_;
  /// Subtracted from the rows: products of long vectors would round away the distances within a tight cluster.
  aligned_array<float> centre_;
  aligned_array<float> query_centre_;  ///< the same, but zero for the dot product
  aligned_array<float> panel_, row_terms_, shifted_, sums_;
};

}  // namespace waggle
