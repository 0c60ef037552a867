#include <algorithm>
#include <optional>
#include <utility>

#include "graph_query/executor/evaluator.hpp"
#include "graph_query/executor/hash_tables.hpp"
#include "graph_query/executor/traversal.hpp"

namespace waggle::graph_query {
namespace {

using trail_visitor = function_ref<bool(std::span<const edge>)>;

/// One half of a bidirectional breadth-first search. It remembers the shortest ways back to its origin.
class search_front {
 public:
  search_front(entity_id origin, bool backward) : backward_(backward), nodes_{origin}, first_links_{none} {
    reached_.insert(origin);
  }

  std::span<const entity_id> frontier() const { return std::span(nodes_).subspan(frontier_start_); }
  std::size_t depth() const { return depth_; }
  bool has_reached(entity_id node) const { return reached_.find(node) != id_table::absent; }

  /// Returns whether it has met the other front. With `wants_one`, it stops there and keeps one way to each node.
  bool advance(const allowed_edges& edges, const search_front& other, bool wants_one) {
    ++depth_;
    bool has_met = false;
    const auto next_start = nodes_.size();
    const auto first = std::exchange(frontier_start_, next_start);
    for (auto i = first; i < next_start && !(wants_one && has_met); ++i) {
      edges.look_ahead(std::span(nodes_).subspan(first, next_start - first), i - first, backward_);
      const auto node = nodes_[i];
      edges.visit(node, backward_, [&](const edge& e) {
        const auto [number, is_new] = reached_.insert(e.neighbour);
        if (is_new) {
          nodes_.push_back(e.neighbour);
          first_links_.push_back(none);
          has_met = has_met || other.has_reached(e.neighbour);
        } else if (wants_one || number < next_start) {
          return true;
        }
        links_.push_back({{e.relationship, e.type, node}, std::exchange(first_links_[number], links_.size())});
        memory_.grow_to(links_.capacity() * sizeof(link) + nodes_.capacity() * 2 * sizeof(entity_id));
        return !(wants_one && has_met);
      });
    }
    return has_met;
  }

  /// Visits the shortest routes from a node that was reached to the origin.
  bool for_each_route(entity_id node, trail_visitor visit) const {
    std::vector<std::size_t> chosen;
    std::vector<edge> route;
    for (auto next = first_links_[reached_.find(node)];;) {
      for (; next != none; next = first_links_[reached_.find(route.back().neighbour)]) {
        chosen.push_back(next);
        route.push_back(links_[next].back);
      }
      budget::spend(1 + route.size());
      if (!visit(route)) return false;
      for (; next == none; chosen.pop_back(), route.pop_back()) {
        if (chosen.empty()) return true;
        next = links_[chosen.back()].alternative;
      }
    }
  }

 private:
  static constexpr std::size_t none = SIZE_MAX;
  struct link {
    edge back;
    std::size_t alternative;
  };

  bool backward_;
  std::size_t depth_ = 0;
  id_table reached_;
  /// Both by the numbers of `reached_`. The frontier is their end.
  std::vector<entity_id> nodes_;
  std::vector<std::size_t> first_links_;
  std::size_t frontier_start_ = 0;
  std::vector<link> links_;
  reservation memory_;
};

/// Visits the paths of the least length and returns that length, if there are any. Only their relationships are set.
std::optional<std::size_t> for_each_shortest(const traversal& t, const allowed_edges& edges, context& c, bool wants_one,
                                             trail_visitor visit) {
  search_front forward(c.row[t.from].id(), false);
  search_front backward(c.row[t.to].id(), true);
  auto* moved = &forward;
  auto* other = &backward;
  const auto is_meeting = [&](entity_id node) { return other->has_reached(node); };
  for (bool has_met = is_meeting(c.row[t.from].id()); !has_met;) {
    if (moved->frontier().empty() || forward.depth() + backward.depth() == t.pattern->max_length) return std::nullopt;
    if (other->frontier().size() < moved->frontier().size()) std::swap(moved, other);
    has_met = moved->advance(edges, *other, wants_one);
  }
  for (const auto meeting : moved->frontier()) {
    const bool wanted = !is_meeting(meeting) || forward.for_each_route(meeting, [&](std::span<const edge> head) {
      return backward.for_each_route(meeting, [&](std::span<const edge> tail) {
        std::vector<edge> trail(head.rbegin(), head.rend());
        trail.insert(trail.end(), tail.begin(), tail.end());
        return visit(trail);
      });
    });
    if (!wanted) break;
  }
  return forward.depth() + backward.depth();
}

}  // namespace

row_step find_shortest_paths(traversal t, const path_pattern& path, std::vector<const expression*> conditions) {
  return [t = std::move(t), &path, conditions = std::move(conditions)](context& c, consumer emit) {
    const auto start = c.row[t.from].id();
    const auto end = c.row[t.to].id();
    if (start == end && t.pattern->min_length > 0)
      fail_at(path.id.at, errors::same_endpoints,
              "A shortest path needs two different nodes; add WHERE a <> b, or allow the length 0");
    const allowed_edges edges(t, c);
    if (!edges.allows_node(start) || !edges.allows_node(end)) return true;
    bool found = false;
    bool wanted = true;
    const auto offer = [&](std::span<const edge> trail) {
      bind_trail(t, trail, c);
      if (path.id.variable != no_slot) c.row[path.id.variable] = path_value(path, c);
      if (!std::ranges::all_of(conditions, [&](const expression* e) { return holds(*e, c); })) return true;
      found = true;
      wanted = emit();
      return wanted && path.selector == path_selector::all_shortest;
    };
    const bool wants_one = path.selector == path_selector::shortest && conditions.empty();
    const auto shortest = for_each_shortest(t, edges, c, wants_one, offer);
    // A condition on the whole path may fail for all of those. Then longer trails are tried, length by length.
    bool any_trail = shortest.has_value();
    for (auto length = shortest.value_or(0) + 1; !found && any_trail && length <= t.pattern->max_length; ++length) {
      any_trail = false;
      for_each_trail(t, length, length, c, [&](std::span<const edge> trail) {
        any_trail = true;
        return trail.back().neighbour != end || offer(trail);
      });
    }
    return wanted;
  };
}

}  // namespace waggle::graph_query
