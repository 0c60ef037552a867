#include "net/graph/agent_tools.hpp"

#include "actors/cypher/statements.hpp"
#include "net/graph/entity_request.hpp"
#include "net/graph/handlers.hpp"
#include "net/graph/json_values.hpp"
#include "net/graph/result_formats.hpp"
#include "net/rest/route_caller.hpp"

namespace waggle::graph_front {
namespace {

result<ops::statement_request> read_tool_statement(const graph_context& c, rest::json_members arguments) {
  rest::decoder fields(arguments);
  const auto parameters = fields.object({"params"});
  return ops::statement_request{fields.text({"query"}),
                                parameters.present() ? value_of(parameters) : gq::value::map({}),
                                fields.boolean({"read_only"}, false), tool_results, &c.procedures};
}

ops::reply<std::string> run_tool_statement(graph_context& c, rest::json_members arguments) {
  auto session = co_await ops::graph_session::open(c);
  if (!session) co_return session.error();
  const auto decode = [&] { return read_tool_statement(c, arguments); };
  auto decoding = c.db.take_in(c.scope, [&] { return session->guarded({}, ops::query_phase::compile, decode); });
  const auto request = co_await std::move(decoding);
  if (!request) co_return request.error();
  if (std::int64_t ms = 0; arguments["timeout_ms"].get_int64(ms) && ms < c.scope.deadline_ms())
    c.http().deadline_steady_us = system_clock().steady_us() + 1000 * ms;
  const ops::class_check may = [&c](char permission_class) { return c.routes.raise_class(c, permission_class); };
  co_return co_await ops::run_statement(*session, *request, may);
}

result<void> add_tool_node(rest::decoder& fields, gq::graph& g, gq::graph_writer& writer, json_writer& w) {
  auto node = read_node(fields, "external_id", writer);
  const auto policy = read_conflict_policy(fields);
  if (fields.failed()) return fields.fault();
  const auto placed = place_node(g, writer, std::move(node), policy);
  w.member("node_id", placed.id).member("created", placed.created);
  return {};
}

std::string tool_traversal(const gq::graph& g, const stage& /*hits*/, const stage& /*expanded*/,
                           const stage& filtered) {
  const auto& rows = filtered.rows.as_list();
  std::string out;
  json_writer w(out);
  w.begin_object().member("result_count", rows.size()).key("results").begin_array();
  bool truncated = false;
  for (const auto& row : rows) {
    const auto before = out.size();
    w.begin_object();
    for (std::size_t i = 0; i < filtered.columns.size(); ++i) {
      write_value(w.key(filtered.columns[i]), g, row.as_list()[i]);
      gq::budget::require(out.size());
    }
    w.end_object();
    truncated = out.size() > tool_result_bytes_max;
    if (!truncated) continue;
    out.resize(before);
    break;
  }
  w.end_array();
  if (truncated) w.member("truncated", true);
  w.end_object();
  return out;
}

ops::reply<std::string> start_graph_tool(graph_context& c, graph_tool tool, rest::json_members arguments) {
  if (tool == graph_tool::statement) return run_tool_statement(c, arguments);
  if (tool == graph_tool::new_node) return run_edit(c, arguments, add_tool_node);
  if (tool == graph_tool::new_relationship) return run_edit(c, arguments, add_relationship);
  if (tool == graph_tool::traversal) return run_traversal(c, arguments, tool_traversal);
  return graph_statistics(c);
}

}  // namespace

ops::reply<std::string> run_graph_tool(rest::handler_context& admitted, graph_tool tool, rest::json_members arguments,
                                       std::string_view version) {
  graph_context c{admitted, services_of(version)};
  co_return co_await start_graph_tool(c, tool, arguments);
}

}  // namespace waggle::graph_front
