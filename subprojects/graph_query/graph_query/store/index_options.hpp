#pragma once
// An index's settings as the map of OPTIONS, in both directions. Pure; any thread.
#include <string_view>

#include "graph_query/store/graph.hpp"

namespace waggle::graph_query {

/// `options` is null if there are none. Fails for one that an index of this kind does not have.
void apply_options(index_definition& index, const value& options);
value options_of(const index_definition& index);

/// Such as "RANGE".
std::string_view name_of(index_kind kind);
/// The name that Neo4j gives to its implementation.
std::string_view provider_of(index_kind kind);

}  // namespace waggle::graph_query
