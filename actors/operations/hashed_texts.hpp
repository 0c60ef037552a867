#pragma once
// Vectorizer's clients expect a vector of every text. For one that is stored without, they get word hashes that are
// computed on reading (ADR 0117). Pure; any thread.
#include <string_view>
#include <vector>

#include "actors/operations/query.hpp"
#include "actors/operations/query_result.hpp"

namespace waggle::ops {

/// Of the beginning of `payload.content`; empty if there is no such text.
std::vector<float> content_hashes(std::string_view payload, std::size_t dimension);

/// A search by vector among the texts that have none. It reads every point that the step's filter accepts.
scored_points nearest_by_content_hashes(shard_view::views shards, const query_step& step, const named_vector& query,
                                        std::size_t offset);

}  // namespace waggle::ops
