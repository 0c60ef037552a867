#include <algorithm>
#include <optional>
#include <utility>

#include "graph_query/planner/partial_match.hpp"
#include "graph_query/planner/planner.hpp"

namespace waggle::graph_query {
namespace {

/// How many starting points are worked out in full. It bounds the planning of large patterns.
constexpr std::size_t starts_tried = 8;

struct starting_point {
  sought_element element;
  access_path path;
  double promise;
};

std::vector<starting_point> starting_points(const pattern_graph& pattern, const partial_match& match) {
  std::vector<starting_point> starts;
  for (const auto& element : match.unbound()) {
    auto path = match.access_path_to(element);
    if (!path) continue;
    const auto promise = path->cost() / static_cast<double>(1 + pattern.predicates_on(element.target.variable).size());
    starts.push_back({element, std::move(*path), promise});
  }
  std::stable_sort(starts.begin(), starts.end(), [](const auto& a, const auto& b) { return a.promise < b.promise; });
  if (starts.size() > starts_tried) starts.resize(starts_tried);
  return starts;
}

/// Adds one connected part of the pattern: once per row of what is matched so far, or once in all by a hash join.
partial_match cheapest_extension(const pattern_graph& pattern, const partial_match& match,
                                 const std::vector<starting_point>& starts) {
  std::optional<partial_match> best;
  const auto offer = [&](partial_match candidate) {
    if (!best || candidate.plan().cost() < best->plan().cost()) best = std::move(candidate);
  };
  for (const auto& start : starts) {
    auto nested = match;
    nested.start_at(start.element, start.path);
    offer(std::move(nested));
    if (match.plan().rows() <= 1) continue;
    partial_match build(pattern, match.plan().branch(), true);
    const auto path = build.access_path_to(start.element);
    if (!path) continue;
    build.start_at(start.element, *path);
    if (auto joined = match; joined.join(build)) offer(std::move(joined));
  }
  return std::move(best).value();
}

partial_match completed(const pattern_graph& pattern, partial_match partial) {
  for (auto starts = starting_points(pattern, partial); !starts.empty(); starts = starting_points(pattern, partial))
    partial = cheapest_extension(pattern, partial, starts);
  partial.finish();
  return partial;
}

}  // namespace

bool plan_match(const match_clause& match, const std::vector<slot>& introduced, plan_builder& plan, duplicates rows,
                const wanted_order* order) {
  const pattern_graph pattern(match, introduced, rows);
  const partial_match given(pattern, plan, false);
  const auto cheapest = completed(pattern, given).plan();
  for (auto element : order ? given.unbound() : std::vector<sought_element>()) {
    element.order = order;
    // What the given nodes lead to may be several rows, and each would begin the order again.
    const auto path = element.target.variable == order->variable && !given.has_expanded()
                          ? given.access_path_to(element)
                          : std::nullopt;
    if (!path) continue;
    auto in_order = given;
    in_order.start_at(element, *path);
    const auto ordered = completed(pattern, in_order).plan();
    const auto share_read = std::min(order->rows / ordered.rows(), 1.0);
    if ((ordered.cost() - plan.cost()) * share_read > cheapest.cost() - plan.cost() + cheapest.rows()) break;
    plan = ordered;
    return true;
  }
  plan = cheapest;
  return false;
}

}  // namespace waggle::graph_query
