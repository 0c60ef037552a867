#pragma once
// What a transaction has read and changed, as its commit needs it. One thread at a time.
#include <memory>

#include "graph_query/store/read_set.hpp"
#include "graph_query/store/writer.hpp"
#include "storage/graph/version.hpp"

namespace waggle {

struct uncommitted_work {
  /// A committed version.
  graph_version_ptr base;
  /// With its own changes.
  std::shared_ptr<const graph_query::memory_graph> data = nullptr;
  graph_query::graph_changes changes = {};
  graph_query::read_set reads = {};
};

}  // namespace waggle
