#pragma once
// What Vectorizer's SDKs take for searches by similarity, in a collection that has no model (ADR 0117).
#include <optional>
#include <string>

#include "actors/operations/searches.hpp"

namespace waggle::ops {

/// The SDKs search texts by the vector that /embed has returned. Where no point has a vector, this compares the texts'
/// word hashes with it. Otherwise it returns none, and the ordinary search has the answer or the error.
reply<std::optional<scored_points>> search_hashed_texts(context& c, const std::string& name,
                                                        const search_request& request);

/// The SDKs' thresholds are similarities from 0 to 1. Without a model, that is a hit's share of the best BM25 score.
reply<search_result> search_similar_texts(context& c, const std::string& name, search_request request);

}  // namespace waggle::ops
