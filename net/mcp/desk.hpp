#pragma once
// What the node remembers between MCP requests. Made by the node; members are thread-safe.
#include "net/mcp/event_store.hpp"
#include "net/mcp/running_calls.hpp"
#include "net/mcp/session_book.hpp"
#include "net/rest/routes.hpp"

namespace waggle {
class quota_ledgers;
}

namespace waggle::mcp {

struct desk {
  session_book sessions;
  event_store events;
  running_calls calls;
};

struct endpoint_services {
  desk& state;
  std::string_view version;
  quota_ledgers& ledgers;
};
using endpoint_context = rest::context_with<endpoint_services>;

extern const rest::route_group<endpoint_context> endpoint_routes;
void add_routes(rest::route_table& table, const endpoint_services& services, const oauth_settings& oauth);

}  // namespace waggle::mcp
