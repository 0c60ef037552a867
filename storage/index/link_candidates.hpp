#pragma once
// Finds the rows that a row may link to without a graph: the nearest few in each of the cells around it (ADR 0103).
// Taking few from each cell yields candidates in all directions, also beyond a tight cluster.
// Threads and cancellation are as for `row_partition`.
#include <atomic>
#include <cstdint>
#include <limits>
#include <span>
#include <vector>

#include "storage/index/row_partition.hpp"

namespace waggle {

class link_candidates {
 public:
  /// Whether partitioning `rows` rows costs less than a graph search for each of the `new_rows` among them.
  static bool is_cheaper(std::size_t new_rows, std::size_t rows, std::size_t dimension);

  /// Partitions `rows`, which are in random order. `block` and `cancel` outlive the object.
  link_candidates(const vector_block& block, std::span<const std::uint32_t> rows, const hnsw_params& params,
                  const std::atomic<bool>& cancel);

  std::vector<std::uint32_t> rows_by_cell() const { return partition_.rows_by_cell(); }
  /// The most cells that are searched for a row.
  std::size_t probes() const { return offsets_.size() - 1; }

  /// Finds the candidates of as many of `rows` as fit into the memory that a build needs later anyway, and returns
  /// that prefix. `rows` are in the order of `rows_by_cell()`.
  std::span<const std::uint32_t> search_batch(std::span<const std::uint32_t> rows);
  /// `out` becomes the candidates of the row at `position` in the last batch, in any order. They may include that row,
  /// and their distances are those of `distance_panel`. Any thread.
  void candidates_of(std::size_t position, std::vector<neighbor>& out) const;

 private:
  void set_probes(std::size_t probes);
  void choose_probes(std::span<const std::uint32_t> rows);
  std::size_t sure_probes() const;
  std::vector<std::vector<std::uint32_t>> visits_by_cell(std::span<const neighbor> probed) const;
  void search(std::span<const std::uint32_t> rows, std::span<const neighbor> probed);
  std::span<const neighbor> slots_of(std::size_t position) const;
  void copy_found(std::size_t position, std::vector<neighbor>& out) const;

  const vector_block* block_;
  hnsw_params params_;
  row_partition partition_;
  float margin_max_ = std::numeric_limits<float>::infinity();  ///< beyond which a cell is not searched
  std::vector<std::size_t> offsets_;  ///< where the results from a row's nth cell begin among its slots
  aligned_array<neighbor> slots_;
};

}  // namespace waggle
