#pragma once
// Cypher's values as PackStream, with the structures of Bolt 5. Both directions spend from the thread's
// `graph_query::budget`, which may throw. Any thread.
#include <span>
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "graph_query/store/graph.hpp"
#include "graph_query/values/value.hpp"
#include "net/bolt/media_type.hpp"

namespace waggle::bolt {

/// Exactly one value, from untrusted bytes. VALIDATION_ERROR says what is malformed or unsupported.
result<graph_query::value> unpack(std::string_view bytes);

/// A deleted node or relationship has no labels and properties, and its end nodes are -1.
void pack(std::string& out, const graph_query::graph& g, const graph_query::value& v);
void pack_list(std::string& out, const graph_query::graph& g, std::span<const graph_query::value> items);

}  // namespace waggle::bolt
