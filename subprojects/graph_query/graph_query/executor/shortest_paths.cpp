#include <algorithm>
#include <optional>
#include <unordered_map>
#include <utility>

#include "graph_query/executor/evaluator.hpp"
#include "graph_query/executor/traversal.hpp"

namespace waggle::graph_query {
namespace {

using trail_visitor = function_ref<bool(std::span<const edge>)>;

/// One half of a bidirectional breadth-first search. It remembers every shortest way back to its origin.
class search_front {
 public:
  search_front(entity_id origin, bool backward) : backward_(backward), frontier_{origin} { reached_[origin] = {}; }

  const std::vector<entity_id>& frontier() const { return frontier_; }
  std::size_t depth() const { return depth_; }
  bool has_reached(entity_id node) const { return reached_.contains(node); }

  void advance(const allowed_edges& edges) {
    ++depth_;
    for (const auto node : std::exchange(frontier_, {})) {
      edges.visit(node, backward_, [&](const edge& e) {
        const auto [entry, is_new] = reached_.try_emplace(e.neighbour, arrival{depth_, none});
        if (entry->second.depth != depth_) return true;
        if (is_new) frontier_.push_back(e.neighbour);
        memory_.add(2 * sizeof(link) + (is_new ? 4 * sizeof(arrival) : 0));
        links_.push_back({{e.relationship, e.type, node}, std::exchange(entry->second.first_link, links_.size())});
        return true;
      });
    }
  }

  /// Visits the shortest routes from a node that was reached to the origin.
  bool for_each_route(entity_id node, trail_visitor visit) const {
    std::vector<std::size_t> chosen;
    std::vector<edge> route;
    for (auto next = reached_.at(node).first_link;;) {
      for (; next != none; next = reached_.at(route.back().neighbour).first_link) {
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
  struct arrival {
    std::size_t depth = 0;
    std::size_t first_link = none;
  };
  struct link {
    edge back;
    std::size_t alternative;
  };

  bool backward_;
  std::size_t depth_ = 0;
  std::vector<entity_id> frontier_;
  std::unordered_map<entity_id, arrival> reached_;
  std::vector<link> links_;
  reservation memory_;
};

/// Visits the paths of the least length and returns that length, if there are any. Only their relationships are set.
std::optional<std::size_t> for_each_shortest(const traversal& t, const allowed_edges& edges, context& c,
                                             trail_visitor visit) {
  search_front forward(c.row[t.from].id(), false);
  search_front backward(c.row[t.to].id(), true);
  auto* moved = &forward;
  auto* other = &backward;
  const auto is_meeting = [&](entity_id node) { return other->has_reached(node); };
  while (std::ranges::none_of(moved->frontier(), is_meeting)) {
    if (moved->frontier().empty() || forward.depth() + backward.depth() == t.pattern->max_length) return std::nullopt;
    if (other->frontier().size() < moved->frontier().size()) std::swap(moved, other);
    moved->advance(edges);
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
    const auto shortest = for_each_shortest(t, edges, c, offer);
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
