#pragma once
// What Vectorizer's SDKs take for searches by similarity, in a collection that has no model (ADR 0117).
#include <string>

#include "actors/operations/search_planner.hpp"
#include "actors/operations/searches.hpp"

namespace waggle::ops {

/// Whether `adapt_to_bare_texts` has anything to look at.
bool may_find_only_bare_texts(const collection_record& record, const search_plan& plan);
/// For a search by vector where there are points, but none has a vector. The SDKs search texts by what /embed has
/// returned, so a compatibility search then compares the texts' word hashes. A query is refused.
reply<void> adapt_to_bare_texts(context& c, const collection_reader& reader, const search_request& request,
                                search_plan& plan);

/// The SDKs' thresholds are similarities from 0 to 1. Without a model, that is a hit's share of the best BM25 score.
reply<search_result> search_similar_texts(context& c, const std::string& name, search_request request);

}  // namespace waggle::ops
