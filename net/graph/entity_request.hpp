#pragma once
// The members that describe a node or a relationship in /data and /ingest. Faults stick in the decoder; all may throw
// `query_error`.
#include "storage/graph/external_ids.hpp"
#include "storage/json/decoder.hpp"

namespace waggle::graph_front {

/// Empty if the member is missing.
std::vector<std::string> read_names(rest::decoder& fields, std::string_view member);
graph_query::value_map read_properties(rest::decoder& fields);
/// A string, an integer, or null if the member is missing.
graph_query::value read_external_id(rest::decoder& fields, std::string_view member);
conflict_policy read_conflict_policy(rest::decoder& fields);
new_node read_node(rest::decoder& fields, std::string_view id_member, graph_query::graph_writer& writer);

}  // namespace waggle::graph_front
