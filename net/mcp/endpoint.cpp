// The endpoint /mcp (contract mcp.md): from an HTTP request to JSON-RPC messages, and back.
//
//   accepted types ─▶ JSON ─▶ which revision ─▶ session ─▶ method ─▶ typed operations
#include <algorithm>
#include <boost/asio/this_coro.hpp>
#include <set>

#include "actors/runtime/handler_ticket.hpp"
#include "base/clock.hpp"
#include "base/text_out.hpp"
#include "net/http/error_body.hpp"
#include "net/mcp/desk.hpp"
#include "net/mcp/error_numbering.hpp"
#include "net/mcp/live_answer.hpp"
#include "net/mcp/protected_resource.hpp"
#include "net/mcp/refusal.hpp"
#include "net/mcp/turn.hpp"
#include "net/rest/route_caller.hpp"

namespace waggle::mcp {
namespace {
constexpr std::size_t batch_messages_max = 20;
constexpr std::size_t body_bytes_max = 4 << 20;
constexpr std::string_view session_header = "Mcp-Session-Id";
/// Who takes no events can't be told of changes.
std::string_view capabilities(const turn& t) {
  return t.takes_events ? R"({"tools":{"listChanged":true},"resources":{"listChanged":false,"subscribe":false}})"
                        : R"({"tools":{"listChanged":false},"resources":{"listChanged":false,"subscribe":false}})";
}
constexpr std::string_view instructions =
    "A vector database. list_collections lists the collections; search finds points in a collection by text or vector, and takes a payload filter; insert_text adds a text that is searchable immediately. execute_cypher queries and changes the property graph. Errors name the invalid argument and what it must be. For texts and vectors alone, connect to /mcp?tools=core, which has a few simpler tools.";
constexpr std::string_view core_instructions =
    "A search database. A collection holds points: texts or vectors, each with an id and a JSON payload. A text is "
    "stored as payload.content. Begin with list_collections. Errors say what to change.";
std::string_view instructions_for(const turn& t) {
  return tool_set_of(t.c) == tool_set::core ? core_instructions : instructions;
}

/// What goes back for one message. An empty body: nothing is said.
struct reply {
  std::string body;
  int http_status = 200;
  int retry_after_seconds = 0;
  std::string session;
  bool events = false;  ///< the body is events already
  std::string_view scope_needed;
};

reply refused(std::string_view id, const rpc_error& why) { return {write_error(id, why), why.http_status, why.retry_after_seconds, {}, false, why.scope_needed}; }
std::int64_t now_s() { return system_clock().unix_ms() / 1000; }

rpc_error invalid(const endpoint_context& c, int http_status, std::string_view why, std::string_view code) {
  rpc_error e{rpc_code::invalid_request, std::string(why), {}, http_status};
  std::string data;
  json_writer(data).begin_object().member("code", code).member("request_id", c.scope.http().correlation_id).end_object();
  e.data = data.substr(1, data.size() - 2);
  return e;
}
/// One answer for all that are not the sender's, whether they exist or not.
rpc_error no_such_session(const endpoint_context& c) { return invalid(c, 404, "Session not found: send initialize again", "SESSION_NOT_FOUND"); }

/// Of a request of the older revisions: as its session has it, else as its header says.
boost::system::result<revision, rpc_error> read_session(endpoint_context& c, bool initializes) {
  std::optional<revision> of_session;
  if (initializes) return revision{};
  if (const auto id = c.http().header(session_header)) {
    const auto agreed = c.state.sessions.use(c.scope.who().tenant(), *id, owner_of(*c.who), now_s(), limits_of(c));
    if (!agreed) return no_such_session(c);
    of_session = *agreed;
  } else if (c.config.mcp.require_session) {
    return invalid(c, 400, "Mcp-Session-Id is required: send initialize first", "BAD_REQUEST");
  }
  const auto named = c.http().header("MCP-Protocol-Version");
  if (!named) return of_session.value_or(revision{});
  if (const auto known = find_session_revision(*named)) return of_session.value_or(*known);
  return invalid(c, 400, "Unsupported MCP-Protocol-Version", "BAD_REQUEST");
}

rpc_result initialize(const turn& t, std::string& session) {
  auto& c = t.c;
  const auto wanted = t.asked.params["protocolVersion"];
  if (!wanted.is_string()) return bad_params("protocolVersion: must be a string");
  const auto agreed = find_session_revision(wanted.as_string()).value_or(revision{session_revisions.front()});
  session = c.state.sessions.open(c.scope.who().tenant(), owner_of(*c.who), agreed, now_s(), limits_of(c));
  std::string out;
  json_writer(out).begin_object().member("protocolVersion", agreed.name).member_raw("capabilities", capabilities(t))
      .member_raw("serverInfo", implementation(c)).member("instructions", instructions_for(t)).end_object();
  return out;
}

std::string discovery(const turn& t) {
  std::string out;
  json_writer w(out);
  w.begin_object().key("supportedVersions").begin_array().value(stateless_revision);
  for (const auto name : session_revisions) w.value(name);
  w.end_array().member_raw("capabilities", capabilities(t)).member("instructions", instructions_for(t));
  w.member("ttlMs", 3'600'000).member("cacheScope", "public").end_object();
  return out;
}

rpc_answer answer_method(const turn& t, std::string& session) {
  const auto method = t.asked.method;
  if (method == "tools/call") co_return co_await call_tool(t);
  if (method == "tools/list") co_return co_await list_tools(t);
  if (method == "resources/list") co_return co_await list_resources(t);
  if (method == "resources/templates/list") co_return co_await list_resource_templates(t);
  if (method == "resources/read") co_return co_await read_resource(t);
  if (t.rev.stateless()) {
    if (method == "server/discover") co_return discovery(t);
  } else {
    if (method == "initialize") co_return initialize(t, session);
    if (method == "ping") co_return std::string("{}");
  }
  rpc_error e{rpc_code::method_not_found, "Method not found: " + std::string(method), R"("code":"NOT_IMPLEMENTED")"};
  if (t.rev.stateless()) e.http_status = 404;
  co_return e;
}

/// What every result of the stateless revision has.
void say_who_answers(const endpoint_context& c, std::string& result) {
  result.pop_back();
  result += result.size() > 1 ? "," : "";
  std::string more;
  json_writer(more).begin_object().member("resultType", "complete").key("_meta").begin_object()
      .member_raw("io.modelcontextprotocol/serverInfo", implementation(c)).end_object().end_object();
  result.append(more, 1);
}

/// Stops a call of the sender's session; what else the notification may mean is none of this server's business.
void note(endpoint_context& c, const message& told) {
  const auto session = c.http().header(session_header);
  if (told.method != "notifications/cancelled" || !session || !read_session(c, false)) return;
  if (const auto id = told.params["requestId"]; id.is_string() || id.is_integer()) c.state.calls.stop(running_calls::name_of(*session, id.to_text()));
}

/// The endpoint stays on the connection's thread, so each message is scheduled by itself. A name that the client
/// invents must not count: it could be that of a light function.
handler_ticket ticket_for(const turn& t) {
  const auto tool_name = t.asked.params["name"];
  const tool* known = t.asked.method == "tools/call" && tool_name.is_string() ? find_tool(tool_set_of(t.c), tool_name.as_string()) : nullptr;
  const std::string_view function = known ? known->name : std::string_view("mcp");
  return handler_ticket(t.c.db.rt(), t.c.scope.who().tenant(), function, t.c.http().body.size());
}

/// A tool call whose answer may become a stream of events.
boost::asio::awaitable<reply> answer_live(const turn& t) {
  live_answer live(t, co_await boost::asio::this_coro::executor);
  const auto ticket = ticket_for(t);
  auto calling = ticket.run(call_tool(t));
  const auto answer = co_await std::move(calling);
  if (!answer && !live.is_stream()) co_return refused(t.asked.id, numbered_for(t.c.http(), answer.error()));
  auto result = answer ? *answer : std::string();
  if (answer && t.rev.stateless()) say_who_answers(t.c, result);
  auto message = answer ? write_result(t.asked.id, result) : write_error(t.asked.id, numbered_for(t.c.http(), answer.error()));
  if (live.is_stream()) co_return reply{live.last_event(message), 200, 0, {}, true};
  co_return reply{std::move(message), 200, 0, {}, false};
}

/// `of_batch`: the revision of all its messages; null: this one came alone.
boost::asio::awaitable<reply> answer_message(endpoint_context& c, json_value json, const revision* of_batch, bool takes_events) {
  std::string id;
  const auto asked = read_message(json, id);
  if (!asked) co_return refused(id, asked.error());
  if (asked->kind != message_kind::request) {
    if (!of_batch && c.http().header(session_header) && !is_stateless(c.http(), json))
      if (const auto known = read_session(c, false); !known) co_return refused(id, known.error());
    if (asked->kind == message_kind::notification) note(c, *asked);
    co_return reply{{}, 202, 0, {}, false};
  }
  const bool initializes = asked->method == "initialize";
  if (of_batch && initializes) co_return refused(id, bad_params("initialize must not be part of a batch"));
  boost::system::result<revision, rpc_error> rev = revision{};
  if (of_batch)
    rev = *of_batch;
  else if (is_stateless(c.http(), json))
    rev = read_stateless(c.http(), *asked);
  else
    rev = read_session(c, initializes);
  if (!rev) co_return refused(id, rev.error());
  const auto named = rev->stateless() || initializes ? std::nullopt : c.http().header(session_header);
  const turn t{c, *rev, *asked, std::string(named.value_or("")), takes_events};
  if (takes_events && asked->method == "tools/call") co_return co_await answer_live(t);
  if (rev->stateless() && asked->method == "subscriptions/listen") {
    auto last = co_await listen(t);
    if (!last) co_return refused(id, numbered_for(c.http(), last.error()));
    co_return reply{std::move(*last), 200, 0, {}, true};
  }
  std::string session;
  const auto ticket = ticket_for(t);
  auto answering = ticket.run(answer_method(t, session));
  auto answer = co_await std::move(answering);
  // Here that number is the older revisions' own, for a missing resource.
  if (!answer && answer.error().code == rpc_code::not_authenticated) co_return refused(id, answer.error());
  if (!answer) co_return refused(id, numbered_for(c.http(), answer.error()));
  if (rev->stateless()) say_who_answers(c, *answer);
  co_return reply{write_result(id, *answer), 200, 0, std::move(session), false};
}

boost::asio::awaitable<reply> answer_batch(endpoint_context& c, json_value list) {
  const auto rev = read_session(c, false);
  if (!rev) co_return refused("", rev.error());
  const auto size = list.size();
  if (!rev->knows_batches() || size == 0 || size > batch_messages_max) {
    const rpc_error why{rpc_code::invalid_request, "Invalid request: one message at a time, or 1 to 20 under revision 2025-03-26", R"("code":"INVALID_REQUEST")", 400};
    co_return refused("", why);
  }
  reply all;
  bool first = true;
  for (const auto element : list.as_array()) {
    // Each is a request of its own; the first one was counted at the door.
    if (!std::exchange(first, false))
      if (const auto counted = co_await c.routes.count_another(c); !counted) {
        const auto& id = c.http().correlation_id;
        all.body.append(all.body.empty() ? "[" : ",").append(write_error(json_value(element)["id"].present() ? json_value(element)["id"].to_text() : "", error_of(counted.error(), id, "mcp")));
        continue;
      }
    auto one = co_await answer_message(c, json_value(element), &*rev, false);
    if (one.body.empty()) continue;
    all.body.append(all.body.empty() ? "[" : ",").append(one.body);
  }
  if (all.body.empty())
    all.http_status = 202;
  else
    all.body += ']';
  co_return all;
}

/// What the client takes; both, when it doesn't say.
struct accepted_types {
  bool json = false, events = false;
  bool streams = false;  ///< it has asked for events by name, so it knows what to do with more than one
};
accepted_types accepted_by(const http_request& http) {
  const auto accept = http.header("Accept");
  const bool streams = accept && accept->find("text/event-stream") != accept->npos;
  if (!accept || accept->find("*/*") != accept->npos) return {true, true, streams};
  return {accept->find("application/json") != accept->npos || accept->find("application/*") != accept->npos,
          streams || accept->find("text/*") != accept->npos, streams};
}

http_response as_http(reply r, const accepted_types& accepted) {
  http_response response;
  response.status = r.http_status;
  if (r.body.empty()) response.content_type = {};
  if (r.retry_after_seconds > 0) response.headers.push_back({"Retry-After", std::to_string(r.retry_after_seconds)});
  if (!r.session.empty()) response.headers.push_back({std::string(session_header), std::move(r.session)});
  if (r.events) {
    response.content_type = "text/event-stream";
    response.body = std::move(r.body);
  } else if (accepted.json || r.body.empty()) {
    response.body = std::move(r.body);
  } else {
    response.content_type = "text/event-stream";
    response.body = write_event(r.body);
  }
  return response;
}

/// Tool calls have a time limit of their own; who sends X-Request-Timeout-Ms may want less.
void set_deadline(endpoint_context& c) {
  auto& http = c.http();
  const auto own = http.arrived_steady_us + c.config.mcp.call_seconds_max * 1'000'000;
  http.deadline_steady_us = http.header("X-Request-Timeout-Ms") ? std::min(http.deadline_steady_us, own) : own;
}

}  // namespace

std::string implementation(const endpoint_context& c) {
  std::string out;
  json_writer(out).begin_object().member("name", "waggle-server").member("title", "Waggle Vector Database")
      .member("version", c.version).end_object();
  return out;
}

std::string owner_of(const principal& who) {
  const auto& id = who.kind == principal_kind::jwt ? who.user_id : who.key_id;
  auto owner = std::string(to_string(who.kind)) + "/" + id;
  if (who.kind != principal_kind::service) return owner;
  // A gateway's requests may differ only in their rights, and a session replays the results of its calls.
  for (const auto name : who.may.permissions.names()) owner.append("/").append(name);
  if (who.may.functions)
    for (const auto& name : std::set(who.may.functions->names().begin(), who.may.functions->names().end())) owner.append(",").append(name);
  return owner;
}

session_limits limits_of(const endpoint_context& c) { return {c.config.mcp.session_idle_seconds, c.config.mcp.sessions_per_tenant_max}; }

rpc_error bad_params(std::string why) { return {rpc_code::invalid_params, std::move(why), R"("code":"VALIDATION_ERROR")"}; }

namespace {
using rest::json_response;
using rest::needs;

rest::answer mcp_message(endpoint_context& c) {
  if (!c.config.mcp.enabled) co_return failure(ec::route_not_found);
  const auto accepted = accepted_by(c.http());
  if (!accepted.json && !accepted.events) co_return failure(ec::not_acceptable, "Accept must allow application/json or text/event-stream");
  if (c.http().body.size() > body_bytes_max) co_return failure(ec::payload_too_large, "The message exceeds 4 MiB");
  if (c.http().parameter("error_codes") && !wants_unreserved_codes(c.http())) co_return failure::validation("error_codes", "must be unreserved, or left out");
  if (c.http().parameter("tools").value_or("core") != "core") co_return failure::validation("tools", "must be core, or left out");
  c.http().protocol = "mcp";
  c.who = with_rights_of_mcp(c.who, c.config.mcp);
  set_deadline(c);
  const auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  reply said;
  if (body->root().is_array())
    said = co_await answer_batch(c, body->root());
  else
    said = co_await answer_message(c, body->root(), nullptr, accepted.streams);
  const auto scope_needed = said.scope_needed;
  auto response = as_http(std::move(said), accepted);
  if (!scope_needed.empty()) response.headers.push_back({"WWW-Authenticate", scope_challenge(c.config.mcp.oauth, scope_needed)});
  co_return response;
}

rest::answer mcp_events(endpoint_context& c) {
  if (!c.config.mcp.enabled) co_return failure(ec::route_not_found);
  c.who = with_rights_of_mcp(c.who, c.config.mcp);
  const auto id = c.http().header(session_header);
  if (!id || seems_stateless(c.http())) co_return failure(ec::method_not_allowed);
  if (!accepted_by(c.http()).events) co_return failure(ec::not_acceptable, "Accept must allow text/event-stream");
  if (const auto rev = read_session(c, false); !rev) co_return json_response(write_error("", rev.error()), rev.error().http_status);
  std::string session(*id);
  if (const auto last = c.http().header("Last-Event-ID")) {
    std::string behind(*last);
    co_return co_await resume(c, std::move(session), std::move(behind));
  }
  co_return co_await listen_to_session(c, std::move(session));
}

rest::answer mcp_end_session(endpoint_context& c) {
  if (!c.config.mcp.enabled) co_return failure(ec::route_not_found);
  const auto id = c.http().header(session_header);
  if (!id) co_return failure(ec::bad_request, "Mcp-Session-Id is required");
  const auto& tenant = c.scope.who().tenant();
  auto& sessions = c.state.sessions;
  if (!sessions.use(tenant, *id, owner_of(*c.who), now_s(), limits_of(c)))
    co_return json_response(write_error("", no_such_session(c)), 404);
  sessions.close(tenant, *id);
  c.state.events.forget(*id);
  http_response gone;
  gone.status = 204;
  co_return gone;
}

rest::answer oauth_metadata(endpoint_context& c) {
  if (c.config.mcp.oauth.issuer.empty()) co_return failure(ec::route_not_found);
  co_return json_response(resource_metadata(c.config.mcp.oauth));
}

http_response mcp_refusal(const oauth_settings& oauth, const failure& why, const http_request& request) {
  auto e = numbered_for(request, error_of(why, request.correlation_id, "mcp"));
  // The stateless revision keeps that number for what it meant before.
  if (e.code == rpc_code::not_authenticated && seems_stateless(request)) e.code = rpc_code::authentication_failed;
  auto response = error_response(why, request.correlation_id);
  response.body = write_error("", e);
  add_challenge(oauth, why, response);
  return response;
}

}  // namespace

// clang-format off
constinit const rest::route_group<endpoint_context> endpoint_routes = {
    {"POST", "/mcp", needs::identity, "mcp", mcp_message, "Model Context Protocol: one JSON-RPC message", R"({"jsonrpc":"2.0","id":1,"method":"tools/list"})"},
    {"GET", "/mcp", needs::identity, "mcp", mcp_events, "Open an MCP session's stream of server-sent events", ""},
    {"DELETE", "/mcp", needs::identity, "mcp", mcp_end_session, "End an MCP session", ""},
    {"GET", "/.well-known/oauth-protected-resource", needs::nothing, "oauth.metadata", oauth_metadata, "OAuth metadata of /mcp", ""},
    {"GET", "/.well-known/oauth-protected-resource/mcp", needs::nothing, "oauth.metadata", oauth_metadata, "OAuth metadata of /mcp", ""},
};
// clang-format on

void add_routes(rest::route_table& table, const endpoint_services& services, const oauth_settings& oauth) {
  table.add(endpoint_routes, services);
  table.set_error_writer("mcp", std::bind_front(mcp_refusal, oauth));
}

}  // namespace waggle::mcp
