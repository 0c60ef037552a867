#pragma once
// One JSON-RPC request being answered: its revision is known, its sender may be here. The handler's executor.
#include "net/mcp/desk.hpp"
#include "net/mcp/message.hpp"
#include "net/mcp/revision.hpp"
#include "net/mcp/session_book.hpp"
#include "net/mcp/tool.hpp"

namespace waggle::mcp {

struct turn {
  endpoint_context& c;
  revision rev;
  const message& asked;
  std::string session;        ///< its id; "" = none
  bool takes_events = false;  ///< the answer may be a stream of events
};

/// JSON of the result, or the error.
using rpc_result = boost::system::result<std::string, rpc_error>;
using rpc_answer = boost::asio::awaitable<rpc_result>;

rpc_error bad_params(std::string why);
/// How long a client may keep a list: what it shows depends on the credential.
inline constexpr std::string_view list_hints = R"("ttlMs":60000,"cacheScope":"private")";

// endpoint.cpp
/// The key or user behind a request. A new token of the same user is the same.
std::string owner_of(const principal& who);
session_limits limits_of(const endpoint_context& c);
std::string implementation(const endpoint_context& c);

// tools.cpp
rpc_answer list_tools(const turn& t);
rpc_answer call_tool(const turn& t);
/// The set that the request's URL chooses.
tool_set tool_set_of(const endpoint_context& c);
/// Also what MCP keys may do, which is nothing elsewhere (contract mcp.md §4).
principal_ptr with_rights_of_mcp(principal_ptr who, const mcp_settings& config);
/// One number for the tools that `who` may call; never 0.
std::uint64_t digest_of_tools(const endpoint_context& c, const principal& who);

// tool_run.cpp
/// The tool's result, a JSON object, for arguments that were checked.
boost::asio::awaitable<result<std::string>> run_tool(endpoint_context& c, const tool& t, json_value arguments);

// resources.cpp
rpc_answer list_resources(const turn& t);
rpc_answer list_resource_templates(const turn& t);
rpc_answer read_resource(const turn& t);

// live_answer.cpp
http_response head_of_events();

// listening.cpp
/// subscriptions/listen: the last event of the stream, or why there is none.
rpc_answer listen(const turn& t);
/// Tells a session when the tools that it may use are others. `session` is the sender's.
rest::answer listen_to_session(endpoint_context& c, std::string session);
/// Goes on with a stream behind the event `last`.
rest::answer resume(endpoint_context& c, std::string session, std::string last);

}  // namespace waggle::mcp
