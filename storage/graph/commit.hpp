#pragma once
// Turns what a transaction has changed into the operations of one log entry. Any thread; both functions may throw
// `query_error` and `work_stopped`.
#include <cstddef>
#include <memory>
#include <vector>

#include "graph_query/store/writer.hpp"
#include "storage/graph/version.hpp"
#include "storage/log/operation.hpp"

namespace waggle {

struct graph_commit {
  graph_version_ptr base, version;
  /// The first is a `commit_graph_op`.
  std::vector<operation> ops;
  std::size_t bytes = 0;
  /// The embeddings that it stores for the first time, with their entities.
  std::vector<std::pair<entity_key, graph_query::value>> embeddings = {};
};

struct commit_options {
  /// Of one node or relationship, as a backup may hold it.
  std::size_t payload_bytes_max = 0;
  /// Of new vector indexes.
  hnsw_params hnsw;
  /// Nodes and relationships that one transaction may write. Deleted ones do not count.
  std::size_t entities_max = SIZE_MAX;
};

/// If the transaction creates or drops a vector index, the commit includes the first step of its rewrite.
graph_commit make_commit(const graph_version_ptr& base, std::shared_ptr<const graph_query::memory_graph> after,
                         const graph_query::graph_changes& changes, const commit_options& options);
/// The next step of `base->schema->pending`, or else of `base->unconverted`. It changes nothing that a statement can
/// see.
graph_commit make_rewrite_step(const graph_version_ptr& base, const commit_options& options);

/// Of the collection that holds a graph.
collection_config graph_collection_config();

}  // namespace waggle
