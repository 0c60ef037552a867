#pragma once
// The settings of the protocols beside REST, and of the graph. Values; copy freely.
#include <cstdint>
#include <string>
#include <vector>

#include "auth/rate_windows.hpp"

namespace waggle {

struct oauth_settings {
  std::string issuer;    ///< "" = OAuth is off
  std::string resource;  ///< the public URL of /mcp, and the audience of tokens
  std::string tenant_claim, scope_claim;
  std::string requested_scope;  ///< the highest that a client is told to ask for when it signs in
  std::int64_t key_refresh_seconds = 0;
};

struct mcp_settings {
  bool enabled = false;
  bool require_session = false;
  bool graph_writes = false;  ///< whether the MCP permission includes them
  std::int64_t session_idle_seconds = 0;
  std::size_t sessions_per_tenant_max = 0;
  std::int64_t call_seconds_max = 0;
  std::size_t calls_per_tenant_max = 0;  ///< at a time; like the next, in cluster mode
  rate_limits rates;                     ///< of tool calls
  std::vector<std::string> allowed_origins;
  oauth_settings oauth;
};

struct graphql_settings {
  bool enabled = true;
  bool graphiql = false;  ///< the page
  bool introspection = true;
  std::size_t depth_max = 0;
  std::size_t complexity_max = 0;
};

/// The routes that Qdrant's clients use.
struct qdrant_settings {
  bool enabled = true;
  std::string listen;          ///< "address:port" of a listener with them at the root; "" = off
  std::string compat_version;  ///< of the API that clients are told
  std::string api_key;         ///< of the Qdrant server that the node stands in for; "" = none
};

struct graph_settings {
  std::size_t query_bytes_max = 0;  ///< of one statement with its result, and of one transaction's changes
  int transaction_idle_seconds = 0;
};

/// `listen`: "address:port", or "" for none. The others replace the address that a driver used, and Waggle/<version>.
struct bolt_settings {
  std::string listen, advertise, agent;
};

}  // namespace waggle
