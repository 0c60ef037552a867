// The native search routes. Each is a decoder and an encoder around one operation.
#include "net/rest/data_request.hpp"
#include "net/rest/handlers.hpp"
#include "net/rest/item_report.hpp"
#include "net/rest/search_decoders.hpp"
#include "net/rest/search_responses.hpp"

namespace waggle::rest {
namespace {

struct search_route {
  decltype(&read_query) decode;
  decltype(&write_query) encode;
  decltype(&authorize_query) authorize = nullptr;
  bool collection_in_body = false;
};

result<http_response> search_reply(result<std::string> text) {
  if (!text) return text.error();
  return json_response(std::move(*text));
}

answer serve_search(handler_context& c, search_route route) {
  const auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto in_body = route.collection_in_body ? collection_of(c, body->root()) : std::string();
  if (!in_body) co_return in_body.error();
  const auto& name = route.collection_in_body ? *in_body : c.scope.path_value(0);
  const stopwatch watch;
  const auto request = route.decode(body->root(), c.config.limits.search_limit_max);
  if (!request) co_return request.error();
  if (route.authorize != nullptr)
    if (const auto may = route.authorize(c, *request); !may) co_return may.error();
  const auto write = [&](const ops::search_result& found) {
    return route.encode(c.scope, found, *request, watch.us());
  };
  const ops::encoder<ops::search_result> encode = std::cref(write);
  auto text = co_await ops::search(c, name, *request, encode);
  co_return search_reply(std::move(text));
}

struct batch_route {
  batch_item_reader decode;
  batch_form form;
  decltype(&authorize_query) authorize = nullptr;
  bool collection_in_body = false;
};

answer serve_batch(handler_context& c, batch_route route) {
  const stopwatch watch;
  const auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto name = route.collection_in_body ? collection_of(c, body->root()) : c.scope.path_value(0);
  if (!name) co_return name.error();
  auto reading = c.db.take_in(
      c.scope, [&] { return read_search_batch(body->root(), c.config.limits.search_limit_max, route.decode); });
  auto batch = co_await std::move(reading);
  if (!batch) co_return batch.error();
  for (auto& request : *batch)
    if (request && route.authorize != nullptr)
      if (const auto may = route.authorize(c, *request); !may) request = may.error();
  c.scope.counts_as("batch_search");
  batch_response response(c.scope, *name, *batch, route.form);
  const ops::batch_sink sink = std::bind_front(&batch_response::add, &response);
  if (const auto searched = co_await ops::search_each(c, *name, *batch, sink); !searched) co_return searched.error();
  co_return item_report(c, response.finish(watch.us()));
}

/// The option's name if the body turns it on, else "".
std::string_view if_enabled(json_value body, std::string_view option) {
  const auto value = body[option];
  return value.missing() || (value.is_bool() && !value.as_bool()) ? std::string_view() : option;
}

answer serve_in_context(handler_context& c, decltype(&read_semantic_search) decode, std::string_view ignored_option) {
  const stopwatch watch;
  const auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto name = collection_of(c, body->root());
  if (!name) co_return name.error();
  const auto request = decode(body->root(), c.config.limits.search_limit_max);
  if (!request) co_return request.error();
  const auto hits = co_await ops::search_in_context(c, *name, *request);
  if (!hits) co_return hits.error();
  discovery_notes notes;
  notes.ignored_option = if_enabled(body->root(), ignored_option);
  co_return search_reply(write_discovery(c.scope, *hits, notes, watch.us()));
}

}  // namespace

result<void> authorize_query(const ops::context& c, const ops::search_request& request) {
  const auto function = function_of_query(request);
  c.scope.counts_as(function);
  return c.who && function != "search" ? c.checks.authorize(*c.who, 'R', function) : result<void>();
}

answer query_collection(handler_context& c) { return serve_search(c, {read_query, write_query, authorize_query}); }
answer search(handler_context& c) {
  return serve_search(c, {.decode = read_vector_search, .encode = write_search, .collection_in_body = true});
}
answer search_in(handler_context& c) { return serve_search(c, {read_vector_search, write_search}); }
answer search_text(handler_context& c) { return serve_search(c, {read_text_search, write_search}); }
answer search_hybrid(handler_context& c) { return serve_search(c, {read_hybrid_search, write_search}); }
answer search_by_file(handler_context& c) { return serve_search(c, {read_file_search, write_search}); }
answer explain_search(handler_context& c) { return serve_search(c, {read_explained_search, write_explain}); }
answer semantic_search(handler_context& c) { return serve_in_context(c, read_semantic_search, "semantic_reranking"); }
answer contextual_search(handler_context& c) {
  return serve_in_context(c, read_contextual_search, "context_reranking");
}

answer query_batch(handler_context& c) {
  return serve_batch(c, {.decode = read_listed_query, .form = batch_form::query, .authorize = authorize_query});
}
answer batch_search(handler_context& c) {
  const auto decode = [](json_value query, std::size_t limit_max) { return read_batch_query(query, limit_max); };
  return serve_batch(c, {.decode = decode, .form = batch_form::compatible, .collection_in_body = true});
}

answer multi_collection_search(handler_context& c) {
  const stopwatch watch;
  const auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto request = read_multi_search(body->root(), c.config.limits.search_limit_max);
  if (!request) co_return request.error();
  const auto hits = co_await ops::search_collections(c, *request);
  if (!hits) co_return hits.error();
  discovery_notes notes;
  notes.metadata = "{\"collections_searched\":" + std::to_string(request->collections.size()) + "}";
  co_return search_reply(write_discovery(c.scope, *hits, notes, watch.us()));
}

answer intelligent_search(handler_context& c) {
  const stopwatch watch;
  const auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto request = read_intelligent_search(body->root(), c.config.limits.search_limit_max);
  if (!request) co_return request.error();
  const auto found = co_await ops::search_expanded(c, *request);
  if (!found) co_return found.error();
  auto notes = notes_of_expansion(*found);
  notes.ignored_option = if_enabled(body->root(), "technical_focus");
  co_return search_reply(write_discovery(c.scope, found->hits, notes, watch.us()));
}

}  // namespace waggle::rest
