#include "net/mcp/tool_run.hpp"

#include <algorithm>
#include <array>

#include "base/limits.hpp"
#include "net/mcp/turn.hpp"
#include "net/rest/data_request.hpp"
#include "net/rest/request_shape.hpp"

namespace waggle::mcp {
namespace {

using graph_front::graph_tool;

template <graph_tool which>
tool_reply on_graph(tool_run& run) {
  return graph_front::run_graph_tool(run.c, which, run.arguments, run.version);
}

constexpr auto graph_runners = std::to_array<tool_runner>({
    {"execute_cypher", on_graph<graph_tool::statement>},
    {"create_node", on_graph<graph_tool::new_node>},
    {"create_relationship", on_graph<graph_tool::new_relationship>},
    {"knn_search", on_graph<graph_tool::traversal>},
    {"get_stats", on_graph<graph_tool::statistics>},
});

/// A core tool without a runner of its own has that of its name in the full set.
const tool_runner& runner_of(const tool& t) {
  using runners = std::span<const tool_runner>;
  const auto own = is_core(t) ? core_tools() : runners();
  for (const auto group : {own, search_tools(), point_tools(), collection_tools(), runners(graph_runners)})
    if (const auto found = std::ranges::find(group, t.name, &tool_runner::name); found != group.end()) return *found;
  throw std::logic_error("tool without a runner: " + std::string(t.name));
}

/// Points, queries and the like have the members that REST declares for them.
result<void> check_nested_members(const bound_arguments& bound, const rest::request_shape& shape) {
  for (const auto& member : bound.members)
    if (const auto* declared = shape.find(member.name); declared != nullptr && declared->nested)
      if (auto known = rest::check_nested(member.name, member.value, *declared); !known) return known;
  return {};
}

result<void> prepare_run(tool_run& run, const bound_arguments& bound) {
  if (run.c.body_shape != nullptr)
    if (auto known = check_nested_members(bound, *run.c.body_shape); !known) return known;
  if (run.called.path.find('{') != std::string_view::npos || !run.arguments["collection"].present()) return {};
  auto name = rest::collection_of(run.c, run.arguments);
  if (!name) return name.error();
  run.collection = std::move(*name);
  return {};
}

tool_reply run_admitted(tool_run run, const bound_arguments& bound) {
  auto preparing = run.c.db.take_in(run.c.scope, [&] { return prepare_run(run, bound); });
  if (const auto prepared = co_await std::move(preparing); !prepared) co_return prepared.error();
  co_return co_await runner_of(run.called).run(run);
}

/// A statement can build values that are too deep for a client's JSON parser.
bool is_nested_too_deeply(std::string_view json) {
  std::size_t depth = 0;
  bool in_string = false;
  for (std::size_t i = 0; i < json.size(); ++i) {
    if (json[i] == '\\') {
      ++i;
    } else if (json[i] == '"') {
      in_string = !in_string;
    } else if (!in_string && (json[i] == '[' || json[i] == '{')) {
      if (++depth > limits::json_depth_max) return true;
    } else if (!in_string && (json[i] == ']' || json[i] == '}')) {
      --depth;
    }
  }
  return false;
}

rest::operation_call call_of(const tool& t, const json_value& arguments) {
  const bool by_vector = !t.vector_path.empty() && !arguments["vector"].missing();
  rest::operation_call call{"mcp", t.method, by_vector ? t.vector_path : t.path};
  call.names.emplace_back(collection_named_in(t, arguments));
  call.function = function_of(t);
  if (t.permission != 'R' || raises_class(t)) call.identity = [&t, arguments] { return identity_of(t, arguments); };
  return call;
}

}  // namespace

boost::asio::awaitable<result<std::string>> run_tool(endpoint_context& c, const tool& t, json_value arguments) {
  auto bound = bind_arguments(t, arguments);
  const auto call = call_of(t, arguments);
  if (t.path.empty()) co_return co_await run_fused_search(c, call.names.front(), bound);
  std::optional<failure> nothing_done;
  const rest::typed_body<std::string> body = [&](rest::handler_context& admitted) {
    return run_admitted({admitted, t, rest::json_members(bound.members), call.names.front(), c.version, nothing_done},
                        bound);
  };
  auto text = co_await rest::run_operation(c, call, body);
  if (text && nothing_done) co_return *nothing_done;
  if (text && t.uses_graph && is_nested_too_deeply(*text))
    co_return failure(ec::query_limit_exceeded,
                      "The statement ran, but its result is nested too deeply for a tool; return flatter values");
  co_return text;
}

}  // namespace waggle::mcp
