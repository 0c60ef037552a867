#include "tools/bench/search_core/other_graphs.hpp"

#include <faiss/IndexHNSW.h>
#include <faiss/IndexNSG.h>
#include <omp.h>

namespace waggle::bench {

static_assert(no_row == static_cast<std::uint32_t>(-1), "as faiss fills up its lists");

graph_data faiss_hnsw_graph(const vector_block& block, const hnsw_params& params) {
  omp_set_num_threads(1);
  faiss::IndexHNSWFlat index(static_cast<int>(block.dimension), static_cast<int>(params.m));
  auto& built = index.hnsw;
  built.efConstruction = static_cast<int>(params.ef_construction);
  index.add(static_cast<std::int64_t>(block.count), block.data);
  const auto stride = graph_view::stride_for(params.m);
  aligned_array<std::uint32_t> level0(block.count * stride, no_row), offsets(1, 0), upper;
  for (std::size_t row = 0; row < block.count; ++row) {
    const auto *first = built.neighbors.data() + built.offsets[row], *end = built.neighbors.data() + built.offsets[row + 1];
    std::copy_n(first, 2 * params.m, &level0[row * stride]);
    upper.insert(upper.end(), first + 2 * params.m, end);
    offsets.push_back(static_cast<std::uint32_t>(upper.size() / params.m));
  }
  return {params.m, static_cast<std::uint32_t>(built.entry_point), static_cast<std::uint32_t>(built.max_level), level0, offsets, upper};
}

graph_data faiss_nsg_graph(const vector_block& block, const hnsw_params& params) {
  omp_set_num_threads(1);
  faiss::IndexNSGFlat index(static_cast<int>(block.dimension), static_cast<int>(2 * params.m));
  index.build_type = 0;  // from the exact nearest neighbours
  index.add(static_cast<std::int64_t>(block.count), block.data);
  const auto stride = graph_view::stride_for(params.m);
  aligned_array<std::uint32_t> level0(block.count * stride, no_row);
  for (std::size_t row = 0; row < block.count; ++row) std::copy_n(&index.nsg.final_graph->at(static_cast<int>(row), 0), 2 * params.m, &level0[row * stride]);
  return {params.m, static_cast<std::uint32_t>(index.nsg.enterpoint), 0, level0, aligned_array<std::uint32_t>(block.count + 1, 0), {}};
}

std::vector<std::uint32_t> breadth_first(const graph_view& graph) {
  std::vector<std::uint32_t> order{graph.entry_point};
  std::vector<bool> met(graph.count, false);
  met[graph.entry_point] = true;
  for (std::size_t i = 0; i < order.size(); ++i) {
    for (const auto row : std::span(graph.level0_list(order[i]), graph.stride)) {
      if (row == no_row || met[row]) continue;
      met[row] = true;
      order.push_back(row);
    }
  }
  return order;
}

}  // namespace waggle::bench
