#include "net/rest/route_shapes.hpp"

#include <algorithm>

#include "net/http/target.hpp"
#include "net/rest/member_names.hpp"
#include "net/rest/route_schemas.hpp"
#include "net/rest/schema_notation.hpp"

namespace waggle::rest {
namespace {

std::optional<request_shape> shape_of_type(std::string_view type, char permission);
std::optional<request_shape> shape_of_schema(json_value schema, char permission);

std::string_view referenced_type(json_value schema) {
  const auto reference = schema["$ref"].as_string();
  const auto name = reference.substr(reference.rfind('/') + 1);
  if (name == "Filter") return "any";  // its parser refuses every unknown member
  return std::ranges::find(named_schemas(), name, &named_schema::name)->type;
}

/// The object in a union such as `boolean | Rerank`.
std::optional<request_shape> shape_of_alternative(json_value schema, char permission) {
  json_parser parser;
  if (schema["$ref"].present()) schema = parser.parse(json_schema_of(referenced_type(schema)).value()).value();
  if (!schema["anyOf"].present()) return std::nullopt;
  for (const auto alternative : schema["anyOf"].as_array())
    if (auto shape = shape_of_schema(json_value(alternative), permission)) return shape;
  return std::nullopt;
}

request_shape shape_of_object(json_value schema, char permission) {
  request_shape shape{permission, {}};
  shape.strict = schema["additionalProperties"].is_bool();
  for (const auto property : schema["properties"].as_object()) {
    const json_value type(property.value);
    auto& member = shape.members.emplace_back();
    member.names.emplace_back(property.key);
    if (const auto others = schema["x-aliases"][property.key]; others.is_array())
      for (const auto alias : others.as_array()) member.names.emplace_back(json_value(alias).as_string());
    member.is_boolean = type["type"].is_string() && type["type"].as_string() == "boolean";
    member.nested = shape_of_schema(type, permission == 'W' || permission == 'D' ? written_item : permission);
    if (!shape.strict) continue;
    if (!member.nested) member.nested = shape_of_alternative(type, permission);
    if (member.nested) member.nested->strict = true;
  }
  return shape;
}

std::optional<request_shape> shape_of_schema(json_value schema, char permission) {
  if (schema["properties"].present()) return shape_of_object(schema, permission);
  if (schema["items"].present()) return shape_of_schema(schema["items"], permission);
  if (schema["anyOf"].present()) return shape_of_schema(json_value(*schema["anyOf"].as_array().begin()), permission);
  if (!schema["$ref"].present()) return std::nullopt;
  return shape_of_type(referenced_type(schema), permission);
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
  const bool takes_file = body == "bytes" || body.starts_with("form ");
  if (takes_file) body = "any";
  const char permission = to.function == "execute_cypher" ? 'W' : to.permission;  // a statement may write
  const auto parameters = shape_of_type("{" + of_every_route + std::string(schema.parameters) + "}", permission);
  route_shape shape{parameters.value_or(request_shape()), shape_of_type(body.empty() ? "{}" : body, permission),
                    !body.empty()};
  shape.parameters.deletes = permission == 'D' || (permission == 'C' && to.method == "DELETE");
  if (shape.body) shape.body->deletes = shape.parameters.deletes;
  shape.parameters.strict = takes_file || (shape.body && shape.body->strict);
  if (shape.parameters.strict) shape.parameters.members.push_back({{"allow_partial"}});
  for (const std::string_view owner : {"user_id", "tenant_id"})
    if (schema.parameters.find(owner) != std::string_view::npos || ops::operator_names_tenant(to.function))
      shape.owner_parameters.emplace_back(owner);
  return shape;
}

result<void> check_parameters(handler_context& c, const route_shape& shape) {
  auto& ignored = c.scope.ignored();
  ignored.set_caller(*c.who);
  for (auto& [name, value] : c.http().parameters) {
    if (auto checked = check_parameter(name, value, shape.parameters); !checked) return checked;
    if (is_owner_name(name) && std::ranges::count(shape.owner_parameters, name) == 0) ignored.add_owner(name, value);
  }
  if (shape.parameters.strict && !ignored.empty())
    return failure::validation(ignored.entries().front().path, ignored.entries().front().advice);
  return shape.parameters.deletes ? ignored.check_delete() : result<void>();
}

/// Vectorizer's Python SDK raises on a member that it does not know, and a download must keep its checksum.
bool has_room_for_warnings(const route& to, std::string_view path) {
  for (const std::string_view prefix : {"/api", "/v1"})
    if (path.starts_with(prefix)) path.remove_prefix(prefix.size());
  return to.shape && !path.starts_with("/vectorizer/") && schema_of(to).answer != "text";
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
  if (auto checked = check_parameters(c, shape); !checked) co_return checked;
  if (shape.reads_body || c.http().body.empty() || c.http().method == "GET") co_return result<void>();
  const auto body = co_await read_body(c);
  if (!body && body.error().code != ec::parse_error) co_return body.error();
  co_return result<void>();
}

void add_warnings(http_response& response, const route& to, request_scope& scope) {
  // A proxy may allow as little as 4 KiB for all headers.
  constexpr std::size_t header_bytes_max = 512;
  std::string paths;
  for (const auto& one : scope.ignored().entries())
    if (paths.size() < header_bytes_max) paths.append(paths.empty() ? "" : ", ").append(percent_encode(one.path));
  response.headers.push_back({"X-Waggle-Ignored", std::move(paths)});
  if (has_room_for_warnings(to, scope.http().raw_path)) scope.ignored().append_warnings(response.body);
}

}  // namespace waggle::rest
