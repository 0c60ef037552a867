#pragma once
// The live rows that a filter matches, in no particular order, found through the payload indexes. For shards that are
// on this node. Any thread; calls `work_limit::check`.
#include <functional>

#include "storage/shard/shard_view.hpp"

namespace waggle {

void each_matching_row(shard_view::views shards, const filter& accept,
                       const std::function<void(const std::shared_ptr<const row_run>&, const row_fields&)>& visit);

/// A uniform sample of min(limit, matches) distinct rows, in random order.
std::vector<found_row> sample_matching_rows(shard_view::views shards, const filter& accept, std::size_t limit);

}  // namespace waggle
