#include "net/rest/route_shapes.hpp"

#include <algorithm>
#include <array>

#include "base/uuid.hpp"
#include "net/rest/route_schemas.hpp"
#include "net/rest/schema_notation.hpp"

namespace waggle::rest {
namespace {

void add_schema(declared_member& member, json_value schema);

void add_type(declared_member& member, std::string_view type) {
  json_parser parser;
  add_schema(member, parser.parse(json_schema_of(type).value()).value());
}

request_shape shape_of_object(json_value schema) {
  request_shape shape;
  for (const auto property : schema["properties"].as_object()) {
    declared_member member{{std::string(property.key)}, 0};
    if (const auto others = schema["x-aliases"][property.key]; others.is_array())
      for (const auto alias : others.as_array()) member.names.emplace_back(json_value(alias).as_string());
    add_schema(member, json_value(property.value));
    // Its decoder says why only null will do.
    if (member.types == 0) member.types = json_type::any;
    shape.members.push_back(std::move(member));
  }
  return shape;
}

std::uint8_t json_type_named(std::string_view name) {
  constexpr std::array<std::string_view, 6> by_bit{"boolean", "integer", "number", "string", "array", "object"};
  const auto bit = std::ranges::find(by_bit, name) - by_bit.begin();
  return static_cast<std::uint8_t>((1U << bit) & json_type::any);
}

/// Lets `member` take the values of `schema` too.
void add_schema(declared_member& member, json_value schema) {
  if (schema["$ref"].present()) {
    const auto reference = schema["$ref"].as_string();
    const auto name = reference.substr(reference.rfind('/') + 1);
    // A filter's parser refuses every unknown member.
    add_type(member, name == "Filter" ? "any" : std::ranges::find(named_schemas(), name, &named_schema::name)->type);
  } else if (schema["anyOf"].present()) {
    for (const auto alternative : schema["anyOf"].as_array()) add_schema(member, json_value(alternative));
  } else if (schema["type"].present()) {
    member.types |= json_type_named(schema["type"].as_string());
  } else {
    member.types |= schema["const"].present() ? json_type::string : json_type::any;
  }
  if (schema["properties"].present()) member.nested = shape_of_object(schema);
  if (!schema["items"].present()) return;
  declared_member item;
  add_schema(item, schema["items"]);
  if (!item.nested) return;
  member.nested = std::move(item.nested);
  member.is_list = true;
}

std::optional<request_shape> shape_of_type(std::string_view type) {
  declared_member whole;
  add_type(whole, type);
  return std::move(whole.nested);
}

/// Each protocol has a few options that all of its routes take.
request_shape parameters_of(const route& to, bool of_qdrant) {
  std::string names(schema_of(to).parameters);
  names += names.empty() ? "" : ", ";
  const auto add = [&names](std::string_view name, std::string_view type) {
    if (names.find(std::string(name) + "?:") == std::string::npos) names.append(name).append("?:").append(type) += ",";
  };
  for (const auto* name : {"user_id", "api_key", "consistency", "write_concern", "allow_partial"}) add(name, "string");
  if (ops::operator_names_tenant(to.function)) add("tenant_id", "string");
  if (of_qdrant || to.permission == 'W' || to.permission == 'D') add("wait", "boolean");
  if (of_qdrant)
    for (const auto* name : {"timeout", "ordering"}) add(name, "string");
  return shape_of_type("{" + names + "}").value_or(request_shape());
}

bool names_caller(std::string_view user, const principal& caller) {
  if (tenant_id named; parse_uuid(user, named.bytes) && caller.tenant == named) return true;
  return user == caller.user_id;
}

result<void> check_parameters(handler_context& c, const route_shape& shape) {
  for (auto& [name, value] : c.http().parameters) {
    if (auto checked = check_parameter(name, value, shape.parameters); !checked) return checked;
    if (c.http().parameter(name) != value) return failure::validation(name, "is given more than once");
    if (name == "user_id" && !shape.reads_user_id && !names_caller(value, *c.who))
      return failure::validation(name,
                                 "names another user, but the API key selects the tenant. To keep the users of one "
                                 "tenant apart, use a payload field and filter");
  }
  return {};
}

}  // namespace

std::shared_ptr<const route_shape> shape_of(const route& to) {
  // A member that HiveHub adds to its events must never keep a revocation from arriving.
  if (!to.handler || to.function == "hub.events" || (to.permission == 'P' && to.method == "GET")) return nullptr;
  const auto& schema = schema_of(to);
  const bool of_qdrant = to.path.starts_with("/qdrant");
  auto body = schema.request;
  if (body.ends_with('?')) body.remove_suffix(1);
  route_shape shape{parameters_of(to, of_qdrant), std::nullopt, !body.empty(),
                    schema.parameters.find("user_id") != std::string_view::npos};
  if (body.empty())
    shape.body = shape_of_type(of_qdrant ? "{wait?: boolean, timeout?: integer}" : "{}");
  else if (!of_qdrant && !calls_routes(to) && body != "bytes" && !body.starts_with("form "))
    shape.body = shape_of_type(body);
  return std::make_shared<const route_shape>(std::move(shape));
}

result<void> check_method(const route& to, const http_request& request) {
  // A client that resolves the id `..`, or is given an empty one, sends the path of what holds the item.
  if (to.method == "DELETE" && request.raw_path.ends_with('/') && !calls_routes(to))
    return failure::validation("path",
                               "ends with a slash, so an id may be missing and nothing was deleted. Remove the slash, "
                               "or send an id such as `..` as %2E%2E");
  if (to.method == "GET" && to.shape && request.protocol == "rest" &&
      (request.unread != nullptr || !request.body.empty()))
    return failure::validation("body", "is not read in a GET; send its members as parameters of the URL");
  return {};
}

boost::asio::awaitable<result<void>> check_unread_input(handler_context& c, const route_shape& shape) {
  if (auto checked = check_parameters(c, shape); !checked) co_return checked;
  if (shape.reads_body || c.http().body.empty() || c.http().method == "GET") co_return result<void>();
  const auto body = co_await read_body(c);
  if (!body) co_return body.error();
  co_return result<void>();
}

}  // namespace waggle::rest
