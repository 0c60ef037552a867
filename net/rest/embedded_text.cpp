#include "net/rest/embedded_text.hpp"

#include <cmath>

#include "actors/operations/default_provider.hpp"
#include "base/limits.hpp"
#include "net/rest/handlers.hpp"

namespace waggle::rest {
namespace {

struct embed_request {
  std::string text, model;
  std::size_t dimension = 0;
  bool normalize = false;
  embedding_use use = {};
};

result<embed_request> read_embed_request(const handler_context& c, json_members members,
                                         std::string_view without_model) {
  decoder fields(members);
  auto model = ops::default_provider(c);
  if (!c.db.providers().is_remote(model) && c.config.collections.embedding_provider != "bm25") model = without_model;
  embed_request request{fields.text({"text"}), fields.optional_text({"model"}).value_or(model)};
  const auto asked = fields.optional_integer({"dimension"}, 1, limits::dimension_max);
  const auto parameters = members["parameters"];
  if (std::uint64_t most = 0; parameters["max_length"].get_uint64(most) && most > 0 && request.text.size() > most)
    fields.refuse("parameters.max_length",
                  "is less than the text's bytes, and texts are never truncated; shorten the text or remove it");
  request.normalize =
      fields.boolean({"normalize"}, parameters["normalize"].is_bool() && parameters["normalize"].as_bool());
  // Release 0.2.0 ignored the member, so another value is no error.
  if (const auto type = members["input_type"];
      type.is_string() && (type.as_string() == "query" || type.as_string() == "document"))
    request.use = c.db.providers()
                      .roles(request.model)
                      .of(type.as_string() == "query" ? embedding_role::query : embedding_role::document);
  request.use.untruncated = true;
  if (fields.failed()) return fields.fault();
  if (request.text.empty()) return failure::validation("text", "must not be empty");
  if (request.model.empty())
    return failure::validation("model",
                               "is required, because this node has no default embedding model; name a provider of "
                               "embedding.providers_file, or `bm25` for word hashes");
  const auto own = c.db.providers().dimension(request.model, c.config.collections.dimension);
  if (!own) return own.error();
  request.dimension = asked.value_or(*own);
  return request;
}

void scale_to_unit_length(std::vector<float>& vector) {
  double squares = 0;
  for (const double x : vector) squares += x * x;
  if (squares > 0)
    for (auto& x : vector) x = static_cast<float>(x / std::sqrt(squares));
}

}  // namespace

ops::reply<embedded_text> embed_requested_text(handler_context& c, json_members members,
                                               std::string_view without_model) {
  auto request = read_embed_request(c, members, without_model);
  if (!request) co_return request.error();
  // Copies of the text, and a hash for each of its words.
  if (const auto room = co_await c.scope.reserve_input(9 * request->text.size()); !room) co_return room.error();
  std::vector<std::string> texts(1, request->text);
  auto vectors = co_await c.db.embed(c.scope, request->model, std::move(texts), request->dimension, request->use);
  if (!vectors) co_return vectors.error();
  if (request->normalize) scale_to_unit_length(vectors->front());
  embedded_text made{std::move(request->text), std::move(request->model), std::move(vectors->front())};
  co_return made;
}

void write_embedded_text(json_writer& w, const embedded_text& made) {
  w.member("embedding", std::span<const float>(made.vector)).member("text", made.text);
  w.member("dimension", made.vector.size()).member("model", made.model);
}

answer embed_text(handler_context& c) {
  const auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto made = co_await embed_requested_text(c, body->root());
  if (!made) co_return made.error();
  std::string out;
  json_writer w(out);
  write_embedded_text(w.begin_object(), *made);
  w.end_object();
  co_return json_response(std::move(out));
}

}  // namespace waggle::rest
