#pragma once
// Where the writer of a backup gets the graphs of its shards (ADR 0040).
#include "storage/backup/native_writer.hpp"

namespace waggle {

struct node_services;

/// Whether all nodes know of graphs in backups and in the log.
bool carries_graphs(const node_services& node);
/// This node's segment files, if so. `node` outlives it.
graph_source own_graphs(const node_services& node);

}  // namespace waggle
