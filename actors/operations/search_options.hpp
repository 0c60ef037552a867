#pragma once
// The options that all searches share. Pure; any thread.
#include <optional>
#include <string>

#include "base/json.hpp"
#include "storage/payload/filter.hpp"

namespace waggle::ops {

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
  bool keyword_only = false;    ///< of a text search: BM25, whatever the collection's provider
};

/// The second stage of a search, whose own limit is then the number of candidates.
struct rerank_options {
  std::string provider;  ///< "": the only reranker
  std::string query;
  std::string field = "content";  ///< the payload member that has the text
  std::size_t offset = 0, limit = 0;
};

}  // namespace waggle::ops
