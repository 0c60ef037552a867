#include <utility>
#include <vector>

#include "graph_query/executor/hash_tables.hpp"
#include "graph_query/executor/traversal.hpp"

namespace waggle::graph_query {
namespace {

/// Visits, breadth first and once each, the nodes at which a trail from the start can end.
class reachable_nodes {
 public:
  reachable_nodes(const traversal& t, context& c, graph::id_visitor visit)
      : pattern_(*t.pattern),
        edges_(t, c),
        visit_(visit),
        start_(c.row[t.from].id()),
        seen_(c.data.next_id(entity_kind::node)),
        start_is_visited_(pattern_.min_length == 0) {}

  bool search() {
    if (start_is_visited_ && !visit_(start_)) return false;
    seen_.insert(start_);
    enqueue(start_, {0, no_branch});
    for (std::size_t first = 0, end = 0; first < queue_.size(); first = end) {
      end = queue_.size();
      for (auto next = first; next < end; ++next) {
        edges_.look_ahead(std::span(queue_).subspan(first, end - first), next - first, false);
        const auto here = discoveries_[next];
        if (!edges_.visit(queue_[next], false, [&](const edge& e) { return follow(here, e); })) return false;
      }
    }
    return true;
  }

 private:
  static constexpr entity_id no_branch = -1;

  struct discovery {
    std::size_t depth;
    /// The relationship by which its shortest path leaves the start.
    entity_id branch;
  };

  bool seeks_undirected_cycle() const { return !start_is_visited_ && pattern_.way == direction::both; }

  void enqueue(entity_id node, const discovery& found) {
    if (found.depth == pattern_.max_length) return;
    queue_.push_back(node);
    discoveries_.push_back(found);
    memory_.grow_to(queue_.capacity() * (sizeof(entity_id) + sizeof(discovery)));
    if (seeks_undirected_cycle()) places_.insert(node);
  }

  bool follow(const discovery& here, const edge& e) {
    if (seen_.insert(e.neighbour)) {
      enqueue(e.neighbour, {here.depth + 1, here.depth == 0 ? e.relationship : here.branch});
      return visit_(e.neighbour);
    }
    if (start_is_visited_ || !closes_cycle(here, e)) return true;
    start_is_visited_ = true;
    return visit_(start_);
  }

  /// A trail returns to the start by another relationship than it left by, or, if it may go backwards, down another
  /// branch of the search.
  bool closes_cycle(const discovery& here, const edge& e) const {
    if (e.relationship == here.branch) return false;
    if (e.neighbour == start_) return true;
    const auto place = places_.find(e.neighbour);
    return place != id_table::absent && discoveries_[place].branch != here.branch &&
           here.depth + discoveries_[place].depth < pattern_.max_length;
  }

  const relationship_pattern& pattern_;
  const allowed_edges edges_;
  graph::id_visitor visit_;
  entity_id start_;
  id_set seen_;
  /// The nodes from which a trail can go on.
  std::vector<entity_id> queue_;
  std::vector<discovery> discoveries_;
  /// In the queue, for as long as an undirected cycle is sought.
  id_table places_;
  bool start_is_visited_;
  reservation memory_;
};

}  // namespace

row_step expand_reachable(traversal t) {
  return [t = std::move(t)](context& c, consumer emit) {
    const auto is_elsewhere = [&](entity_id node) { return node != c.row[t.to].id(); };
    if (t.to_is_bound) return reachable_nodes(t, c, is_elsewhere).search() || emit();
    const auto arrive_at = [&](entity_id node) {
      c.row[t.to] = value::node(node);
      return emit();
    };
    return reachable_nodes(t, c, arrive_at).search();
  };
}

}  // namespace waggle::graph_query
