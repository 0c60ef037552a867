#pragma once
// Estimates of how many rows a step yields, from the graph's counts and from fixed guesses. They choose between plans
// and never change a result. One thread.
#include "graph_query/store/graph.hpp"
#include "graph_query/syntax/clauses.hpp"

namespace waggle::graph_query {

/// Counts are at least 10, because a statement that is planned on an empty graph may fill it.
double estimated_nodes(const graph& g);
double estimated_nodes(const graph& g, const symbol& label);
double estimated_relationships(const graph& g, const std::vector<symbol>& types);

/// The matches of a relationship pattern from one of `start_nodes` nodes, among which its relationships are spread.
double estimated_fan_out(const graph& g, const relationship_pattern& pattern, double start_nodes);

/// The share of rows for which a condition holds.
double estimated_selectivity(const graph& g, const expression& condition);

inline constexpr double guessed_list_size = 25;

}  // namespace waggle::graph_query
