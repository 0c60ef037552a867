#pragma once
// Building an HNSW graph over a block. Long and CPU-bound: for a background thread, never for a runtime thread.
#include <atomic>
#include <vector>

#include "base/error.hpp"
#include "storage/index/graph_view.hpp"
#include "storage/index/vector_block.hpp"
#include "storage/types.hpp"

namespace waggle {

/// A graph, built with the same parameters, of rows of which most are in the block again.
struct earlier_graph {
  graph_view graph;
  std::vector<std::uint32_t> rows;  ///< for each of its rows the block's, or `no_row`
};

/// Links every row of `block` (which stays where it is; while it builds, a row takes its 8-bit code and 4.5 `m` bytes more). Every row can be
/// reached. `params.m` in 2..512, `ef_construction` >= 1. The same input gives the same graph on the same kind of CPU.
/// `cancel` is looked at before each row; then the result is `shutting_down`. Other errors: `validation_error`.
/// The rows of `earlier` are not inserted again, which is where the time goes. Where less than a quarter are new, they keep their links on level 0.
result<graph_data> build_graph(const vector_block& block, const hnsw_params& params, const std::atomic<bool>& cancel,
                               const earlier_graph* earlier = nullptr);

}  // namespace waggle
