// `/graphql`: an operation is checked, then its fields are resolved one after the other.
#include "graphql/answer.hpp"
#include "net/graphql_front/exchange.hpp"
#include "net/graphql_front/page.hpp"
#include "net/graphql_front/root_fields.hpp"
#include "net/graphql_front/served_schema.hpp"
#include "net/http/error_body.hpp"
#include "net/rest/front_metrics.hpp"
#include "net/rest/route_caller.hpp"
#include "net/rest/shapes.hpp"
#include "net/rest/step_rights.hpp"

namespace waggle::rest {
namespace {

graphql::request_limits limits_of(const graphql_settings& config, std::size_t batch_items_max) {
  graphql::request_limits limits;
  limits.list_objects_max = batch_items_max;
  limits.depth_max = config.depth_max;
  limits.complexity_max = config.complexity_max;
  limits.introspection = config.introspection;
  return limits;
}

std::string_view quota_message(const failure& why) {
  const auto type = detail_of(why, "quota_type");
  if (type == "collection_count") return "Collection limit exceeded for your plan";
  if (type == "vector_count") return "Vector limit exceeded for your plan";
  return type == "storage" ? "Storage limit exceeded for your plan" : std::string_view(why.message);
}

/// The contract has fixed messages for some (graphql.md §5).
failure told(const handler_context& c, const failure& why) {
  auto shown = shown_to_clients(why);
  if (why.code == ec::collection_not_found) shown.message = "Collection not found or access denied";
  if (why.code == ec::quota_exceeded) {
    shown.message = quota_message(why);
    if (why.retry_after_seconds == 0) shown.retry_after_seconds = c.config.quotas.retry_after_seconds;
  }
  return shown;
}

/// Whether the caller may do all of it: of a mutation that it may not, nothing is done.
boost::asio::awaitable<bool> may_do_all(handler_context& c, const graphql::plan& plan, graphql::answer_writer& out) {
  bool may = true;
  for (const auto& field : plan.fields) {
    if (field.definition->name == "__typename") continue;
    const auto call = call_of(c, field);
    if (!call) continue;  // it fails when its turn comes
    const auto& to = *route_of(c, *call).value();
    const auto collection = c.scope.bare_name(collection_named_by(field.arguments));
    if (const auto admitted = co_await authorize_step(c, to, collection); !admitted) {
      co_await c.routes.refused(c, to, admitted.error().code, collection);
      out.add(field, told(c, admitted.error()));
      may = false;
    }
  }
  co_return may;
}

/// False when the answer has no data any more.
boost::asio::awaitable<bool> resolve(graphql_context& c, const graphql::planned_field& field, graphql::answer_writer& out) {
  const auto call = call_of(c, field);
  if (!call) co_return out.add(field, told(c, call.error()));
  const typed_body<graphql::output> body = [&](handler_context& admitted) {
    return root_field_of(field).run({admitted, c, field, out.bytes()});
  };
  const auto value = co_await run_operation(c, *call, body);
  if (!value) co_return out.add(field, told(c, value.error()));
  co_return out.add(field, *value);
}

answer graphql_route(graphql_context& c) {
  const auto& config = c.config.graphql;
  if (!config.enabled) co_return failure(ec::route_not_found);
  c.http().protocol = "graphql";
  const auto type = answer_type(c.http());
  if (!type) co_return type.error();
  const auto& served = graphql_schema();
  boost::system::result<graphql::plan, std::vector<graphql::fault>> plan;
  auto reading = c.db.take_in(c.scope, [&]() -> result<graphql_request> {
    auto read = graphql_request::read(c.http());
    if (!read) return read;
    plan = graphql::make_plan(served.types, {read->document(), read->operation(), read->variables()}, limits_of(config, c.config.limits.batch_items_max));
    read->drop_variables();
    return read;
  });
  const auto asked = co_await std::move(reading);
  auto& counted = c.routes.counted();
  if (!asked) {
    counted.graphql_rejected("request");
    co_return asked.error();
  }
  const graphql::answer_context context{asked->document(), c.http().correlation_id};
  if (!plan) {
    counted.graphql_rejected("document");
    co_return text_response(graphql::refusal(plan.error(), context), *type == json_media_type ? 200 : 400, *type);
  }
  const bool changes = plan->kind == "mutation";
  if (changes && c.http().method == "GET") {
    counted.graphql_rejected("method");
    failure why(ec::method_not_allowed, "Mutations must be sent with POST");
    co_return why;
  }
  graphql::answer_writer out(served.types, served.itself, context);
  // A mutation has happened when its answer is written, so it is never told to retry.
  out.set_budget([&c, changes](std::size_t bytes) { return changes ? answer_fits(bytes) : answer_fits(c.scope, bytes); });
  bool may = true;
  if (changes) may = co_await may_do_all(c, *plan, out);
  if (may) {
    const auto& root = *served.types.root(plan->kind);
    for (const auto& field : plan->fields) {
      if (out.add_known(field, root)) continue;
      const bool goes_on = co_await resolve(c, field, out);
      if (!goes_on) break;
    }
  }
  counted.graphql_done(changes ? "mutation" : "query", !out.has_errors());
  co_return text_response(out.take(), 200, *type);
}

answer graphql_page_route(graphql_context& c) {
  if (!c.config.graphql.enabled || !c.config.graphql.graphiql) co_return failure(ec::route_not_found);
  auto response = text_response(std::string(graphql_page()), 200, "text/html; charset=utf-8");
  response.headers.push_back({"Content-Security-Policy", std::string(graphql_page_policy())});
  co_return response;
}

http_response graphql_refusal(const failure& why, const http_request& request) {
  auto response = error_response(why, request.correlation_id);
  response.body = graphql::refusal(shown_to_clients(why), request.correlation_id);
  return response;
}

}  // namespace

// clang-format off
constinit const route_group<graphql_context> graphql_routes = {
    {"POST", "/graphql", needs::identity, "graphql", graphql_route, "Run a GraphQL operation", R"({"query":"{ collections { name vectorCount } }"})"},
    {"GET", "/graphql", needs::identity, "graphql", graphql_route, "Run a GraphQL query given in URL parameters", R"({"query":"{ collections { name } }"})"},
    {"GET", "/graphiql", needs::identity, "graphql", graphql_page_route, "GraphQL query editor", ""},
};
// clang-format on

void add_graphql_routes(route_table& table, const graphql_services& services) {
  table.add(graphql_routes, services);
  for (const auto* segment : {"graphql", "graphiql"}) table.set_error_writer(segment, graphql_refusal);
}

}  // namespace waggle::rest
