#pragma once
// Operators that filter, compute, sort and combine rows without looking at the graph's structure. The syntax tree
// outlives them.
#include <utility>
#include <vector>

#include "graph_query/executor/plan.hpp"
#include "graph_query/syntax/clauses.hpp"

namespace waggle::graph_query {

row_step filter_rows(std::vector<const expression*> conditions);
row_step project(std::vector<const projection_item*> items);
row_step unwind(const unwind_clause& clause);
row_step call_procedure(const call_clause& clause);

stream_step distinct_rows(std::vector<slot> key);
/// Binds the grouping keys and the aggregates. Groups come in the order of their first rows.
stream_step aggregate_rows(const projection_clause& clause);
/// Stable. It keeps only `carried` of each row, and with a constant LIMIT only the rows that can be within it.
stream_step sort_rows(const projection_clause& clause, std::vector<slot> carried);
/// The same for rows that come in the order of the first key.
stream_step sort_ties(const projection_clause& clause, std::vector<slot> carried);
stream_step skip_and_limit(const projection_clause& clause);

/// Runs the branch for each row. If it yields nothing, the row goes on with nulls in `introduced`.
row_step optional_branch(plan_ptr branch, std::vector<slot> introduced);
/// One plan per part of the query.
row_step concatenate(const query& q, std::vector<plan_ptr> parts);

struct join_key {
  const expression* probe;
  const expression* build;
};
/// Runs `build` once, when the first row comes, and pairs rows whose keys are equivalent. It reads nothing of the
/// input.
stream_step hash_join(plan_ptr build, std::vector<slot> built_slots, std::vector<join_key> keys);

}  // namespace waggle::graph_query
