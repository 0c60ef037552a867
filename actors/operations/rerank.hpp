#pragma once
// Orders the hits of a search by a reranking model.
#include "actors/operations/context.hpp"
#include "actors/operations/search_options.hpp"
#include "storage/shard/shard_view.hpp"

namespace waggle::ops {

/// Gives `found` the reranker's scores and order, and keeps the requested page. VALIDATION_ERROR if a hit has no text.
reply<void> rerank(context& c, const rerank_options& options, search_hits& found);

}  // namespace waggle::ops
