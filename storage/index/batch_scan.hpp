#pragma once
// Exact search for many queries in one pass over a block. A matrix product rules out most pairs; the rest are measured
// by `distances_to`, so the result is that of one scan per query. For background threads.
#include <span>

#include "storage/index/graph_search.hpp"

namespace waggle {

struct batch_query {
  const prepared_query* query;
  std::uint32_t without;  ///< a row to leave out, or `no_row`
  top_k* nearest;
};

/// Offers each query the rows of `block` that are not `skipped`.
void scan_batch(const vector_block& block, std::span<const batch_query> queries, row_predicate skipped);

}  // namespace waggle
