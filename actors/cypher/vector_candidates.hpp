#pragma once
// Searches the named vectors that hold a graph's vector indexes. Any thread.
#include "actors/cypher/graph_session.hpp"

namespace waggle::ops {

struct vector_indexes {
  /// The graph's collection with its shard loaded. Null if it cannot be searched, and statements scan.
  reader_ptr points;
  /// The version whose vectors it has.
  graph_version_ptr indexed;

  /// For a statement that starts from `seen`, which may be older or newer. Both outlive the result. In a job; it may
  /// throw `work_stopped`.
  graph_query::candidate_source candidates_for(const graph_query::memory_graph& seen) const;
};

/// Without points if no vector index of that version is filled.
reply<vector_indexes> open_vector_indexes(graph_session& session, const graph_version& version);

}  // namespace waggle::ops
