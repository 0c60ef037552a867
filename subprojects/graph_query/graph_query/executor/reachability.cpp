#include <unordered_map>
#include <utility>

#include "graph_query/executor/traversal.hpp"

namespace waggle::graph_query {
namespace {

struct discovery {
  std::size_t depth;
  /// The relationship by which its shortest path leaves the start.
  entity_id branch;
};

/// Visits, breadth first and once each, the nodes at which a trail from `start` can end.
bool for_each_reachable(const traversal& t, entity_id start, context& c, graph::id_visitor visit) {
  constexpr std::size_t bytes_per_node = 64;
  constexpr entity_id no_branch = -1;
  const auto& pattern = *t.pattern;
  const allowed_edges edges(t, c);
  std::unordered_map<entity_id, discovery> seen{{start, {0, no_branch}}};
  std::vector<entity_id> queue{start};
  reservation memory;
  bool start_is_visited = pattern.min_length == 0;
  if (start_is_visited && !visit(start)) return false;
  for (std::size_t next = 0; next < queue.size(); ++next) {
    const auto here = seen.at(queue[next]);
    if (here.depth == pattern.max_length) break;
    const bool wanted = edges.visit(queue[next], false, [&](const edge& e) {
      const auto [there, is_new] =
          seen.try_emplace(e.neighbour, discovery{here.depth + 1, next == 0 ? e.relationship : here.branch});
      if (is_new) {
        memory.add(bytes_per_node);
        queue.push_back(e.neighbour);
        return visit(e.neighbour);
      }
      // A trail returns to the start by another relationship than it left by, or, if it may go backwards, down another
      // branch of the search.
      const bool joins_branches = pattern.way == direction::both && there->second.branch != here.branch;
      const bool closes_cycle = e.relationship != here.branch && (e.neighbour == start || joins_branches);
      if (start_is_visited || !closes_cycle || here.depth + there->second.depth >= pattern.max_length) return true;
      start_is_visited = true;
      return visit(start);
    });
    if (!wanted) return false;
  }
  return true;
}

}  // namespace

row_step expand_reachable(traversal t) {
  return [t = std::move(t)](context& c, consumer emit) {
    const auto start = c.row[t.from].id();
    if (t.to_is_bound)
      return for_each_reachable(t, start, c, [&](entity_id node) { return node != c.row[t.to].id(); }) || emit();
    return for_each_reachable(t, start, c, [&](entity_id node) {
      c.row[t.to] = value::node(node);
      return emit();
    });
  };
}

}  // namespace waggle::graph_query
