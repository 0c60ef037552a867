#pragma once
// What every search asks for besides its query. Pure; any thread.
#include <optional>

#include "actors/operations/search_options.hpp"
#include "storage/json/decoder.hpp"

namespace waggle::rest {

/// limit (1 … limits.max_search_limit, clamped), offset, threshold and filter. Each protocol has its own names for two of them.
ops::search_options read_result_window(decoder& fields, std::size_t limit_max, aliases limit, aliases threshold);
/// The same by REST's names, with params and include_*.
ops::search_options read_search_options(decoder& fields, std::size_t limit_max);
/// The member `rerank`; nullopt when absent or false. Otherwise it takes over the page of `first_stage`, which then asks for the
/// candidates. `query` is the search's own text, if it has one.
std::optional<ops::rerank_options> read_rerank(decoder& fields, std::string_view query, std::size_t limit_max, ops::search_options& first_stage);
/// The words of a search: 64 KiB at most, as the longest chunk of a text. Empty when they are absent and not `required`.
std::string read_query_text(decoder& fields, aliases names, bool required = true);
/// `query_sparse`, of 65,536 entries at most; empty when absent.
sparse_vector read_query_sparse(decoder& fields);
/// The member `filter`; nullopt when absent.
result<std::optional<filter>> read_filter(json_members root);

}  // namespace waggle::rest
