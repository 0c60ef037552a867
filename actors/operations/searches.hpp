#pragma once
// Searches of the native API: each opens its collection, makes a plan and executes it (ADR 0105).
#include <map>

#include "actors/data/collection_reader.hpp"
#include "actors/operations/context.hpp"
#include "actors/operations/query_result.hpp"
#include "actors/operations/search_request.hpp"

namespace waggle::ops {

struct search_result : query_result {
  reader_ptr collection;
  search_mode mode = search_mode::semantic;  ///< keyword, semantic or hybrid
  bool distances = false;                    ///< the points have a `distance`

  const collection_config& config() const { return collection->record().config; }
};

reply<std::string> search(context& c, const std::string& name, const search_request& request,
                          const encoder<search_result>& encode);
reply<search_result> search(context& c, const std::string& name, const search_request& request);

/// Gets each query's index and outcome once, in order. The points are released afterwards.
using batch_sink = std::function<result<void>(std::size_t, const result<search_result>&)>;
reply<void> search_each(context& c, const std::string& name, const search_batch& batch, const batch_sink& sink);

// multi_search.cpp

struct collection_hit {
  std::string collection;
  std::string_view query_used;  ///< points into the request or the result
  scored_point hit;
};
using collection_hits = std::vector<collection_hit>;

/// Merged by score. The offset applies to the merged list.
reply<collection_hits> search_collections(context& c, const multi_search& request);
reply<collection_hits> search_in_context(context& c, const std::string& name, const context_search& request);

struct expanded_result {
  std::vector<std::string> queries;
  collection_hits hits;
  std::vector<std::string> searched;  ///< collections
  std::map<std::string, failure> left_out;
};
reply<expanded_result> search_expanded(context& c, const expanded_search& request);

}  // namespace waggle::ops
