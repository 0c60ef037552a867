#pragma once
// Graphs that others build, in our layout: walked by the same code, they differ in nothing but their links. Squared L2; one thread.
#include <vector>

#include "storage/index/graph_view.hpp"
#include "storage/index/vector_block.hpp"

namespace waggle::bench {

graph_data faiss_hnsw_graph(const vector_block& block, const hnsw_params& params);
/// With as many links as HNSW has on level 0.
graph_data faiss_nsg_graph(const vector_block& block, const hnsw_params& params);
/// The rows as a breadth-first search from the entry point meets them.
std::vector<std::uint32_t> breadth_first(const graph_view& graph);

}  // namespace waggle::bench
