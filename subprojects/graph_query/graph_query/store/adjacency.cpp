#include "graph_query/store/adjacency.hpp"

#include "graph_query/budget.hpp"

namespace waggle::graph_query {

adjacency::packed_edge adjacency::packed_edge::of(const edge& e) {
  return {e.type, static_cast<std::uint16_t>(e.relationship >> 32), static_cast<std::uint16_t>(e.neighbour >> 32),
          static_cast<std::uint32_t>(e.relationship), static_cast<std::uint32_t>(e.neighbour)};
}

edge adjacency::packed_edge::unpacked() const {
  return {entity_id{relationship_high} << 32 | relationship_low, type, entity_id{neighbour_high} << 32 | neighbour_low};
}

bool adjacency::packed_edge::operator<(const packed_edge& other) const {
  return type != other.type ? type < other.type : unpacked().relationship < other.unpacked().relationship;
}

void adjacency::count_dense(entity_id node, const edge& e, std::int64_t change) {
  for (const auto type : {e.type, no_token}) {
    bool is_unused = false;
    dense_.update({node, type}, [&](edge_counts& counts) {
      counts.loops += e.neighbour == node ? change : 0;
      is_unused = (counts.all += change) == 0;
    });
    if (is_unused) dense_.erase({node, type});
  }
}

void adjacency::add(entity_id node, const edge& e) {
  by_node_.update(static_cast<std::uint64_t>(node), [&](edge_set& edges) {
    if (edges.empty()) ++nodes_;
    edges.put(packed_edge::of(e), {});
    if (edges.size() > dense_min) count_dense(node, e, 1);
    if (edges.size() != dense_min) return;
    edges.scan([&](const packed_edge& stored, no_value) {
      count_dense(node, stored.unpacked(), 1);
      return true;
    });
  });
  ++edges_;
}

void adjacency::remove(entity_id node, const edge& e) {
  by_node_.update(static_cast<std::uint64_t>(node), [&](edge_set& edges) {
    if (edges.size() > dense_min) count_dense(node, e, -1);
    if (edges.size() == dense_min) {
      edges.scan([&](const packed_edge& stored, no_value) {
        count_dense(node, stored.unpacked(), -1);
        return true;
      });
    }
    edges.erase(packed_edge::of(e));
    if (edges.empty()) --nodes_;
  });
  --edges_;
}

std::int64_t adjacency::estimate(entity_id node, std::span<const token> types) const {
  const auto* edges = by_node_.find(static_cast<std::uint64_t>(node));
  const auto all = edges ? edges->size() : 0;
  return all < dense_min ? static_cast<std::int64_t>(all) : count(node, types, false);
}

std::int64_t adjacency::count(entity_id node, std::span<const token> types, bool skip_loops) const {
  std::int64_t total = 0;
  const auto add_type = [&](token type) {
    const auto* counts = dense_.find(std::pair(node, type));
    if (counts) total += counts->all - (skip_loops ? counts->loops : 0);
  };
  if (!dense_.find(std::pair(node, no_token))) {
    visit(node, types, skip_loops, [&](const edge&) { return ++total > 0; });
  } else if (types.empty()) {
    add_type(no_token);
  } else {
    budget::spend(types.size());
    for (const auto type : types)
      if (type != no_token) add_type(type);
  }
  return total;
}

bool adjacency::visit(entity_id node, std::span<const token> types, bool skip_loops,
                      function_ref<bool(const edge&)> visitor) const {
  budget::spend(1 + types.size());
  const auto* edges = by_node_.find(static_cast<std::uint64_t>(node));
  if (!edges) return true;
  const auto visit_one = [&](const packed_edge& stored, no_value) {
    budget::spend();
    const auto e = stored.unpacked();
    return (skip_loops && e.neighbour == node) || visitor(e);
  };
  if (types.empty()) return edges->scan(visit_one);
  bool wanted = true;
  for (const auto type : types) {
    edges->scan([&](const packed_edge& stored) { return stored.type < type; },
                [&](const packed_edge& stored, no_value) {
                  if (stored.type != type) return false;
                  wanted = visit_one(stored, {});
                  return wanted;
                });
    if (!wanted) return false;
  }
  return true;
}

void adjacency::prefetch(std::span<const entity_id> nodes) const {
  for (const auto node : nodes) by_node_.prefetch(static_cast<std::uint64_t>(node));
  for (const auto node : nodes)
    if (const auto* edges = by_node_.find(static_cast<std::uint64_t>(node))) edges->prefetch_root();
}

std::size_t adjacency::heap_bytes() const {
  return by_node_.heap_bytes() + edges_ * (sizeof(packed_edge) + sizeof(packed_edge) / 8) + nodes_ * 16 +
         dense_.size() * 40;
}

}  // namespace waggle::graph_query
