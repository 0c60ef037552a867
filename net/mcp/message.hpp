#pragma once
// JSON-RPC 2.0 messages as MCP has them: read, checked, answered. Pure; any thread.
#include <string>
#include <string_view>

#include "base/json.hpp"

namespace waggle::mcp {

/// Error codes of JSON-RPC and MCP, and those of this server (contract mcp.md §5).
enum class rpc_code : int {
  parse_error = -32700,
  invalid_request = -32600,
  method_not_found = -32601,
  invalid_params = -32602,
  internal_error = -32603,
  authentication_failed = -32001,
  not_authenticated = -32002,  ///< under the older revisions also: no such resource
  insufficient_permissions = -32003,
  rate_limit_exceeded = -32004,
  quota_exceeded = -32005,
  tenant_not_found = -32006,
  collection_not_found = -32007,
  busy = -32008,
  header_mismatch = -32020,
  unsupported_version = -32022,
};

struct rpc_error {
  rpc_code code = rpc_code::internal_error;
  std::string message;
  std::string data;  ///< members of `data`, without braces
  int http_status = 200;
  int retry_after_seconds = 0;
  std::string_view scope_needed;  ///< the OAuth scope with which the caller may try again; static storage
};

enum class message_kind : std::uint8_t { request, notification, response };

/// Points into the parsed document.
struct message {
  message_kind kind = message_kind::request;
  std::string id;  ///< as JSON text; "" of a notification
  std::string_view method;
  json_value params;  ///< an object, or not present
};

/// -32600 for anything that is none. `id` is set as soon as it is known, for the error's sake.
boost::system::result<message, rpc_error> read_message(const json_value& json, std::string& id);
[[noreturn]] void throw_exception_from_error(const rpc_error& e, const boost::source_location& where);

/// `result` is JSON.
std::string write_result(std::string_view id, std::string_view result);
/// An error of which the request is not known has no id.
std::string write_error(std::string_view id, const rpc_error& why);

}  // namespace waggle::mcp
