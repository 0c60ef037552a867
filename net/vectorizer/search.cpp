// Searches: each decodes Vectorizer's request into a typed operation.
#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "actors/operations/write_support.hpp"
#include "base/limits.hpp"
#include "net/rest/data_request.hpp"
#include "net/rest/route_caller.hpp"
#include "net/rest/search_request.hpp"
#include "net/vectorizer/handlers.hpp"
#include "net/vectorizer/hits.hpp"
#include "net/vectorizer/search_options.hpp"

namespace waggle::vectorizer {
namespace {

using rest::decoder;

result<http_response> respond(result<std::string> text) {
  if (!text) return text.error();
  return rest::json_response(std::move(*text));
}

/// The members that all searches for points have.
result<void> write_found(search_response& response, const search_hits& hits, std::string_view collection,
                         std::size_t limit) {
  response.out().member("collection", collection).member("limit", limit).member("total_results", hits.hits.size());
  response.out().key("results");
  return response.write_points(hits);
}

/// `name` and `value`: the member that says what was asked.
result<std::string> write_search(call_context& scope, const ops::search_result& found, std::size_t limit,
                                 std::string_view name, std::string_view value) {
  search_response response(scope);
  response.out().member(name, value);
  if (auto fits = write_found(response, found.hits, found.config().name, limit); !fits) return fits.error();
  return response.finish();
}

result<std::string> finish_with_texts(search_response& response, const std::vector<ops::scored>& found,
                                      const rest::stopwatch& watch) {
  if (auto fits = response.write_texts(found); !fits) return fits.error();
  response.out().member("duration_ms", watch.ms());
  return response.finish();
}

double read_fraction(decoder& fields, std::string_view name, double otherwise) {
  const double value = fields.optional_number({name}).value_or(otherwise);
  if (value < 0 || value > 1) fields.refuse(name, "must be between 0 and 1");
  return value;
}

std::vector<std::string> read_collections(decoder& fields) {
  const auto list = fields.array({"collections"});
  if (list.size() > limits::batch_search_queries_max) fields.refuse("collections", "holds more than 100 names");
  std::vector<std::string> names;
  if (fields.failed()) return names;
  for (const auto element : list.as_array()) {
    if (const json_value name(element); name.is_string())
      names.emplace_back(name.as_string());
    else
      fields.refuse("collections", "must hold strings");
  }
  return names;
}

answer search_by_text(handler_context& c, json_value request) {
  decoder fields(request);
  options_reader reader(c.config.limits.search_limit_max);
  const auto query = rest::read_query_text(fields, {"query"});
  const auto options = reader.read(fields, {"limit"});
  if (fields.failed()) co_return fields.fault();
  auto searching = ops::search_text(c, c.scope.path_value(0), query, options);
  const auto found = co_await std::move(searching);
  if (!found) co_return found.error();
  co_return respond(write_search(c.scope, *found, options.limit, "query", query));
}

/// Whoever searches by text needs that route's function, too.
result<void> admit_text_search(handler_context& c) {
  const auto text_search = c.routes.table().match("POST", {"collections", c.scope.path_value(0), "search", "text"});
  return c.routes.admit(*c.who, *text_search.found);
}

}  // namespace

/// Python's `search_vectors` sends a text.
answer search(handler_context& c) {
  const auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  if (fields.member({"query"}).present()) {
    if (fields.member({"vector"}).present()) co_return failure::validation("query", "cannot be combined with vector");
    if (const auto admitted = admit_text_search(c); !admitted) co_return admitted.error();
    co_return co_await search_by_text(c, body->root());
  }
  options_reader reader(c.config.limits.search_limit_max);
  ops::vector_search request{fields.floats({"vector"}), reader.read(fields, {"limit"})};
  if (fields.failed()) co_return fields.fault();
  const ops::encoder<ops::search_result> encode = [&](const ops::search_result& found) {
    return write_search(c.scope, found, request.options.limit, "query_type", "vector");
  };
  auto text = co_await ops::search(c, c.scope.path_value(0), request, encode);
  co_return respond(std::move(text));
}

answer search_text(handler_context& c) {
  const auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  co_return co_await search_by_text(c, body->root());
}

answer search_file(handler_context& c) {
  const auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  options_reader reader(c.config.limits.search_limit_max);
  const auto path = fields.text({"file_path"});
  const auto options = reader.read(fields, {"limit"});
  if (fields.failed()) co_return fields.fault();
  const ops::encoder<ops::search_result> encode = [&](const ops::search_result& found) {
    return write_search(c.scope, found, options.limit, "file_path", path);
  };
  auto text = co_await ops::search_by_file(c, c.scope.path_value(0), path, /*within_file=*/true, options, encode);
  co_return respond(std::move(text));
}

answer hybrid_search(handler_context& c) {
  const rest::stopwatch watch;
  const auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  const auto limit_max = c.config.limits.search_limit_max;
  options_reader reader(limit_max);
  ops::hybrid_query query;
  query.text = rest::read_query_text(fields, {"query"});
  query.sparse = rest::read_query_sparse(fields);
  query.alpha = read_fraction(fields, "alpha", query.alpha);
  const auto algorithm = fields.optional_text({"algorithm"}).value_or("rrf");
  if (algorithm != "rrf" && algorithm != "weighted" && algorithm != "alpha")
    fields.refuse("algorithm", "must be rrf, weighted or alpha");
  query.algorithm = algorithm == "rrf" ? fusion_algorithm::weighted_rrf : fusion_algorithm::weighted;
  query.dense_k = fields.integer({"dense_k"}, 0, 1, limit_max, true);
  query.sparse_k = fields.integer({"sparse_k"}, 0, 1, limit_max, true);
  query.options = reader.read(fields, {"final_k"});
  if (fields.failed()) co_return fields.fault();
  const auto found = co_await ops::search_hybrid(c, c.scope.path_value(0), query);
  if (!found) co_return found.error();
  search_response response(c.scope);
  auto& out = response.out();
  out.member("query", query.text).member("alpha", query.alpha).member("algorithm", algorithm);
  out.member_raw("query_sparse", query.sparse.empty() ? "null" : body->root()["query_sparse"].to_text());
  if (auto fits = write_found(response, found->hits, found->config().name, query.options.limit); !fits)
    co_return fits.error();
  out.member("duration_ms", watch.ms());
  co_return respond(response.finish());
}

namespace {

/// Go's `BatchSearch` sends plain texts with common options, and reads a list of hits for each.
bool has_plain_texts(json_value queries) {
  return queries.size() > 0 && json_value(*queries.as_array().begin()).is_string();
}

result<std::vector<ops::batch_query>> read_plain_texts(decoder& fields, json_value texts, options_reader& reader) {
  const auto options = reader.read(fields, {"limit"});
  if (fields.failed()) return fields.fault();
  std::vector<ops::batch_query> batch;
  for (const auto element : texts.as_array()) {
    const json_value text(element);
    if (!text.is_string() || text.as_string().size() > limits::chunk_bytes_max)
      return failure::validation("queries", "must hold only objects, or only texts of at most " +
                                                std::to_string(limits::chunk_bytes_max) + " bytes");
    batch.push_back({.text = std::string(text.as_string()), .options = options});
  }
  return batch;
}

result<std::vector<ops::batch_query>> read_queries(decoder& common, json_value queries, options_reader& reader) {
  if (common.member({"limit", "filter"}).present())
    return failure::validation(common.used({"limit", "filter"}), "belongs in each query");
  std::vector<ops::batch_query> batch;
  for (const auto element : queries.as_array()) {
    decoder fields{json_value(element)};
    auto& query = batch.emplace_back();
    query.vector = fields.optional_floats({"vector"});
    if (!query.vector) query.text = rest::read_query_text(fields, {"query"});
    query.options = reader.read(fields, {"limit"});
    if (fields.failed()) query.hits = fields.fault();
  }
  return batch;
}

}  // namespace

answer batch_search(handler_context& c) {
  const auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  const auto name = rest::collection_of(c, body->root());
  if (!name) co_return name.error();
  decoder fields(body->root());
  const auto queries = fields.array({"queries"});
  if (queries.size() > limits::batch_search_queries_max) fields.refuse("queries", "holds more than 100 queries");
  if (fields.failed()) co_return fields.fault();
  const bool plain = has_plain_texts(queries);
  options_reader reader(c.config.limits.search_limit_max);
  auto reading =
      c.db.take_in(c.scope, [&] { return (plain ? read_plain_texts : read_queries)(fields, queries, reader); });
  auto batch = co_await std::move(reading);
  if (!batch) co_return batch.error();
  search_response response(c.scope);
  auto& out = response.out();
  std::size_t count = 0, failed = 0;
  const ops::batch_sink write = [&](const collection_config&, const ops::batch_query& query) -> result<void> {
    const auto& hits = *query.hits;
    const auto index = count++;
    if (plain) return hits ? response.write_points(*hits) : hits.error();
    out.begin_object().member("index", index).member("status", hits ? "ok" : "error");
    if (query.text) out.member("query", *query.text);
    if (!hits) {
      ++failed;
      out.member("error", hits.error().message);
    } else if (auto fits = write_found(response, *hits, *name, query.options.limit); !fits) {
      return fits;
    }
    out.end_object();
    return {};
  };
  out.member("collection", *name).key("results").begin_array();
  if (const auto searched = co_await ops::search_batch(c, *name, *batch, write); !searched) co_return searched.error();
  out.end_array().member("count", count).member("succeeded", count - failed).member("failed", failed);
  co_return respond(response.finish());
}

/// The SDKs' thresholds are similarities of embeddings, which a BM25 score is not.
answer semantic_search(handler_context& c) {
  constexpr float default_threshold = 0.5;
  const rest::stopwatch watch;
  const auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  const auto name = rest::collection_of(c, body->root());
  if (!name) co_return name.error();
  decoder fields(body->root());
  options_reader reader(c.config.limits.search_limit_max);
  const auto query = rest::read_query_text(fields, {"query"});
  ops::vector_search request{{}, reader.read(fields, {"max_results"})};
  if (fields.failed()) co_return fields.fault();
  request.options.threshold = request.options.threshold.value_or(default_threshold);
  const auto collection = co_await c.db.open(c.scope, *name, false);
  if (!collection) co_return collection.error();
  auto embedding = ops::embed_one(c, (*collection)->record(), query);
  auto vector = co_await std::move(embedding);
  if (!vector) co_return vector.error();
  request.vector = std::move(*vector);
  const ops::encoder<ops::search_result> encode = [&](const ops::search_result& found) {
    std::vector<ops::scored> texts;
    texts.reserve(found.hits.hits.size());
    for (const auto& hit : found.hits.hits) texts.push_back({*name, query, hit});
    search_response response(c.scope);
    response.out().member("collection", *name);
    return finish_with_texts(response, texts, watch);
  };
  auto text = co_await ops::search(c, *name, request, encode);
  co_return respond(std::move(text));
}

answer contextual_search(handler_context& c) {
  const rest::stopwatch watch;
  const auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  const auto name = rest::collection_of(c, body->root());
  if (!name) co_return name.error();
  decoder fields(body->root());
  options_reader reader(c.config.limits.search_limit_max);
  const auto context = fields.object({"context_filters"});
  ops::ranked_search request{
      {*name}, rest::read_query_text(fields, {"query"}), reader.read(fields, {"max_results"}, context)};
  request.max_results = request.options.limit;
  if (fields.failed()) co_return fields.fault();
  const auto found = co_await ops::search_collections(c, request);
  if (!found) co_return found.error();
  search_response response(c.scope);
  response.out()
      .member("collection", *name)
      .member_raw("context_filters", context.present() ? context.to_text() : "null");
  co_return respond(finish_with_texts(response, *found, watch));
}

answer multi_collection_search(handler_context& c) {
  const rest::stopwatch watch;
  const auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  const auto limit_max = c.config.limits.search_limit_max;
  options_reader reader(limit_max);
  ops::ranked_search request{read_collections(fields), rest::read_query_text(fields, {"query"}),
                             reader.read(fields, {"max_per_collection"})};
  request.options.limit = fields.integer({"max_per_collection"}, 5, 1, limit_max, true);
  request.max_results = fields.integer({"max_total_results"}, 20, 1, limit_max, true);
  if (fields.failed()) co_return fields.fault();
  const auto found = co_await ops::search_collections(c, request);
  if (!found) co_return found.error();
  std::map<std::string_view, std::size_t> counts;
  for (const auto& name : request.collections) counts[name] = 0;
  for (const auto& one : *found) ++counts[one.collection];
  search_response response(c.scope);
  auto& out = response.out();
  out.member("collections_searched", request.collections).key("results_per_collection").begin_object();
  for (const auto& [name, count] : counts) out.member(name, count);
  out.end_object();
  co_return respond(finish_with_texts(response, *found, watch));
}

answer intelligent_search(handler_context& c) {
  const rest::stopwatch watch;
  const auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  options_reader reader(c.config.limits.search_limit_max);
  ops::ranked_search request{{}, rest::read_query_text(fields, {"query"}), reader.read(fields, {"max_results"})};
  request.max_results = request.options.limit;
  if (fields.member({"collections"}).present()) request.collections = read_collections(fields);
  const bool expand = fields.boolean({"domain_expansion"}, true);
  std::optional<double> mmr_lambda = read_fraction(fields, "mmr_lambda", 0.7);
  if (!fields.boolean({"mmr_enabled"}, true)) mmr_lambda.reset();
  if (fields.failed()) co_return fields.fault();
  const auto found = co_await ops::search_expanded(c, request, expand, mmr_lambda);
  if (!found) co_return found.error();
  std::erase_if(request.collections, [&](const std::string& name) { return found->left_out.contains(name); });
  search_response response(c.scope);
  auto& out = response.out();
  out.member("queries_generated", found->queries).member("collections_searched", request.collections);
  out.key("metadata").begin_object().key("left_out").begin_object();
  for (const auto& [name, why] : found->left_out) out.member(name, why.message);
  out.end_object().end_object();
  co_return respond(finish_with_texts(response, found->hits, watch));
}

}  // namespace waggle::vectorizer
