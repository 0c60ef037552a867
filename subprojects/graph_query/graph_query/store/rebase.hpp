#pragma once
// Moves a transaction from its snapshot onto a newer version. If nothing that it has read has changed, it could as well
// have run there, so the order of commits is a serial order. One thread.
#include <memory>

#include "graph_query/store/memory_graph.hpp"
#include "graph_query/store/read_set.hpp"
#include "graph_query/store/writer.hpp"

namespace waggle::graph_query {

struct transaction_work {
  const memory_graph& base;
  /// `base` with the changes.
  const memory_graph& own;
  const graph_changes& changes;
  const read_set& reads;
};

/// `newest` with the changes, or null for a conflict. The names that the transaction added may get other tokens.
std::unique_ptr<memory_graph> rebase(const transaction_work& work, const std::shared_ptr<const memory_graph>& newest);

}  // namespace waggle::graph_query
