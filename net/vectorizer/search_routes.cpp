// Vectorizer's search routes. Each is a decoder and an encoder around one operation.
#include <map>

#include "actors/operations/text_similarity.hpp"
#include "net/rest/data_request.hpp"
#include "net/rest/item_report.hpp"
#include "net/rest/route_caller.hpp"
#include "net/vectorizer/handlers.hpp"
#include "net/vectorizer/hits.hpp"
#include "net/vectorizer/search_bodies.hpp"

namespace waggle::vectorizer {
namespace {

using search_form = ops::search_request (search_reader::*)();

template <class Request>
result<Request> decode_search(const handler_context& c, json_value body, Request (search_reader::*form)()) {
  rest::decoder fields(body);
  auto request = (search_reader(fields, c.config.limits.search_limit_max).*form)();
  if (fields.failed()) return fields.fault();
  return request;
}

/// The members that all searches for points have.
result<void> write_found(search_response& response, const ops::scored_points& points, const collection_config& config,
                         std::string_view collection, std::size_t limit) {
  response.out().member("collection", collection).member("limit", limit).member("total_results", points.size());
  response.out().key("results");
  return response.write_points(points, config);
}

result<std::string> write_point_search(call_context& scope, const ops::search_result& found,
                                       const ops::search_request& request, const rest::stopwatch& watch) {
  search_response response(scope);
  auto& out = response.out();
  if (request.vector)
    out.member("query_type", "vector");
  else if (request.file)
    out.member("file_path", request.file->path);
  else
    out.member("query", request.text);
  const bool hybrid = request.mode == ops::search_mode::hybrid;
  if (hybrid) {
    out.member("alpha", *request.hybrid.alpha).member("algorithm", request.hybrid.algorithm);
    out.member_raw("query_sparse", request.hybrid.sparse_json);
  }
  if (auto fits = write_found(response, found.points, found.config(), found.config().name, request.limit); !fits)
    return fits.error();
  if (hybrid) out.member("duration_ms", watch.ms());
  return response.finish();
}

result<http_response> finish_with_texts(search_response& response, const ops::collection_hits& found,
                                        const rest::stopwatch& watch) {
  if (auto fits = response.write_texts(found); !fits) return fits.error();
  response.out().member("duration_ms", watch.ms());
  return rest::json_response(response.finish());
}

/// Python's `search_vectors` sends a text. Whoever does so needs that route's function, too.
result<void> admit_text_search(handler_context& c, json_value body) {
  if (!body["vector"].missing()) return failure::validation("query", "cannot be combined with vector");
  const auto text_search = c.routes.table().match("POST", {"collections", c.scope.path_value(0), "search", "text"});
  return c.routes.admit(*c.who, *text_search.found);
}

answer search_points(handler_context& c, search_form form) {
  const rest::stopwatch watch;
  const auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  if (form == &search_reader::by_vector && !body->root()["query"].missing()) {
    if (const auto admitted = admit_text_search(c, body->root()); !admitted) co_return admitted.error();
    form = &search_reader::by_text;
  }
  const auto request = decode_search(c, body->root(), form);
  if (!request) co_return request.error();
  const ops::encoder<ops::search_result> encode = [&](const ops::search_result& found) {
    return write_point_search(c.scope, found, *request, watch);
  };
  auto text = co_await ops::search(c, c.scope.path_value(0), *request, encode);
  if (!text) co_return text.error();
  co_return rest::json_response(std::move(*text));
}

answer search_texts(handler_context& c, search_form form) {
  const rest::stopwatch watch;
  const auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  const auto name = rest::collection_of(c, body->root());
  if (!name) co_return name.error();
  const auto request = decode_search(c, body->root(), form);
  if (!request) co_return request.error();
  auto searching = form == &search_reader::semantic ? ops::search_similar_texts(c, *name, *request)
                                                    : ops::search(c, *name, *request);
  auto found = co_await std::move(searching);
  if (!found) co_return found.error();
  ops::collection_hits texts;
  for (auto& point : found->points) texts.push_back({*name, request->text, std::move(point)});
  search_response response(c.scope);
  response.out().member("collection", *name);
  if (const auto context = body->root()["context_filters"]; form == &search_reader::contextual)
    response.out().member_raw("context_filters", context.missing() ? "null" : context.to_text());
  co_return finish_with_texts(response, texts, watch);
}

/// A query by text is repeated even if it could not be decoded.
void echo_query(json_writer& out, json_value query) {
  rest::decoder fields(query);
  if (!fields.optional_floats({"vector"})) out.member("query", rest::read_query_text(fields, {"query"}));
}

}  // namespace

answer search(handler_context& c) { return search_points(c, &search_reader::by_vector); }
answer search_text(handler_context& c) { return search_points(c, &search_reader::by_text); }
answer search_file(handler_context& c) { return search_points(c, &search_reader::by_file); }
answer hybrid_search(handler_context& c) { return search_points(c, &search_reader::hybrid); }
answer semantic_search(handler_context& c) { return search_texts(c, &search_reader::semantic); }
answer contextual_search(handler_context& c) { return search_texts(c, &search_reader::contextual); }

answer batch_search(handler_context& c) {
  const auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  const auto name = rest::collection_of(c, body->root());
  if (!name) co_return name.error();
  auto reading = c.db.take_in(c.scope, [&] { return decode_search(c, body->root(), &search_reader::batch); });
  const auto batch = co_await std::move(reading);
  if (!batch) co_return batch.error();
  const auto queries = body->root()["queries"];
  auto sent = queries.as_array().begin();
  search_response response(c.scope);
  auto& out = response.out();
  std::size_t failed = 0;
  const ops::batch_sink write = [&](std::size_t index, const result<ops::search_result>& found) -> result<void> {
    if (has_plain_texts(queries)) return found ? response.write_points(found->points, found->config()) : found.error();
    const auto& request = (*batch)[index];
    out.begin_object().member("index", index).member("status", found ? "ok" : "error");
    if (!request || !request->vector) echo_query(out, json_value(*sent));
    ++sent;
    if (!found) {
      ++failed;
      out.member("error", found.error().message);
    } else if (auto fits = write_found(response, found->points, found->config(), *name, request->limit); !fits) {
      return fits;
    }
    out.end_object();
    return {};
  };
  out.member("collection", *name).key("results").begin_array();
  if (const auto searched = co_await ops::search_each(c, *name, *batch, write); !searched) co_return searched.error();
  out.end_array().member("count", batch->size()).member("succeeded", batch->size() - failed).member("failed", failed);
  co_return rest::item_report(c, response.finish());
}

answer multi_collection_search(handler_context& c) {
  const rest::stopwatch watch;
  const auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  const auto request = decode_search(c, body->root(), &search_reader::multi_collection);
  if (!request) co_return request.error();
  const auto found = co_await ops::search_collections(c, *request);
  if (!found) co_return found.error();
  std::map<std::string_view, std::size_t> counts;
  for (const auto& name : request->collections) counts[name] = 0;
  for (const auto& one : *found) ++counts[one.collection];
  search_response response(c.scope);
  auto& out = response.out();
  out.member("collections_searched", request->collections).key("results_per_collection").begin_object();
  for (const auto& [name, count] : counts) out.member(name, count);
  out.end_object();
  co_return finish_with_texts(response, *found, watch);
}

answer intelligent_search(handler_context& c) {
  const rest::stopwatch watch;
  const auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  const auto request = decode_search(c, body->root(), &search_reader::intelligent);
  if (!request) co_return request.error();
  const auto found = co_await ops::search_expanded(c, *request);
  if (!found) co_return found.error();
  search_response response(c.scope);
  auto& out = response.out();
  out.member("queries_generated", found->queries).member("collections_searched", found->searched);
  out.key("metadata").begin_object().key("left_out").begin_object();
  for (const auto& [name, why] : found->left_out) out.member(name, why.message);
  out.end_object().end_object();
  co_return finish_with_texts(response, found->hits, watch);
}

}  // namespace waggle::vectorizer
