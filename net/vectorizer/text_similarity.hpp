#pragma once
// Searches by similarity in a collection that has no model (ADR 0117). The handler's executor.
#include <optional>
#include <string>

#include "actors/operations/searches.hpp"

namespace waggle::vectorizer {

/// The SDKs search texts by the vector that /embed has returned. Where no point has a vector, this compares the texts'
/// word hashes with it. Otherwise it returns none, and the ordinary search has the answer or the error.
ops::reply<std::optional<ops::scored_points>> search_hashed_texts(ops::context& c, const std::string& name,
                                                                  const ops::search_request& request);

/// The SDKs' thresholds are similarities from 0 to 1. Without a model, that is a hit's share of the best BM25 score.
ops::reply<ops::search_result> search_similar_texts(ops::context& c, const std::string& name,
                                                    ops::search_request request);

}  // namespace waggle::vectorizer
