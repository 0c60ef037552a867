#pragma once
// Imports the graph of a tenant's export, whose lines are the graph's points (docs/internals/formats/graph.md).
// One thread at a time.
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "tools/wagglectl/graph/graph_source.hpp"

namespace waggle::ctl {

inline constexpr std::string_view graph_export_file = "#graph.jsonl";
/// Relationships find their nodes by external id, so a node without one has such an id during the import.
inline constexpr std::string_view temporary_id_prefix = "waggle-export:";

/// Consumes nothing.
bool is_graph_export(buffered_input& in);
std::unique_ptr<graph_source> make_export_source(source_argument argument, std::vector<graph_file> files,
                                                 source_settings& settings);
/// The Cypher expression for the value of a property of the kind `tagged`.
std::string untagged(const std::string& property);

}  // namespace waggle::ctl
