#pragma once
// Operators that change the graph. Each step here runs inside `barrier`, so no scan is under way while it writes.
// The syntax tree outlives them.
#include "graph_query/executor/plan.hpp"
#include "graph_query/syntax/clauses.hpp"

namespace waggle::graph_query {

/// Collects all input rows, runs the step on each, and only then passes its rows on. Earlier clauses thus see none of
/// its changes, and later clauses all of them. After the last clause of a query nothing is kept.
stream_step barrier(const clause& owner, row_step step, bool is_last);

row_step create_paths(const create_clause& clause);
row_step set_items(const set_clause& clause);
row_step delete_entities(const delete_clause& clause);
/// Each row sees what the rows before it created.
row_step merge_path(const clause& owner, plan_ptr match);
row_step for_each_element(const foreach_clause& clause, plan_ptr body);
row_step change_schema(const schema_clause& clause);

}  // namespace waggle::graph_query
