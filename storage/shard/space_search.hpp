#pragma once
// Searches by a named vector, or by a default vector that some points lack (ADR 0076). Threads as in shard_view.hpp.
#include "storage/shard/shard_view.hpp"

namespace waggle {

/// Of local shards, the views of the rows that have a vector of `space`; null stands for the default vector. None if
/// `shards` are those views already.
std::optional<std::vector<shard_view::view_ptr>> views_in_space(shard_view::views shards, const vector_space* space);

/// An exact search by a sparse vector or a multivector, of views that `views_in_space` has given.
search_hits search_exactly(shard_view::views in_space, const vector_query& query);

/// Of local shards: the rows of `query.idf_corpus` that have the sparse vector, and of those how many have each index.
text_statistics sparse_statistics(shard_view::views shards, const vector_query& query);

/// The query's values times the inverse document frequencies of their indices, over all shards.
std::vector<float> weighted_by_idf(shard_view::views shards, const vector_query& query);

}  // namespace waggle
