#pragma once
// The graph's operations with the short results of MCP's tools. The handler's executor.
#include <string>
#include <string_view>

#include "net/rest/handler.hpp"

namespace waggle::graph_front {

/// A list that would make a tool's result longer ends early.
inline constexpr std::size_t tool_result_bytes_max = std::size_t{1} << 20;

enum class graph_tool : std::uint8_t { statement, new_node, new_relationship, traversal, statistics };

/// `arguments` fit the tool's schema. `version` is the node's.
ops::reply<std::string> run_graph_tool(rest::handler_context& admitted, graph_tool tool, rest::json_members arguments,
                                       std::string_view version);

}  // namespace waggle::graph_front
