#include "net/vectorizer/search_bodies.hpp"

#include <algorithm>

#include "base/limits.hpp"
#include "net/rest/value_maps.hpp"

namespace waggle::vectorizer {
namespace {

/// A filter such as {"category": "AI"}, which the Go SDK's manual shows.
bool is_value_map(json_value filter) {
  const auto has = [&](std::string_view clause) { return filter[clause].present(); };
  return filter.size() > 0 && filter.is_object() && !has("must") && !has("should") && !has("must_not") &&
         !has("min_should");
}

/// The C# SDK sends 0 for a limit that is not set.
std::size_t read_sdk_limit(rest::decoder& fields, std::string_view name, std::size_t otherwise, std::size_t most) {
  if (std::uint64_t asked = 0; fields.member({name}).get_uint64(asked) && asked == 0) return std::min(otherwise, most);
  return rest::read_limit(fields, {name}, otherwise, most);
}

}  // namespace

bool has_plain_texts(json_value queries) {
  return queries.size() > 0 && json_value(*queries.as_array().begin()).is_string();
}

void search_reader::read_options(ops::search_request& request, std::string_view limit, json_value context) {
  request.limit = read_sdk_limit(fields_, limit, limits::search_limit_default, limit_max_);
  if (const auto threshold = fields_.optional_number({"threshold", "score_threshold", "similarity_threshold"}))
    request.threshold = static_cast<float>(*threshold);
  const auto given = fields_.object({"filter"});
  if (!is_value_map(given)) request.accept = rest::read_search_filter(fields_);
  rest::require_values(fields_, context, request.accept);
  if (is_value_map(given)) rest::require_values(fields_, given, request.accept);
}

ops::search_request search_reader::read_text(std::string_view limit, json_value context) {
  ops::search_request request;
  request.text = rest::read_query_text(fields_, {"query"});
  read_options(request, limit, context);
  return request;
}

ops::search_request search_reader::by_vector() {
  ops::search_request request;
  request.set_vector(fields_.floats({"vector"}));
  read_options(request, "limit");
  return request;
}

ops::search_request search_reader::by_text() { return read_text("limit"); }

ops::search_request search_reader::by_file() {
  ops::search_request request;
  request.mode = ops::search_mode::semantic;
  request.file = ops::file_example{.path = fields_.text({"file_path"}), .within = true};
  read_options(request, "limit");
  return request;
}

ops::search_request search_reader::hybrid() {
  ops::search_request request;
  request.mode = ops::search_mode::hybrid;
  request.text = rest::read_query_text(fields_, {"query"});
  request.sparse = rest::read_query_sparse(fields_);
  request.hybrid.alpha = rest::read_fraction(fields_, "alpha").value_or(rest::default_alpha);
  rest::read_fusion(fields_, "rrf", limit_max_, request);
  read_options(request, "final_k");
  return request;
}

ops::search_request search_reader::semantic() {
  constexpr float default_threshold = 0.5;
  auto request = read_text("max_results");
  request.mode = ops::search_mode::semantic;
  request.threshold = request.threshold.value_or(default_threshold);
  rest::read_cross_encoder(fields_, limit_max_, request);
  return request;
}

ops::search_request search_reader::contextual() {
  return read_text("max_results", fields_.object({"context_filters"}));
}

ops::multi_search search_reader::multi_collection() {
  ops::multi_search request{rest::read_collection_names(fields_), read_text("max_per_collection")};
  request.each.limit = read_sdk_limit(fields_, "max_per_collection", 5, limit_max_);
  request.max_results = read_sdk_limit(fields_, "max_total_results", 20, limit_max_);
  return request;
}

ops::expanded_search search_reader::intelligent() {
  ops::expanded_search request;
  request.each = read_text("max_results");
  request.max_results = request.each.limit;
  if (fields_.member({"collections"}).present()) request.collections = rest::read_collection_names(fields_);
  rest::read_expansion(fields_, request);
  return request;
}

ops::search_batch search_reader::read_plain_texts(json_value texts) {
  ops::search_request request;
  read_options(request, "limit");
  ops::search_batch batch;
  for (const auto element : texts.as_array()) {
    const json_value text(element);
    if (!text.is_string() || text.as_string().size() > limits::chunk_bytes_max) {
      fields_.refuse("queries", "must hold only objects, or only texts of at most " +
                                    std::to_string(limits::chunk_bytes_max) + " bytes");
      break;
    }
    request.text = text.as_string();
    batch.emplace_back(request);
  }
  return batch;
}

ops::search_batch search_reader::batch() {
  const auto queries = fields_.array({"queries"});
  if (queries.size() > limits::batch_search_queries_max) fields_.refuse("queries", "holds more than 100 queries");
  if (fields_.failed()) return {};
  if (has_plain_texts(queries)) return read_plain_texts(queries);
  if (fields_.member({"limit", "filter"}).present())
    fields_.refuse(fields_.used({"limit", "filter"}), "belongs in each query");
  ops::search_batch batch;
  for (const auto element : queries.as_array()) {
    rest::decoder query{json_value(element)};
    search_reader reader(query, limit_max_);
    batch.emplace_back(query.member({"vector"}).present() ? reader.by_vector() : reader.by_text());
    if (query.failed()) batch.back() = query.fault();
  }
  return batch;
}

}  // namespace waggle::vectorizer
