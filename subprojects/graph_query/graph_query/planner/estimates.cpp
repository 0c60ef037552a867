#include "graph_query/planner/estimates.hpp"

#include <algorithm>
#include <cmath>

namespace waggle::graph_query {
namespace {

double at_least_ten(std::int64_t count) { return static_cast<double>(std::max<std::int64_t>(count, 10)); }

}  // namespace

double estimated_nodes(const graph& g) { return at_least_ten(g.count(entity_kind::node)); }

double estimated_nodes(const graph& g, const symbol& label) {
  return at_least_ten(g.count(entity_kind::node, g.find_token(label.text)));
}

double estimated_relationships(const graph& g, const std::vector<symbol>& types) {
  auto count = types.empty() ? g.count(entity_kind::relationship) : 0;
  for (const auto& type : types) count += g.count(entity_kind::relationship, g.find_token(type.text));
  return at_least_ten(count);
}

double estimated_fan_out(const graph& g, const relationship_pattern& pattern, double start_nodes) {
  const auto ends = estimated_relationships(g, pattern.types) * (pattern.way == direction::both ? 2 : 1);
  // Longer trails would only make every alternative equally large.
  constexpr std::size_t longest_counted = 4;
  const auto longest = std::min(pattern.max_length, longest_counted);
  double trails = 0;
  for (auto length = std::min(pattern.min_length, longest); length <= longest; ++length)
    trails += std::pow(ends / start_nodes, static_cast<double>(length));
  return trails;
}

double estimated_selectivity(const graph& g, const expression& condition) {
  switch (condition.kind) {
    case expression_kind::has_labels: {
      const auto& test = condition.operand(1);
      return test.kind == expression_kind::label ? estimated_nodes(g, test.name) / estimated_nodes(g) : 0.5;
    }
    case expression_kind::comparison:
      if (condition.comparators[0] == comparator::equal) return 0.05;
      return condition.comparators[0] == comparator::not_equal ? 0.95 : 0.3;
    case expression_kind::in:
    case expression_kind::starts_with:
    case expression_kind::ends_with:
    case expression_kind::contains:
    case expression_kind::matches: return 0.2;
    default: return 0.75;
  }
}

}  // namespace waggle::graph_query
