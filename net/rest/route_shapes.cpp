#include "net/rest/route_shapes.hpp"

#include <algorithm>

#include "net/rest/member_names.hpp"
#include "net/rest/route_schemas.hpp"
#include "net/rest/schema_notation.hpp"

namespace waggle::rest {
namespace {

std::optional<request_shape> shape_of_type(std::string_view type, char permission);
std::optional<request_shape> shape_of_schema(json_value schema, char permission);

request_shape shape_of_object(json_value schema, char permission) {
  request_shape shape{permission, {}};
  for (const auto property : schema["properties"].as_object()) {
    const json_value type(property.value);
    auto& member = shape.members.emplace_back();
    member.names.emplace_back(property.key);
    if (const auto others = schema["x-aliases"][property.key]; others.is_array())
      for (const auto alias : others.as_array()) member.names.emplace_back(json_value(alias).as_string());
    member.is_boolean = type["type"].is_string() && type["type"].as_string() == "boolean";
    member.nested = shape_of_schema(type, permission == 'W' || permission == 'D' ? written_item : permission);
  }
  return shape;
}

std::optional<request_shape> shape_of_schema(json_value schema, char permission) {
  if (schema["properties"].present()) return shape_of_object(schema, permission);
  if (schema["items"].present()) return shape_of_schema(schema["items"], permission);
  if (schema["anyOf"].present()) return shape_of_schema(json_value(*schema["anyOf"].as_array().begin()), permission);
  if (!schema["$ref"].present()) return std::nullopt;
  const auto reference = schema["$ref"].as_string();
  const auto name = reference.substr(reference.rfind('/') + 1);
  if (name == "Filter") return std::nullopt;  // its parser refuses every unknown member
  return shape_of_type(std::ranges::find(named_schemas(), name, &named_schema::name)->type, permission);
}

std::optional<request_shape> shape_of_type(std::string_view type, char permission) {
  json_parser parser;
  return shape_of_schema(parser.parse(json_schema_of(type).value()).value(), permission);
}

route_shape derive_shape(const route& to) {
  const std::string of_every_route = "user_id: string, api_key: string, consistency: string, write_concern: string, ";
  const auto& schema = schema_of(to);
  auto body = schema.request;
  if (body.ends_with('?')) body.remove_suffix(1);
  const char permission = to.function == "execute_cypher" ? 'W' : to.permission;  // a statement may write
  const auto parameters = shape_of_type("{" + of_every_route + std::string(schema.parameters) + "}", permission);
  return {parameters.value_or(request_shape()), shape_of_type(body.empty() ? "{}" : body, permission), !body.empty()};
}

/// HiveHub's events are exempt: a member that it adds must never keep a revocation from arriving.
bool has_native_requests(const route& to) {
  return to.handler && !calls_routes(to) && !to.path.starts_with("/qdrant") && to.function != "hub.events";
}

}  // namespace

std::shared_ptr<const route_shape> shape_of(const route& to) {
  return has_native_requests(to) ? std::make_shared<const route_shape>(derive_shape(to)) : nullptr;
}

boost::asio::awaitable<result<void>> check_unread_input(handler_context& c, const route_shape& shape) {
  for (auto& parameter : c.http().parameters)
    if (auto checked = check_parameter(parameter.name, parameter.value, shape.parameters); !checked) co_return checked;
  if (shape.reads_body || c.http().body.empty() || c.http().method == "GET") co_return result<void>();
  const auto body = co_await read_body(c);
  if (!body && body.error().code != ec::parse_error) co_return body.error();
  co_return result<void>();
}

}  // namespace waggle::rest
