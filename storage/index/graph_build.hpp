#pragma once
// Building an HNSW graph over a block. Long and CPU-bound: for a background thread, never for a runtime thread.
#include <algorithm>
#include <atomic>
#include <functional>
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
  std::size_t unrefined = 0;        ///< of its rows have provisional links, because its build did not end

  std::size_t rows_in_block() const { return rows.size() - static_cast<std::size_t>(std::ranges::count(rows, no_row)); }
};

/// Level 0 during a build.
struct unfinished_graph {
  const graph_view& links;
  const std::vector<bool>& linked;  ///< the lists of other rows mean nothing
  std::size_t unrefined;
};

/// `save` is called whenever `rows_min` more rows, and an eighth more, are linked.
struct build_checkpoints {
  std::size_t rows_min = 0;
  std::function<void(const unfinished_graph&)> save = nullptr;
};

/// Links every row of `block` (which stays where it is; while it builds, a row takes its 8-bit code and 4.5 `m` bytes more). Every row can be
/// reached. `params.m` in 2..512, `ef_construction` >= 1. The same input gives the same graph on the same kind of CPU,
/// however many `spare_cores` help.
/// `cancel` is looked at before each row; then the result is `shutting_down`. Other errors: `validation_error`.
/// Where less than a quarter are new, the rows of `earlier` keep their links on level 0, which saves most of the time.
result<graph_data> build_graph(const vector_block& block, const hnsw_params& params, const std::atomic<bool>& cancel,
                               const earlier_graph* earlier = nullptr, const build_checkpoints& checkpoints = {});

}  // namespace waggle
