#pragma once
// Turns a bound query into operators. Clauses keep their order; within a MATCH, the cheapest order that is found wins.
// The plan refers to the syntax tree, and to indexes by name. One thread.
#include <vector>

#include "graph_query/planner/plan_builder.hpp"

namespace waggle::graph_query {

/// Into an empty plan.
void plan_query(const query& q, plan_builder& plan, duplicates rows = duplicates::matter);

void plan_match(const match_clause& match, const std::vector<slot>& introduced, plan_builder& plan, duplicates rows);

/// Answers a MATCH and the aggregates of the next clause from the graph's counts, if they tell. Into an empty plan.
bool plan_count(const clause& first, const clause& second, plan_builder& plan);

}  // namespace waggle::graph_query
