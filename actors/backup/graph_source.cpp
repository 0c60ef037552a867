#include "actors/backup/graph_source.hpp"

#include "actors/protocol/services.hpp"

namespace waggle {

graph_source own_graphs(const node_services& node) {
  return [&node](const graph_piece_place& place) { return read_graph_piece(shard_directory(node, place.shard), place); };
}

}  // namespace waggle
