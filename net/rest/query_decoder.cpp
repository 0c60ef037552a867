// The body of POST /collections/{name}/query. It has no aliases, and refuses what it would not use.
#include <algorithm>

#include "actors/operations/chunk_windows.hpp"
#include "base/limits.hpp"
#include "net/rest/search_decoders.hpp"

namespace waggle::rest {
namespace {

void read_question(decoder& fields, ops::search_request& request) {
  request.text = read_query_text(fields, {"text"}, false);
  if (fields.member({"text"}).present() && request.text.empty()) fields.refuse("text", "must not be empty");
  read_optional_vector(fields, request);
  request.sparse_member = "sparse";
  request.sparse = read_query_sparse(fields, "sparse");
  if (fields.member({"sparse"}).present() && request.sparse.empty())
    fields.refuse("sparse", "needs at least one index");
  request.sparse_name = fields.optional_text({"sparse_using"});
  if (request.sparse_name && request.sparse.empty()) fields.refuse("sparse_using", "needs `sparse`");
  if (request.text.empty() && !request.vector && request.sparse.empty())
    fields.refuse("text", "is required unless the query has a `vector`");
}

ops::search_mode read_search_mode(decoder& fields, const ops::search_request& request) {
  using enum ops::search_mode;
  if (const auto name = fields.optional_text({"mode"})) {
    for (const auto mode : {keyword, semantic, hybrid})
      if (*name == name_of(mode)) return mode;
    fields.refuse("mode", "must be keyword, semantic or hybrid");
  }
  if (request.vector) return request.text.empty() && request.sparse.empty() ? semantic : hybrid;
  return request.text.empty() ? keyword : automatic;
}

void check_search_mode(decoder& fields, const ops::search_request& request) {
  using enum ops::search_mode;
  const bool has_text = !request.text.empty(), has_sparse = !request.sparse.empty();
  if (request.mode == keyword && request.vector)
    fields.refuse("vector", "is not used by a keyword search; remove it, or use the mode hybrid");
  if (request.mode == semantic && has_sparse)
    fields.refuse("sparse", "is not used by a semantic search; remove it, or use the mode hybrid");
  if (request.mode == hybrid && !has_text && !(has_sparse && request.vector))
    fields.refuse("text", "is required for a hybrid search, unless it has both `vector` and `sparse`");
  const bool reranks_by_text = request.rerank && request.rerank->query == request.text;
  if (request.mode == semantic && request.vector && has_text && !reranks_by_text)
    fields.refuse("text", "is not used by a semantic search that has a vector; remove it, or use the mode hybrid");
}

std::optional<ops::grouping> read_group_by(decoder& fields) {
  constexpr std::size_t group_size_max = 100;
  const auto key = fields.optional_text({"group_by"});
  const auto size = fields.optional_integer({"group_size"}, 1, group_size_max);
  if (size && !key) fields.refuse("group_size", "needs `group_by`");
  if (!key) return std::nullopt;
  auto path = payload_path::parse(*key, "group_by");
  // A text that fits one chunk has no parent: it is the document.
  if (path) return ops::grouping{std::move(*path), *key, size.value_or(1), *key == "parent_id"};
  fields.refuse(path.error());
  return std::nullopt;
}

void read_diversity(decoder& fields, ops::search_request& request) {
  constexpr std::size_t candidates_max = 2000;
  request.diversity = read_fraction(fields, "diversity").value_or(0);
  if (request.diversity == 0 || request.rerank) return;
  request.candidates = candidates_max;
  if (request.offset + request.limit > request.candidates)
    fields.refuse(request.offset == 0 ? "limit" : "offset",
                  "reaches beyond the " + std::to_string(request.candidates) + " candidates of `diversity`; lower it");
}

ops::payload_selection read_with_payload(decoder& fields) {
  const auto given = fields.member({"with_payload"});
  if (given.missing() || given.is_bool()) return {.whole = given.missing() || given.as_bool()};
  if (!given.is_array()) fields.refuse("with_payload", "must be true, false or an array of payload keys");
  auto keys = ops::read_keys(given, "with_payload");
  if (keys) return {.only = std::move(*keys)};
  fields.refuse(keys.error());
  return {};
}

}  // namespace

result<ops::search_request> read_query(json_members body, std::size_t limit_max) {
  decoder fields(body);
  ops::search_request request;
  request.needs_model = request.compact = true;
  read_question(fields, request);
  request.mode = read_search_mode(fields, request);
  request.hybrid.alpha = read_fraction(fields, "alpha");
  if (request.hybrid.alpha) request.hybrid.method = ops::fusion_method::min_max;
  request.accept = read_search_filter(fields);
  request.limit = read_limit(fields, {"limit"}, limits::search_limit_default, limit_max);
  request.offset = fields.integer({"offset"}, 0, 0, limit_max);
  if (const auto least = fields.optional_number({"threshold"})) request.threshold = static_cast<float>(*least);
  request.groups = read_group_by(fields);
  read_rerank(fields, limit_max, request);
  // A threshold is on the last score that measures relevance.
  if (request.rerank) request.rerank->threshold.swap(request.threshold);
  read_diversity(fields, request);
  request.window = fields.integer({"window"}, 0, 0, ops::window_max);
  request.show.payload = read_with_payload(fields);
  request.show.vector = fields.boolean({"with_vector"}, false);
  request.ef = fields.integer({"ef"}, 0, 0, limits::ef_search_max);
  request.exact = fields.boolean({"exact"}, false);
  check_search_mode(fields, request);
  if (fields.failed()) return fields.fault();
  return request;
}

result<ops::search_request> read_listed_query(json_value element, std::size_t limit_max) {
  const decoder fields(element, "queries", R"({"text": "..."})");
  return fields.failed() ? fields.fault() : read_query(element, limit_max);
}

std::string_view function_of_query(const ops::search_request& request) {
  if (request.mode == ops::search_mode::hybrid) return "search_hybrid";
  return request.vector || request.text.empty() ? "search" : "search_semantic";
}

}  // namespace waggle::rest
