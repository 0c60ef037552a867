#include "actors/backup/graph_source.hpp"

#include "actors/protocol/services.hpp"

namespace waggle {

bool carries_graphs(const node_services& node) {
  constexpr std::uint32_t known_since = 7;  // peer_wire::speaks
  return node.all_speak(known_since);
}

graph_source own_graphs(const node_services& node) {
  if (!carries_graphs(node)) return {};
  return [&node](const graph_piece_place& place) { return read_graph_piece(shard_directory(node, place.shard), place); };
}

}  // namespace waggle
