#pragma once
// Each node's relationships in one direction, by type and then by id. Copies share their pages. Any threads may read
// and copy one that nobody changes.
#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>

#include "graph_query/store/graph.hpp"
#include "graph_query/store/persistent_array.hpp"
#include "graph_query/store/persistent_map.hpp"

namespace waggle::graph_query {

class adjacency {
 public:
  /// Ids are below this, so that an edge fits into 16 bytes.
  static constexpr entity_id id_limit = entity_id{1} << 48;

  void add(entity_id node, const edge& e);
  void remove(entity_id node, const edge& e);

  /// The edges of these types, or of all if there are none.
  bool visit(entity_id node, std::span<const token> types, bool skip_loops,
             function_ref<bool(const edge&)> visitor) const;
  /// How many `visit` would visit.
  std::int64_t count(entity_id node, std::span<const token> types, bool skip_loops) const;
  /// The same, or the number of all if the node has few.
  std::int64_t estimate(entity_id node, std::span<const token> types) const;
  void prefetch(std::span<const entity_id> nodes) const;
  std::size_t heap_bytes() const;

 private:
  struct packed_edge {
    token type = 0;
    std::uint16_t relationship_high = 0, neighbour_high = 0;
    std::uint32_t relationship_low = 0, neighbour_low = 0;

    static packed_edge of(const edge& e);
    edge unpacked() const;
    bool operator<(const packed_edge& other) const;
  };
  struct edge_counts {
    std::int64_t all = 0, loops = 0;
  };
  /// From so many edges on, a node's are counted as they change.
  static constexpr std::size_t dense_min = 64;
  void count_dense(entity_id node, const edge& e, std::int64_t change);

  using edge_set = persistent_map<packed_edge, no_value>;

  /// Small leaves, because writes touch scattered nodes, and a copied leaf takes a reference on each of its sets.
  persistent_array<edge_set, 224> by_node_;
  /// By node and type. `no_token` stands for all types.
  persistent_map<std::pair<entity_id, token>, edge_counts> dense_;
  std::size_t edges_ = 0;
  std::size_t nodes_ = 0;
};

}  // namespace waggle::graph_query
