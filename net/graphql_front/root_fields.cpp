#include "net/graphql_front/root_fields.hpp"

#include <algorithm>

#include "base/limits.hpp"
#include "net/rest/shapes.hpp"
#include "storage/json/vector_request.hpp"

namespace waggle::rest {
namespace {

bool asks_for_encryption(const graphql::input& in) {
  return given_input(in, "publicKey") != nullptr || std::ranges::any_of(in.items, asks_for_encryption);
}

}  // namespace

result<void> field_run::reserve(std::size_t bytes) const {
  if (auto fits = answer_fits(bytes); !fits) return fits;
  return c.scope.reserve_answer(answer_bytes + 2 * bytes);
}

const root_field& root_field_of(const graphql::planned_field& field) {
  const std::string_view name = field.definition->name;
  for (const auto group : {search_fields(), point_fields(), collection_fields()})
    if (const auto found = std::ranges::find(group, name, &root_field::name); found != group.end()) return *found;
  throw std::logic_error("root field without a resolver: " + field.definition->name);
}

result<operation_call> call_of(const handler_context& c, const graphql::planned_field& field) {
  const auto& arguments = field.arguments;
  if (asks_for_encryption(arguments)) return failure(ec::not_implemented, "publicKey: payloads can't be encrypted yet");
  const auto& root = root_field_of(field);
  operation_call call{"graphql", root.method, root.path, {collection_named_by(arguments)}};
  if (const auto* id = arguments.member("id")) call.names.push_back(input_text(*id));
  if (const auto to = route_of(c, call); !to) return to.error();
  if (root.prepare != nullptr)
    if (const auto fine = root.prepare(arguments, call); !fine) return fine.error();
  return call;
}

result<void> check_page_limit(const graphql::input& arguments, operation_call& /*call*/) {
  const auto* limit = given_input(*arguments.member("input"), "limit");
  if (limit == nullptr) return {};
  const auto items = std::stoll(limit->json);
  if (items >= 1 && std::cmp_less_equal(items, limits::list_page_items_max)) return {};
  return failure::validation("limit", "must be between 1 and " + std::to_string(limits::list_page_items_max));
}

bool selects(const graphql::planned_field& field, std::string_view name) {
  return std::ranges::any_of(field.selections, [name](const graphql::planned_field& one) {
    return one.definition->name == name || selects(one, name);
  });
}

graphql::output payload_value(std::string stored) {
  if (stored.empty()) stored = "{}";
  return graphql::output::json{std::move(stored)};
}

graphql::output named_vectors_value(const point_vectors& vectors, const vector_schema& schema) {
  std::string text;
  json_writer w(text);
  w.begin_object();
  for (const auto& space : schema.named)
    if (const auto vector = vectors.find(space.name); vector && vector->layout == space.layout)
      write_vector_value(w.key(space.name), *vector);
  w.end_object();
  if (text == "{}") return {};
  return graphql::output::json{std::move(text)};
}

graphql::output mutation_result(std::uint64_t affected, const std::string& message) {
  graphql::output value;
  value.set("success", true).set("affectedCount", affected);
  if (!message.empty()) value.set("message", message);
  return value;
}

}  // namespace waggle::rest
