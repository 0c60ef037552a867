// Routes whose request and meaning are the native route's. They run its handler and reshape the response.
#include <string>
#include <utility>

#include "net/rest/shapes.hpp"
#include "net/vectorizer/handlers.hpp"
#include "net/vectorizer/responses.hpp"

namespace waggle::vectorizer {
namespace {

answer reshaped(handler_context& c, answer native, response_writer write) {
  auto response = co_await std::move(native);
  if (!response) co_return response.error();
  auto reshaping = c.db.take_in(c.scope, [&]() -> result<std::string> {
    json_parser parser;
    const auto root = parser.parse(response->body);
    if (!root) return root.error();
    std::string text;
    json_writer out(text);
    write(out.begin_object(), *root);
    out.end_object();
    return text;
  });
  auto text = co_await std::move(reshaping);
  if (!text) co_return text.error();
  response->body = std::move(*text);
  co_return response;
}

}  // namespace

answer get_stats(rest::server_context& c) { return reshaped(c, rest::get_database_stats(c), write_stats); }
answer list_collections(handler_context& c) { return reshaped(c, rest::list_collections(c), write_collection_list); }
answer insert_text(handler_context& c) { return reshaped(c, rest::insert_text(c), write_inserted_text); }
answer insert_texts(handler_context& c) { return reshaped(c, rest::batch_insert_texts(c), write_batch); }
answer insert_vectors(handler_context& c) { return reshaped(c, rest::insert_vectors(c), write_vector_batch); }
answer batch_update(handler_context& c) { return reshaped(c, rest::batch_update(c), write_batch); }
answer batch_delete(handler_context& c) { return reshaped(c, rest::batch_delete(c), write_batch); }
answer embed_text(handler_context& c) { return reshaped(c, rest::embed_text(c), write_embedding); }

/// Rust requires `message` and `collection`, and Python rejects both. Only Python sends `similarity_metric`.
answer create_collection(handler_context& c) {
  response_writer write = write_creation;
  {
    const auto body = co_await rest::read_body(c);
    if (!body) co_return body.error();
    if (body->root()["similarity_metric"].present()) write = write_collection;
  }
  auto creating = reshaped(c, rest::create_collection_route(c), write);
  co_return co_await std::move(creating);
}

/// Not through the native handler, whose history has its times as text.
answer get_collection(handler_context& c) {
  const auto reader = co_await c.db.open(c.scope, c.scope.path_value(0), false);
  if (!reader) co_return reader.error();
  const auto summary = co_await c.db.summarize(c.scope, *reader);
  if (!summary) co_return summary.error();
  std::string native;
  json_writer native_out(native);
  rest::write_collection(native_out, *summary);
  json_parser parser;
  const auto root = parser.parse(native);
  if (!root) co_return root.error();
  std::string text;
  json_writer out(text);
  write_collection(out.begin_object(), *root);
  out.key("vector_count_history").begin_array();
  for (const auto& [unix_ms, count] : (*reader)->history())
    out.begin_object().member("at", unix_ms / 1000).member("count", count).end_object();
  out.end_array().end_object();
  co_return rest::json_response(std::move(text));
}

}  // namespace waggle::vectorizer
