// Creates and deletes payload indexes.
#include <algorithm>

#include "actors/operations/collections.hpp"
#include "net/qdrant/envelope.hpp"
#include "net/qdrant/strict_checks.hpp"
#include "storage/payload/path.hpp"
#include "storage/text/field_analyzer.hpp"

namespace waggle::qdrant {
namespace {

/// Options that are not checked here are stored as they are.
result<std::string> read_schema(const json_value& schema) {
  const auto type = index_type_of(schema);
  if (type == index_type::none)
    return failure::validation(
        "field_schema",
        "must be keyword, integer, float, bool, geo, text, datetime or uuid, or an object with such a type");
  if (type == index_type::text) {
    if (!schema["stop_words"].missing())
      return failure::validation("field_schema.stop_words", "would be ignored; send it as `stopwords`");
    if (const auto analyzer = make_field_analyzer(schema); !analyzer) return analyzer.error();
    return schema.to_text();
  }
  for (const auto option : field_analyzer_options)
    if (!schema[option].missing())
      return failure::validation("field_schema." + std::string(option),
                                 "applies only to a text index; remove it or set type to text");
  const auto disabled = [&](std::string_view option) { return schema[option].is_bool() && !schema[option].as_bool(); };
  if (type == index_type::integer && disabled("lookup") && disabled("range"))
    return unprocessable("field_schema.lookup", "cannot be false when range is false too");
  return schema.to_text();
}

}  // namespace

answer create_index(handler_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  if (auto taken = take_options(c, request_kind::payload_index, body->root()); !taken) co_return taken.error();
  rest::decoder fields(body->root());
  const auto key = fields.text({"field_name"});
  if (fields.failed()) co_return fields.fault();
  const auto path = payload_path::parse(key, "field_name");
  if (!path) co_return path.error();
  auto schema = read_schema(body->root()["field_schema"]);
  if (!schema) co_return schema.error();
  std::function<result<void>(collection_notes&)> change = [&](collection_notes& notes) -> result<void> {
    const auto before = notes.text();
    if (!before) return before.error();
    if (const collection_schema now(*before); now.strict() != nullptr)
      if (auto allowed = strict_checks(now).check_new_index(*path); !allowed) return allowed;
    notes.indexes[key] = *schema;
    return {};
  };
  const auto changed = co_await ops::change_notes(c, c.scope.path_value(0), std::move(change));
  if (!changed) co_return changed.error();
  co_return written(c, body->root(), *changed);
}

answer delete_index(handler_context& c) {
  if (auto taken = take_options(c, request_kind::bare); !taken) co_return taken.error();
  std::function<result<void>(collection_notes&)> change = [&](collection_notes& notes) -> result<void> {
    notes.indexes.erase(c.scope.path_value(1));
    return {};
  };
  const auto changed = co_await ops::change_notes(c, c.scope.path_value(0), std::move(change));
  if (!changed) co_return changed.error();
  co_return written(c, {}, *changed);
}

}  // namespace waggle::qdrant
