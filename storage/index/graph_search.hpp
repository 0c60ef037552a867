#pragma once
// Approximate search: our walk over an HNSW graph. Any thread; each brings its own `search_scratch`.
#include <cstddef>
#include <span>

#include "storage/index/graph_walk.hpp"
#include "storage/index/row_filter.hpp"
#include "storage/index/top_k.hpp"
#include "storage/index/vector_block.hpp"

namespace waggle {

/// Whether neighbours are in about the same order by `codes` as by the floats of `block`. They are not where one step is too coarse for
/// some: places that lie close together in a few towns, or one dimension that is a thousand times longer than the others.
bool keep_order(const row_codes& codes, const graph_view& graph, const vector_block& block);

/// Whether nearly all searches for the block's own rows end without going back from its 4-bit codes to the 8-bit ones.
bool four_bits_suffice(const graph_view& graph, const vector_block& block);

/// The nearest rows that `accept` lets through, added to `out`. The walk goes on until max(ef, out.k()) accepted rows are nearer than all that it
/// has not been to, or all that is far behind the nearest out.k(). It leads over refused rows, too, so when few are accepted it takes long and may find few: the caller knows how many there are, and
/// `scan_rows` is the better choice. Where the block has codes, the walk goes by them, and what it found gets exact distances at the end. Requires
/// graph.count <= block.count.
search_stats search_graph(const graph_view& graph, const vector_block& block, const prepared_query& query,
                          const walk_bounds& bounds, const row_filter& accept, top_k& out, search_scratch& scratch);

/// Adds rows that are the nearest by codes, nearest first, to `out` by their exact distances: as many as may matter. Returns how many it looked at.
/// `read_within`: as in `walk_bounds`.
std::size_t rescore(const vector_block& block, const prepared_query& query, const row_distances& estimates, std::span<const neighbor> nearest, top_k& out,
                    float read_within = std::numeric_limits<float>::infinity());
/// After `rescore` into `best`: fine codes can't tell even the last of `nearest` from those, as within one tight cluster. The floats have to be searched.
bool too_coarse(const row_codes& codes, const row_distances& estimates, std::span<const neighbor> nearest, const top_k& best);

}  // namespace waggle
