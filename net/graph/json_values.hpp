#pragma once
// Cypher's values as the JSON of requests and responses. Both directions spend the thread's `graph_query::budget`, and
// may throw `query_error`. Any thread.
#include "base/json.hpp"
#include "base/text_out.hpp"
#include "graph_query/store/graph.hpp"

namespace waggle::graph_front {

/// Null for a missing member.
graph_query::value value_of(const json_value& json);

void write_value(json_writer& w, const graph_query::graph& g, const graph_query::value& v);
/// A deleted node or relationship has none.
void write_properties(json_writer& w, const graph_query::graph& g, const graph_query::value& entity);

}  // namespace waggle::graph_front
