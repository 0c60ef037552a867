#include "net/rest/search_request.hpp"

#include <algorithm>
#include <utility>

#include "base/limits.hpp"
#include "storage/payload/filter_context.hpp"
#include "storage/text/analyzer.hpp"

namespace waggle::rest {

result<std::optional<filter>> read_filter(json_members root) {
  const auto json = root["filter"];
  if (json.missing()) return std::optional<filter>{};
  auto parsed = filter::parse(json, &word_tokens);
  if (!parsed) return parsed.error();
  return std::optional<filter>(std::move(*parsed));
}

std::string read_query_text(decoder& fields, aliases names, bool required) {
  if (const auto given = fields.member(names); given.is_string() && given.as_string().size() > limits::chunk_bytes_max) {
    fields.refuse(fields.used(names), "has more than " + std::to_string(limits::chunk_bytes_max) + " bytes");
    return {};
  }
  return required ? fields.text(names) : fields.optional_text(names).value_or("");
}

sparse_vector read_query_sparse(decoder& fields) {
  const auto given = fields.member({"query_sparse"});
  for (const auto list : {given["indices"], given["values"]}) {
    if (!list.is_array() || list.size() <= limits::dimension_max) continue;
    fields.refuse("query_sparse", "has more than " + std::to_string(limits::dimension_max) + " entries");
    return {};
  }
  return fields.sparse({"query_sparse"});
}

ops::search_options read_result_window(decoder& fields, std::size_t limit_max, aliases limit, aliases threshold) {
  ops::search_options o;
  o.limit = fields.integer(limit, std::min(limits::search_limit_default, limit_max), 1, limit_max, true);
  if (const auto t = fields.optional_number(threshold))
    o.threshold = static_cast<float>(*t);
  o.offset = fields.integer({"offset"}, 0, 0, limit_max);
  o.filter_json = fields.root()["filter"];
  auto accept = read_filter(fields.root());
  if (!accept)
    fields.refuse(accept.error());
  else
    o.accept = std::move(*accept);
  return o;
}

ops::search_options read_search_options(decoder& fields, std::size_t limit_max) {
  auto o = read_result_window(fields, limit_max, {"limit", "k", "top_k"}, {"threshold", "score_threshold", "similarity_threshold"});
  o.exact = fields.boolean({"exact"}, false);
  if (const auto params = fields.object({"params"}); params.present()) {
    decoder p(params);
    o.ef = p.integer({"ef", "hnsw_ef"}, 0, 0, limits::ef_search_max, true);
    o.exact = p.boolean({"exact"}, o.exact);
    if (p.failed()) fields.refuse(p.fault());
  }
  o.show.metadata = fields.boolean({"include_metadata", "include_payload", "with_payload"}, true);
  o.show.vectors = fields.boolean({"include_vectors", "include_vector", "with_vector", "with_vectors"}, true);
  o.show.compact = fields.boolean({"compact"}, false);
  return o;
}

std::optional<ops::rerank_options> read_rerank(decoder& fields, std::string_view query, std::size_t limit_max, ops::search_options& first_stage) {
  constexpr std::size_t candidates_default = 50, candidates_max = 1000;
  const auto given = fields.member({"rerank"});
  if (given.missing() || (given.is_bool() && !given.as_bool())) return std::nullopt;
  ops::rerank_options o;
  o.query = query;
  const auto most = std::min(candidates_max, limit_max);
  auto candidates = std::min(std::max(candidates_default, first_stage.limit), most);
  if (given.is_object()) {
    for (const auto [name, value] : given.as_object())
      if (name != "provider" && name != "candidates" && name != "field" && name != "query")
        fields.refuse("rerank", "takes only provider, candidates, field and query");
    decoder r(given);
    o.provider = r.optional_text({"provider"}).value_or("");
    o.field = r.optional_text({"field"}).value_or(o.field);
    if (!given["query"].missing()) o.query = read_query_text(r, {"query"});
    candidates = r.integer({"candidates"}, candidates, 1, most);
    if (r.failed()) fields.refuse(r.fault());
  } else if (!given.is_bool()) {
    fields.refuse("rerank", R"(must be true, or an object such as {"candidates": 100})");
  }
  if (o.query.empty()) fields.refuse("rerank.query", "is required when the search has no query text");
  if (first_stage.offset + first_stage.limit > candidates)
    fields.refuse("rerank.candidates", "must be at least offset + limit, and at most " + std::to_string(most));
  o.offset = std::exchange(first_stage.offset, 0);
  o.limit = std::exchange(first_stage.limit, candidates);
  return o;
}

}  // namespace waggle::rest
