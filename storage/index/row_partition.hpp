#pragma once
// Divides rows into cells of about a hundred by hierarchical k-means, and finds the cells near a row (ADR 0103).
// Belongs to one build's thread and uses its spare cores, whose number changes no result.
// After a cancellation all calls return soon, with results that are safe to read but meaningless.
#include <atomic>
#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "storage/index/distance_panel.hpp"

namespace waggle {

class row_partition {
 public:
  using row_list = std::vector<std::uint32_t>;
  static constexpr std::size_t cell_rows_max = 256;

  /// `rows` are in random order, and at least one. `block` and `cancel` outlive the object.
  row_partition(const vector_block& block, std::span<const std::uint32_t> rows, const std::atomic<bool>& cancel);

  /// None is empty. Cells that are close in this list tend to be close in space.
  const std::vector<row_list>& cells() const { return cells_; }
  row_list rows_by_cell() const;

  /// For each of `rows` the `count` cells with the nearest centroids, nearest first; approximate if there are many
  /// cells. Fastest for rows in the order of their cells. count <= min(cells().size(), distance_panel::rows_max).
  std::vector<neighbor> nearest_cells(std::span<const std::uint32_t> rows, std::size_t count, metric measure);

  /// Calls `work` for each i < count, in any order, with a panel that no other thread uses.
  void for_each(std::size_t count, const std::function<void(distance_panel&, std::size_t)>& work);

 private:
  /// Only splits. This is how the centroids are divided into regions.
  row_partition(const vector_block& block, const std::atomic<bool>& cancel, row_list rows);

  vector_block as_block(std::span<const float> centroids) const;
  void write_mean(std::span<const std::uint32_t> rows, float* out) const;
  std::vector<row_list> assign(distance_panel& panel, std::span<const std::uint32_t> rows,
                               std::span<const float> centroids) const;
  std::vector<row_list> split(distance_panel& panel, std::span<const std::uint32_t> rows) const;
  void split_large_cells();
  void index_cells();
  void divide_into_regions();
  void reassign();
  row_list cells_around(std::uint32_t cell, std::size_t count, metric measure) const;

  const vector_block* block_;
  const std::atomic<bool>* cancel_;
  std::vector<distance_panel> panels_;  ///< by slot of `parallel_for`
  std::vector<row_list> cells_;
  row_list cell_of_;  ///< by row
  aligned_array<float> centroids_;
  /// Cells of cells, so that no centroid is compared with all others.
  std::vector<row_list> regions_;
  aligned_array<float> region_centroids_;
};

}  // namespace waggle
