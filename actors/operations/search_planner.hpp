#pragma once
// Binds a search of the native API to a collection: checks it, and makes its plan. Pure; any thread.
#include "actors/operations/search_request.hpp"

namespace waggle {
class collection_reader;
}

namespace waggle::ops {

struct search_plan : query_request {
  search_mode mode = search_mode::semantic;  ///< keyword, semantic or hybrid
};

/// Fills `plan`, which is new. A plan is too large to be moved around on the path of every search.
result<void> plan_search(const search_request& request, const collection_reader& collection, search_plan& plan);

}  // namespace waggle::ops
