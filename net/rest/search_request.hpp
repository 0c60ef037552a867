#pragma once
// What every search asks for besides its query. Pure; any thread.
#include <optional>

#include "storage/json/decoder.hpp"
#include "storage/payload/filter.hpp"

namespace waggle::rest {

/// Which of the alias pairs an answer carries.
struct result_options {
  bool vectors = true;
  bool metadata = true;
  bool compact = false;  ///< only `vector` and `payload` of each alias pair
};
struct search_options {
  std::size_t limit = 10;
  std::optional<float> threshold;
  std::optional<filter> accept;
  std::size_t ef = 0;
  bool exact = false;
  result_options show;
  std::size_t offset = 0;
  json_value filter_json = {};  ///< what `accept` was parsed from
};

/// limit (1 … limits.max_search_limit, clamped), offset, threshold and its aliases, filter, params, include_*.
search_options read_search_options(decoder& fields, std::size_t limit_max);
/// The words of a search: 64 KiB at most, as the longest chunk of a text. Empty when they are absent and not `required`.
std::string read_query_text(decoder& fields, aliases names, bool required = true);
/// `query_sparse`, of 65,536 entries at most; empty when absent.
sparse_vector read_query_sparse(decoder& fields);
/// The member `filter`; nullopt when absent.
result<std::optional<filter>> read_filter(json_value root);
/// A filter is read before its collection is known. If that one's `notes` name its vector, `json` is read again, for `has_vector`.
void bind_vector_name(std::optional<filter>& accept, json_value json, std::string_view notes);

}  // namespace waggle::rest
