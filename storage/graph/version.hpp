#pragma once
// One state of a tenant's graph, committed or about to be. Immutable; any thread.
#include <cstdint>
#include <memory>
#include <optional>

#include "graph_query/store/memory_graph.hpp"
#include "storage/graph/schema.hpp"

namespace waggle {

struct graph_version {
  /// As in `tenant_record::graph_stamp`.
  std::uint64_t stamp = 0;
  std::shared_ptr<const graph_query::memory_graph> data;
  /// Versions that share this object have the same indexes.
  std::shared_ptr<const graph_schema> schema;
  /// False while the store has no points of it.
  bool stored = false;
  std::uint64_t embeddings = 0;
  /// From this entity on, records of format 1 may hold lists that are to become embeddings.
  std::optional<entity_key> unconverted = {};
};
using graph_version_ptr = std::shared_ptr<const graph_version>;

}  // namespace waggle
