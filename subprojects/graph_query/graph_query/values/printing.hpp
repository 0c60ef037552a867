#pragma once
// Values as text. Pure; any thread.
#include <string>
#include <string_view>

#include "base/function_ref.hpp"
#include "graph_query/values/value.hpp"

namespace waggle::graph_query {

/// What `toString` returns for one of `types::scalar`.
std::string scalar_text(const value& v);

std::string in_backticks(std::string_view name);
/// In backticks, unless it is a plain identifier.
std::string quoted_name(std::string_view name);

/// In the notation of literals. Temporal values are strings. Nodes, relationships and paths are left to `graph_text`.
std::string literal_text(const value& v, function_ref<std::string(const value&)> graph_text);
/// Shows only the type of a node, relationship or path.
std::string literal_text(const value& v);

}  // namespace waggle::graph_query
