#include "net/rest/search_decoders.hpp"

#include <algorithm>
#include <utility>

#include "base/limits.hpp"
#include "net/rest/value_maps.hpp"
#include "storage/text/analyzer.hpp"

namespace waggle::rest {
namespace {

using ops::search_mode;
using ops::search_request;

constexpr const char* using_needs_vector = "needs a vector; a text query always uses the default vector";

template <class Request>
result<Request> unless_failed(const decoder& fields, Request& request) {
  if (fields.failed()) return fields.fault();
  return std::move(request);
}

/// With `using`, a vector of any kind.
void read_query_vector(decoder& fields, aliases names, search_request& request) {
  request.using_name = fields.optional_text({"using"});
  if (!request.using_name) return request.set_vector(fields.floats(names));
  auto vector = read_vector_value(fields.member(names), fields.used(names));
  if (!vector) return fields.refuse(vector.error());
  request.mode = search_mode::semantic;
  request.vector = std::move(*vector);
}

void read_window(decoder& fields, std::size_t limit_max, aliases limit, aliases threshold, search_request& request) {
  request.limit = read_limit(fields, limit, limits::search_limit_default, limit_max);
  if (const auto least = fields.optional_number(threshold)) request.threshold = static_cast<float>(*least);
  request.offset = fields.integer({"offset"}, 0, 0, limit_max);
  request.accept = read_search_filter(fields);
}

std::size_t read_max_results(decoder& fields, std::size_t limit_max) {
  return read_limit(fields, {"max_results", "limit", "k", "top_k"}, 10, limit_max);
}

}  // namespace

failure limit_out_of_range(std::string_view field, std::size_t most, std::string_view paging) {
  return failure::validation(
      field, "must be an integer between 1 and " + std::to_string(most) + "; for more, " + std::string(paging));
}

std::size_t read_limit(decoder& fields, aliases names, std::size_t otherwise, std::size_t limit_max) {
  const auto given = fields.member(names);
  if (std::uint64_t asked = 0; given.get_uint64(asked) && asked >= 1 && asked <= limit_max) return asked;
  if (given.present())
    fields.refuse(limit_out_of_range(fields.used(names), limit_max,
                                     "list the points by cursor, or raise limits.max_search_limit"));
  return std::min(otherwise, limit_max);
}

result<std::optional<filter>> read_filter(json_members root) {
  const auto json = root["filter"];
  if (json.missing()) return std::optional<filter>();
  auto parsed = filter::parse(json, &word_tokens);
  if (!parsed) return parsed.error();
  return std::optional<filter>(std::move(*parsed));
}

filter read_search_filter(decoder& fields) {
  const auto accept = read_filter(fields.root());
  if (accept) return accept->value_or(filter());
  fields.refuse(accept.error());
  return {};
}

std::string read_query_text(decoder& fields, aliases names, bool required) {
  if (const auto given = fields.member(names);
      given.is_string() && given.as_string().size() > limits::chunk_bytes_max) {
    fields.refuse(fields.used(names), "has more than " + std::to_string(limits::chunk_bytes_max) + " bytes");
    return {};
  }
  return required ? fields.text(names) : fields.optional_text(names).value_or("");
}

sparse_vector read_query_sparse(decoder& fields, std::string_view name) {
  const auto given = fields.member({name});
  for (const auto list : {given["indices"], given["values"]}) {
    if (!list.is_array() || list.size() <= limits::dimension_max) continue;
    fields.refuse(name, "has more than " + std::to_string(limits::dimension_max) + " entries");
    return {};
  }
  return fields.sparse({name});
}

void read_optional_vector(decoder& fields, search_request& request) {
  if (fields.member({"vector"}).present()) return read_query_vector(fields, {"vector"}, request);
  if (fields.member({"using"}).present()) fields.refuse("using", using_needs_vector);
}

std::optional<double> read_fraction(decoder& fields, std::string_view name) {
  const auto value = fields.optional_number({name});
  if (value && (*value < 0 || *value > 1)) fields.refuse(name, "must be between 0 and 1");
  return value;
}

std::vector<std::string> read_collection_names(decoder& fields) {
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

void read_search_options(decoder& fields, std::size_t limit_max, search_request& request) {
  read_window(fields, limit_max, {"limit", "k", "top_k"}, {"threshold", "score_threshold", "similarity_threshold"},
              request);
  request.exact = fields.boolean({"exact"}, false);
  if (const auto given = fields.object({"params"}); given.present()) {
    decoder params(given);
    request.ef = params.integer({"ef", "hnsw_ef"}, 0, 0, limits::ef_search_max, true);
    request.exact = params.boolean({"exact"}, request.exact);
    if (params.failed()) fields.refuse(params.fault());
  }
  auto& show = request.show;
  show.payload.whole = fields.boolean({"include_metadata", "include_payload", "with_payload"}, true);
  show.vector = fields.boolean({"include_vectors", "include_vector", "with_vector", "with_vectors"}, show.vector);
  request.compact = fields.boolean({"compact"}, false);
}

namespace {

void read_rerank_options(decoder& fields, json_value given, std::size_t limit_max, search_request& request) {
  constexpr std::size_t candidates_default = 50, candidates_max = 1000;
  if (given.missing() || (given.is_bool() && !given.as_bool())) return;
  auto& options = request.rerank.emplace();
  options.query = request.text;
  const auto most = std::min(candidates_max, limit_max);
  // All pages of a query must have the same candidates. On the compatibility routes they grow with the limit.
  const auto default_page = limits::search_limit_default * (request.groups ? request.groups->size : 1);
  // A first page that takes them all has no next page to disagree with.
  const bool follows_limit = !request.needs_model || (request.offset == 0 && !request.groups);
  const auto page = follows_limit ? request.points_of_page() : default_page;
  request.candidates = std::min(std::max(candidates_default, page), most);
  if (given.is_object()) {
    for (const auto [name, value] : given.as_object())
      if (name != "provider" && name != "candidates" && name != "field" && name != "query")
        fields.refuse("rerank", "takes only provider, candidates, field and query");
    decoder members(given);
    options.provider = members.optional_text({"provider"}).value_or("");
    options.field = members.optional_text({"field"}).value_or(options.field);
    if (!given["query"].missing()) options.query = read_query_text(members, {"query"});
    request.candidates = members.integer({"candidates"}, request.candidates, 1, most);
    if (members.failed()) fields.refuse(members.fault());
  } else if (!given.is_bool()) {
    fields.refuse("rerank", R"(must be true, or an object such as {"candidates": 100})");
  }
  if (options.query.empty()) fields.refuse("rerank.query", "is required when the search has no query text");
  if (request.offset + request.limit > request.candidates)
    fields.refuse("rerank.candidates", "must be at least offset + limit, and at most " + std::to_string(most) +
                                           "; it is " + std::to_string(request.candidates) +
                                           R"(. Set it for all pages, as in "rerank": {"candidates": 200})");
}

}  // namespace

void read_rerank(decoder& fields, std::size_t limit_max, search_request& request) {
  read_rerank_options(fields, fields.member({"rerank"}), limit_max, request);
}

void read_cross_encoder(decoder& fields, std::size_t limit_max, search_request& request) {
  if (fields.boolean({"cross_encoder_reranking"}, false))
    read_rerank_options(fields, fields.member({"cross_encoder_reranking"}), limit_max, request);
}

void read_fusion(decoder& fields, const char* default_algorithm, std::size_t limit_max, search_request& request) {
  auto& options = request.hybrid;
  options.sparse_json = request.sparse.empty() ? "null" : fields.member({"query_sparse"}).to_text();
  const auto& algorithm = options.algorithm = fields.optional_text({"algorithm"}).value_or(default_algorithm);
  if (algorithm == "weighted" || algorithm == "alpha") {
    options.method = ops::fusion_method::min_max;
    options.alpha = options.alpha.value_or(default_alpha);
  } else if (algorithm != "rrf") {
    fields.refuse("algorithm", "must be rrf, weighted or alpha");
  }
  options.dense_k = fields.integer({"dense_k"}, 0, 0, limit_max);
  options.sparse_k = fields.integer({"sparse_k"}, 0, 0, limit_max);
}

result<search_request> read_vector_search(json_members body, std::size_t limit_max) {
  decoder fields(body);
  search_request request;
  read_query_vector(fields, {"vector", "query_vector", "embedding"}, request);
  read_search_options(fields, limit_max, request);
  read_rerank(fields, limit_max, request);
  return unless_failed(fields, request);
}

result<search_request> read_text_search(json_members body, std::size_t limit_max) {
  decoder fields(body);
  search_request request;
  request.text = read_query_text(fields, {"query", "text"});
  read_search_options(fields, limit_max, request);
  request.model = fields.optional_text({"model"});
  if (fields.boolean({"keyword_only"}, false)) request.mode = search_mode::keyword;
  read_rerank(fields, limit_max, request);
  return unless_failed(fields, request);
}

result<search_request> read_hybrid_search(json_members body, std::size_t limit_max) {
  decoder fields(body);
  search_request request;
  read_optional_vector(fields, request);
  request.mode = search_mode::hybrid;
  request.sparse = read_query_sparse(fields);
  request.sparse_name = fields.optional_text({"sparse_using"});
  if (request.sparse_name && request.sparse.empty())
    fields.refuse("sparse_using", "needs a query_sparse with at least one index");
  request.text = read_query_text(fields, {"query", "text"}, !request.vector || request.sparse.empty());
  request.hybrid.alpha = read_fraction(fields, "alpha");
  read_fusion(fields, request.hybrid.alpha ? "weighted" : "rrf", limit_max, request);
  read_search_options(fields, limit_max, request);
  request.limit = read_limit(fields, {"final_k"}, request.limit, limit_max);
  read_rerank(fields, limit_max, request);
  return unless_failed(fields, request);
}

result<search_request> read_file_search(json_members body, std::size_t limit_max) {
  decoder fields(body);
  search_request request;
  request.mode = search_mode::semantic;
  request.file = ops::file_example{fields.text({"file_path"}), fields.boolean({"within_file"}, false)};
  read_search_options(fields, limit_max, request);
  return unless_failed(fields, request);
}

result<search_request> read_explained_search(json_members body, std::size_t limit_max) {
  decoder fields(body);
  search_request request;
  request.set_vector(fields.floats({"vector"}));
  read_search_options(fields, limit_max, request);
  request.explain = request.compact = request.show.payload.whole = true;
  request.show.vector = false;
  return unless_failed(fields, request);
}

result<search_request> read_batch_query(json_value element, std::size_t limit_max, bool vectors_by_default) {
  decoder fields(element, "queries", R"({"query": "..."})");
  search_request request;
  request.show.vector = vectors_by_default;
  read_optional_vector(fields, request);
  request.has_text = fields.member({"query"}).present();
  if (request.has_text) request.text = read_query_text(fields, {"query"});
  read_search_options(fields, limit_max, request);
  if (!request.vector && !request.has_text) fields.refuse("query", "needs a text or a vector");
  return unless_failed(fields, request);
}

result<ops::search_batch> read_search_batch(json_members body, std::size_t limit_max, batch_item_reader read) {
  decoder fields(body);
  const auto queries = fields.array({"queries"});
  if (queries.size() > limits::batch_search_queries_max) fields.refuse("queries", "holds more than 100 queries");
  if (fields.failed()) return fields.fault();
  ops::search_batch batch;
  batch.reserve(queries.size());
  for (const auto element : queries.as_array()) batch.push_back(read(json_value(element), limit_max));
  return batch;
}

result<search_request> read_search_arguments(json_members arguments, std::size_t limit_max, bool by_vector,
                                             const search_argument_names& names) {
  decoder fields(arguments);
  search_request request;
  if (by_vector) {
    read_query_vector(fields, {"vector"}, request);
  } else {
    if (fields.member({"using"}).present()) fields.refuse("using", using_needs_vector);
    request.text = read_query_text(fields, {"query"});
  }
  read_window(fields, limit_max, {names.limit}, {names.threshold}, request);
  request.show.vector = fields.boolean({names.include_vectors}, names.vectors_by_default);
  request.compact = true;
  return unless_failed(fields, request);
}

result<ops::multi_search> read_multi_search(json_members body, std::size_t limit_max) {
  decoder fields(body);
  ops::multi_search request;
  request.each.text = read_query_text(fields, {"query"});
  fields.array({"collections"});  // a missing list is reported before the options, a bad name after them
  read_search_options(fields, limit_max, request.each);
  request.each.limit = read_limit(fields, {"max_per_collection"}, 5, limit_max);
  request.max_results = read_limit(fields, {"max_total_results", "limit", "k", "top_k"}, 20, limit_max);
  request.collections = read_collection_names(fields);
  return unless_failed(fields, request);
}

void read_expansion(decoder& fields, ops::expanded_search& request) {
  constexpr double default_lambda = 0.7;
  request.expand = fields.boolean({"domain_expansion"}, true);
  const bool diversifies = fields.boolean({"mmr_enabled"}, true);
  const double lambda = read_fraction(fields, "mmr_lambda").value_or(default_lambda);
  if (diversifies) request.mmr_lambda = lambda;
}

result<ops::expanded_search> read_intelligent_search(json_members body, std::size_t limit_max) {
  decoder fields(body);
  ops::expanded_search request;
  request.each.text = read_query_text(fields, {"query"});
  request.max_results = read_max_results(fields, limit_max);
  read_expansion(fields, request);
  read_search_options(fields, limit_max, request.each);
  if (fields.member({"collections"}).present()) request.collections = read_collection_names(fields);
  return unless_failed(fields, request);
}

result<ops::context_search> read_semantic_search(json_members body, std::size_t limit_max) {
  decoder fields(body);
  ops::context_search request;
  request.search.text = read_query_text(fields, {"query"});
  read_search_options(fields, limit_max, request.search);
  request.search.limit = read_max_results(fields, limit_max);
  read_cross_encoder(fields, limit_max, request.search);
  return unless_failed(fields, request);
}

result<ops::context_search> read_contextual_search(json_members body, std::size_t limit_max) {
  constexpr double default_weight = 0.3;
  decoder fields(body);
  ops::context_search request;
  request.search.text = read_query_text(fields, {"query"});
  request.weight = read_fraction(fields, "context_weight").value_or(default_weight);
  request.context = fields.object({"context_boost"});
  read_search_options(fields, limit_max, request.search);
  require_values(fields, fields.object({"context_filters"}), request.search.accept);
  request.search.limit = read_max_results(fields, limit_max);
  if (request.context.present() && request.search.offset > 0)
    fields.refuse("offset", "cannot be combined with context_boost; raise max_results, or use context_filters");
  return unless_failed(fields, request);
}

}  // namespace waggle::rest
