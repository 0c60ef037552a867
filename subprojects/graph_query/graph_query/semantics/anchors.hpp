#pragma once
// Whether a MATCH stays in the part of the graph that is connected to its input. Pure; any thread.
#include <vector>

#include "graph_query/syntax/clauses.hpp"

namespace waggle::graph_query {

/// True if its rows and its errors tell only of entities that a path connects to a variable from before the clause.
/// `match` is bound, and has declared `introduced`.
bool is_anchored(const match_clause& match, const std::vector<slot>& introduced);

}  // namespace waggle::graph_query
