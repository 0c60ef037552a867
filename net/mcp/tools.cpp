// tools/list and tools/call.
#include <algorithm>
#include <vector>

#include "actors/metering/quota_ledgers.hpp"
#include "auth/oauth_scopes.hpp"
#include "base/checksum.hpp"
#include "base/clock.hpp"
#include "base/text_out.hpp"
#include "net/mcp/desk.hpp"
#include "net/mcp/refusal.hpp"
#include "net/mcp/tool_arguments.hpp"
#include "net/mcp/tool_result.hpp"
#include "net/mcp/turn.hpp"
#include "net/rest/front_metrics.hpp"
#include "net/rest/request_shape.hpp"
#include "net/rest/route_caller.hpp"

namespace waggle::mcp {
namespace {

/// A tool as a route: so that the same check decides about both.
const rest::route& route_of(const tool& t) {
  static const auto all = by_tool([](const tool& one) {
    return rest::route{one.method, "/mcp", one.permission, function_of(one), nullptr, one.title, ""};
  });
  return all.at(&t);
}

/// Only the arguments themselves: what is nested in them has the shape of its route.
const rest::request_shape& arguments_shape(const tool& t) {
  static const auto all = by_tool([](const tool& one) {
    rest::request_shape shape;
    for (const auto& a : one.arguments) shape.members.push_back({names_of(a)});
    return shape;
  });
  return all.at(&t);
}

/// A key that is limited to some collections isn't shown what it may do in none of them.
bool offers(const endpoint_context& c, const principal& who, const tool& t) {
  if (!c.routes.admit(who, route_of(t))) return false;
  if (who.scopes && t.uses_graph) return false;
  if (!who.scopes || t.permission == 'R') return true;
  return std::ranges::any_of(*who.scopes, [&](const collection_scope& one) {
    return check_rights(one.may, t.permission, function_of(t), c.config.auth.read_write_manages_collections).has_value();
  });
}

/// Tells an OAuth client the lowest scope above its own that would allow the call, so that it can ask its user for it.
/// `by_statement`: the tool is allowed, but its statement does more than read.
rpc_error with_scope_needed(const endpoint_context& c, const tool& t, ec why, bool by_statement, rpc_error refusal) {
  if (c.who->kind != principal_kind::oauth || why != ec::forbidden) return refusal;
  bool above = false;
  for (const auto& scope : oauth_scopes) {
    if (!std::exchange(above, above || c.who->may.permissions.has(scope.grants))) continue;
    auto raised = std::make_shared<principal>(*c.who);
    raised->may = {permission_set{scope.grants}};
    auto call = route_of(t);
    if (by_statement) call.permission = 'W';
    if (!c.routes.admit(*with_rights_of_mcp(std::move(raised), c.config.mcp), call)) continue;
    refusal.http_status = 403;
    refusal.scope_needed = scope.name;
    break;
  }
  return refusal;
}

/// The limit on tool calls, besides that on all requests.
result<void> check_concurrency(const in_flight_permit& mine, const mcp_settings& limits) {
  if (mine.depth <= limits.calls_per_tenant_max) return {};
  failure f(ec::concurrency_limit);
  f.retry_after_seconds = 1;
  json_writer(f.details).begin_object().member("depth", mine.depth).member("hard_limit", limits.calls_per_tenant_max).end_object();
  return f;
}

boost::asio::awaitable<result<std::string>> run(endpoint_context& c, const tool& t, json_value arguments) {
  if (auto known = rest::check_members(arguments, arguments_shape(t)); !known) co_return known.error();
  if (auto fine = check_arguments(t, arguments); !fine) co_return fine.error();
  auto text = co_await run_tool(c, t, arguments);
  if (!text) co_return text;
  // The message holds it twice. A write has happened by now, so its result is always sent.
  if (t.permission == 'R' && !raises_class(t))
    if (const auto room = c.scope.reserve_answer(2 * text->size()); !room) co_return room.error();
  co_return text;
}

function_list functions_of_mcp(const function_list& besides, bool graph_writes) {
  auto names = besides.names();
  for (const auto& t : tool_table())
    if ((t.permission == 'R' || (t.permission == 'W' && (graph_writes || !t.uses_graph))) && !raises_class(t)) names.emplace_back(t.name);
  return function_list(std::move(names));
}

}  // namespace

tool_set tool_set_of(const endpoint_context& c) {
  return c.scope.http().parameter("tools") == "core" ? tool_set::core : tool_set::all;
}

principal_ptr with_rights_of_mcp(principal_ptr who, const mcp_settings& config) {
  if (!who || !who->may.permissions.has(permission::mcp)) return who;
  auto more = std::make_shared<principal>(*who);
  more->may.granted = functions_of_mcp(who->may.granted, config.graph_writes);
  // A granted function is allowed in every class, so with a grant of execute_cypher the key could delete.
  more->may.classes += config.graph_writes ? "RW" : "R";
  return more;
}

std::uint64_t digest_of_tools(const endpoint_context& c, const principal& who) {
  std::string names;
  for (const auto& one : tools_of(tool_set_of(c)))
    if (offers(c, who, one)) names.append(one.name).push_back(' ');
  return content_hash(names) | 1;
}

rpc_answer list_tools(const turn& t) {
  if (t.asked.params["cursor"].present()) co_return bad_params("cursor: the tool list has only one page; omit it");
  std::string out;
  json_writer w(out);
  w.begin_object().key("tools").begin_array();
  for (const auto& one : tools_of(tool_set_of(t.c)))
    if (offers(t.c, *t.c.who, one)) w.raw(definition_of(one, t.rev.knows_structured_results()));
  w.end_array();
  if (t.rev.stateless()) out.append(",").append(list_hints);
  w.end_object();
  if (!t.session.empty())
    if (const auto notes = t.c.state.sessions.notes(t.c.scope.who().tenant(), t.session)) notes->tools = digest_of_tools(t.c, *t.c.who);
  co_return out;
}

rpc_answer call_tool(const turn& t) {
  auto& c = t.c;
  const auto name = t.asked.params["name"];
  const auto* wanted = name.is_string() ? find_tool(tool_set_of(c), name.as_string()) : nullptr;
  if (!wanted) co_return bad_params(name.is_string() ? "Unknown tool: " + std::string(name.as_string()) : "name: must be a string");
  const auto& id = c.http().correlation_id;
  const auto given_arguments = t.asked.params["arguments"];
  if (auto may = c.routes.admit(*c.who, route_of(*wanted)); !may) {
    c.routes.counted().tool_refused(wanted->name);
    co_await c.routes.refused(c, route_of(*wanted), may.error().code, collection_named_in(*wanted, given_arguments));
    co_return with_scope_needed(c, *wanted, may.error().code, false, error_of(may.error(), id, wanted->name));
  }
  const auto& limits = c.config.mcp;
  admission_ticket mine;
  if (c.config.cluster.enabled && c.who->tenant) {
    const admission_options options{.kind = activity::tool_call, .rates = limits.rates};
    auto admitted = co_await c.ledgers.admit(c.scope, options, mine);
    if (admitted) admitted = check_concurrency(mine.permit, limits);
    if (!admitted) {
      c.routes.counted().tool_refused(wanted->name);
      co_await c.routes.refused(c, route_of(*wanted), admitted.error().code, collection_named_in(*wanted, given_arguments));
      co_return error_of(admitted.error(), id, wanted->name);
    }
  }
  if (!given_arguments.missing() && !given_arguments.is_object()) co_return bad_params("arguments: must be an object");
  const auto began_us = system_clock().steady_us();
  auto answer = co_await run(c, *wanted, given_arguments);
  c.routes.counted().tool_called(wanted->name, answer.has_value(), static_cast<double>(system_clock().steady_us() - began_us) / 1e6);
  if (answer) co_return write_tool_result(*answer, t.rev.knows_structured_results());
  const auto& why = answer.error();
  if (tool_set_of(c) == tool_set::core && (is_for_the_model(why.code) || why.code == ec::collection_not_found))
    co_return write_tool_failure(with_core_advice(why, collection_named_in(*wanted, given_arguments)));
  if (is_for_the_model(why.code)) co_return write_tool_failure(why);
  auto refusal = error_of(why, id, wanted->name, collection_named_in(*wanted, given_arguments));
  // The permission depends on the statement, so the tool's name does not explain the refusal.
  if (wanted->uses_graph && why.code == ec::forbidden) refusal.message += ": " + why.message;
  if (wanted->uses_graph) co_return with_scope_needed(c, *wanted, why.code, true, std::move(refusal));
  co_return refusal;
}

}  // namespace waggle::mcp
