#pragma once
// Searches the named vectors that hold a graph's vector indexes. Any thread.
#include <cstdint>

#include "actors/cypher/graph_session.hpp"

namespace waggle::ops {

/// The graph's collection with its shard loaded. Null if no vector index of that version is filled.
reply<reader_ptr> open_vector_indexes(graph_session& session, const graph_version& version);

/// A `graph_query::candidate_source`.
struct vector_candidates {
  const collection_reader& points;
  /// The committed version that the statement builds on.
  const graph_version& base;
  /// What its transaction has changed since.
  const graph_query::graph_changes& changed;

  bool operator()(const graph_query::index_definition& index, std::span<const float> query, std::size_t k,
                  std::vector<graph_query::entity_id>& candidates) const;
};

}  // namespace waggle::ops
