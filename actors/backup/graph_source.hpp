#pragma once
// Where the writer of a backup gets the graphs of its shards (ADR 0040).
#include <functional>

#include "storage/segment/carried_graph.hpp"

namespace waggle {

struct node_services;

/// As `read_graph_piece`; blocks. Empty: a file without graphs, which earlier programs read, too.
using graph_source = std::function<result<std::string>(const graph_piece_place&)>;

/// Whether all nodes know of graphs in backups and in the log.
bool carries_graphs(const node_services& node);
/// This node's segment files, if so. `node` outlives it.
graph_source own_graphs(const node_services& node);

}  // namespace waggle
