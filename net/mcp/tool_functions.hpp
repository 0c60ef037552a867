#pragma once
// The functions of the MCP tools, to which a key can be limited. Immutable; any thread.
#include <string_view>
#include <vector>

#include "net/mcp/tool.hpp"

namespace waggle::mcp {

inline std::vector<std::string_view> tool_functions() {
  std::vector<std::string_view> names;
  for (const auto& one : tool_table()) names.push_back(function_of(one));
  return names;
}

}  // namespace waggle::mcp
