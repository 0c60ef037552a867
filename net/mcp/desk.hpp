#pragma once
// What the node remembers between MCP requests. Made by the node; members are thread-safe.
#include "net/mcp/event_store.hpp"
#include "net/mcp/running_calls.hpp"
#include "net/mcp/session_book.hpp"
#include "net/rest/routes.hpp"
#include "net/rest/tenant_gates.hpp"

namespace waggle::mcp {

struct desk {
  session_book sessions;
  event_store events;
  running_calls calls;
  rest::tenant_gates gates;  ///< tool calls of each tenant, which have limits of their own
};

struct endpoint_services {
  desk& state;
  std::string_view version;
};
using endpoint_context = rest::context_with<endpoint_services>;

void add_routes(rest::route_table& table, const endpoint_services& services);

}  // namespace waggle::mcp
