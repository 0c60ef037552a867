#pragma once
// Revision 2026-07-28 advises a server to keep its own error codes outside JSON-RPC's reserved range. Release 0.1.0 has
// them inside and its clients compare them, so a client has to ask for the other numbers.
#include "net/http/types.hpp"
#include "net/mcp/message.hpp"

namespace waggle::mcp {

inline bool wants_unreserved_codes(const http_request& request) {
  return request.parameter("error_codes") == "unreserved";
}

/// With `?error_codes=unreserved`, -320xx becomes -310xx. The codes that JSON-RPC and MCP define stay.
inline rpc_error numbered_for(const http_request& request, rpc_error why) {
  constexpr int own_min = -32019, own_max = -32000, shift = 1000;
  const auto code = static_cast<int>(why.code);
  if (code >= own_min && code <= own_max && wants_unreserved_codes(request))
    why.code = static_cast<rpc_code>(code + shift);
  return why;
}

}  // namespace waggle::mcp
