#pragma once
// Where the writer of a backup gets the graphs of its shards (ADR 0040).
#include "storage/backup/native_writer.hpp"

namespace waggle {

struct node_services;

/// This node's segment files. `node` outlives it.
graph_source own_graphs(const node_services& node);

}  // namespace waggle
