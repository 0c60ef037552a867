#pragma once
// Turns a bound query into operators. Clauses keep their order; within a MATCH, the cheapest order that is found wins.
// The plan refers to the syntax tree, and to indexes by name. One thread.
#include <vector>

#include "graph_query/planner/plan_builder.hpp"

namespace waggle::graph_query {

struct wanted_order;

/// Before planning: lets each MATCH know the conditions that later clauses put on its variables.
void rewrite_query(query& q);
/// Into an empty plan.
void plan_query(const query& q, plan_builder& plan, duplicates rows = duplicates::matter);

/// Returns whether the rows of each input row come in the order. That may be null.
bool plan_match(const match_clause& match, const std::vector<slot>& introduced, plan_builder& plan, duplicates rows,
                const wanted_order* order = nullptr);

/// Answers a MATCH and the aggregates of the next clause from the graph's counts, if they tell. Into an empty plan.
bool plan_count(const clause& first, const clause& second, plan_builder& plan);
/// The same for a COUNT subquery and the degree of a node.
bool plan_degree(expression& count, plan_builder& plan);

}  // namespace waggle::graph_query
