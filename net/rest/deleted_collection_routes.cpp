// Deleted collections: list, restore and purge.
#include <charconv>

#include "actors/operations/deleted_collections.hpp"
#include "base/names.hpp"
#include "base/text_out.hpp"
#include "net/rest/handlers.hpp"
#include "net/rest/shapes.hpp"
#include "storage/apply/write_outcome.hpp"
#include "storage/json/decoder.hpp"

namespace waggle::rest {
namespace {

result<collection_id> deleted_id_of(std::optional<std::string_view> text) {
  if (!text) return collection_id{};
  collection_id id;
  constexpr int hexadecimal = 16;
  std::from_chars(text->data(), text->data() + text->size(), id.value, hexadecimal);
  if (id != collection_id{} && to_string(id) == *text) return id;
  return failure::validation("id", "must be the 16 digits that the list of deleted collections shows");
}

}  // namespace

answer list_deleted_collections(handler_context& c) {
  const auto all = co_await ops::list_deleted_collections(c);
  if (!all) co_return all.error();
  std::string out;
  json_writer w(out);
  w.begin_object().key("collections").begin_array();
  for (const auto& one : *all) {
    w.begin_object().member("name", one.record.config.name).member("id", to_string(one.record.id));
    w.member("vector_count", one.points).member("size_bytes", one.bytes);
    w.member("deleted_at", format_rfc3339(one.deleted_ms)).member("purge_at", format_rfc3339(one.purge_ms));
    w.end_object();
  }
  w.end_array().member("total", all->size()).end_object();
  co_return json_response(std::move(out));
}

answer restore_collection(handler_context& c) {
  auto body = co_await read_body(c, true);
  if (!body) co_return body.error();
  decoder fields(body->root());
  const auto id = deleted_id_of(fields.optional_text({"id"}));
  const auto wanted = fields.optional_text({"new_name"});
  if (fields.failed()) co_return fields.fault();
  if (!id) co_return id.error();
  const auto name = c.scope.bare_name(c.scope.path_value(0));
  const auto new_name = collection_name::parse(c.scope.bare_name(wanted.value_or(name)), wanted ? "new_name" : "name");
  if (!new_name) co_return new_name.error();
  const auto done = co_await ops::restore_collection(c, name, *id, new_name->str());
  if (!done) co_return done.error();
  std::string out;
  json_writer w(out);
  w.begin_object().member("success", true).member("collection", new_name->str());
  w.member("vector_count", done->inserted).member("size_bytes", done->bytes_added).end_object();
  co_return json_response(std::move(out));
}

answer purge_collection(handler_context& c) {
  const auto id = deleted_id_of(c.http().parameter("id"));
  if (!id) co_return id.error();
  const auto purged = co_await ops::purge_collections(c, c.scope.path_value(0), *id);
  if (!purged) co_return purged.error();
  std::string out;
  json_writer(out).begin_object().member("success", true).member("purged", *purged).end_object();
  co_return json_response(std::move(out));
}

}  // namespace waggle::rest
