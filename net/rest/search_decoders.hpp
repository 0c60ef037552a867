#pragma once
// The bodies of the native search routes as typed requests. `limit_max` is limits.max_search_limit. Pure; any thread.
#include "actors/operations/search_request.hpp"
#include "storage/json/decoder.hpp"

namespace waggle::rest {

/// POST /collections/{name}/query. Unknown members are left to the route's shape.
result<ops::search_request> read_query(json_members body, std::size_t limit_max);
/// The same for an element of `queries`.
result<ops::search_request> read_listed_query(json_value element, std::size_t limit_max);
/// The function that a key's list must have for that request; it may be `search` itself.
std::string_view function_of_query(const ops::search_request& request);

result<ops::search_request> read_vector_search(json_members body, std::size_t limit_max);
result<ops::search_request> read_text_search(json_members body, std::size_t limit_max);
result<ops::search_request> read_hybrid_search(json_members body, std::size_t limit_max);
result<ops::search_request> read_file_search(json_members body, std::size_t limit_max);
result<ops::search_request> read_explained_search(json_members body, std::size_t limit_max);
/// One element of `queries`.
result<ops::search_request> read_batch_query(json_value element, std::size_t limit_max, bool vectors_by_default = true);
using batch_item_reader = result<ops::search_request> (*)(json_value element, std::size_t limit_max);
/// The list `queries`, of any batch of searches.
result<ops::search_batch> read_search_batch(json_members body, std::size_t limit_max, batch_item_reader read);

result<ops::multi_search> read_multi_search(json_members body, std::size_t limit_max);
result<ops::expanded_search> read_intelligent_search(json_members body, std::size_t limit_max);
result<ops::context_search> read_semantic_search(json_members body, std::size_t limit_max);
result<ops::context_search> read_contextual_search(json_members body, std::size_t limit_max);

/// What a protocol calls the options of a search.
struct search_argument_names {
  std::string_view limit, threshold, include_vectors;
  bool vectors_by_default = false;
};
/// A search by `vector` or by `query`, for MCP and GraphQL.
result<ops::search_request> read_search_arguments(json_members arguments, std::size_t limit_max, bool by_vector,
                                                  const search_argument_names& names);

// Parts of bodies. Faults go to `fields`.

inline constexpr double default_alpha = 0.7;
/// Limit, offset, threshold, filter, params and include_*.
void read_search_options(decoder& fields, std::size_t limit_max, ops::search_request& request);
/// The refusal of a limit that a search or a listing would not meet. `paging` says how to get more.
failure limit_out_of_range(std::string_view field, std::size_t most, std::string_view paging);
/// The number of results of any search. One above `limit_max` is refused: fewer results would pass for all there are.
std::size_t read_limit(decoder& fields, aliases names, std::size_t otherwise, std::size_t limit_max);
/// At most 64 KiB, like the longest chunk of a text. Empty if absent and not `required`.
std::string read_query_text(decoder& fields, aliases names, bool required = true);
/// At most 65,536 entries; empty if absent.
sparse_vector read_query_sparse(decoder& fields, std::string_view name = "query_sparse");
/// `vector` and `using`, for a request that may have a text instead.
void read_optional_vector(decoder& fields, ops::search_request& request);
/// Call it once the request has its text, page and groups.
void read_rerank(decoder& fields, std::size_t limit_max, ops::search_request& request);
/// The same for Vectorizer's `cross_encoder_reranking`.
void read_cross_encoder(decoder& fields, std::size_t limit_max, ops::search_request& request);
/// `algorithm`, `dense_k` and `sparse_k`. Call it once the request has its alpha and its sparse vector.
void read_fusion(decoder& fields, const char* default_algorithm, std::size_t limit_max, ops::search_request& request);
/// `domain_expansion`, `mmr_enabled` and `mmr_lambda`.
void read_expansion(decoder& fields, ops::expanded_search& request);
/// A number from 0 to 1.
std::optional<double> read_fraction(decoder& fields, std::string_view name);
/// The member `collections`.
std::vector<std::string> read_collection_names(decoder& fields);
/// The member `filter`; without one, every point matches.
filter read_search_filter(decoder& fields);
/// The same; none if absent.
result<std::optional<filter>> read_filter(json_members root);

}  // namespace waggle::rest
