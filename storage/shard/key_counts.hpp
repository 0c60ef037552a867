#pragma once
// How many points a payload index covers. For shards that are on this node. Any thread; calls `work_limit::check`.
#include "storage/shard/shard_view.hpp"

namespace waggle {

/// For each path, the live rows with a value or array element there that is not null. It builds no index: if over
/// 10,000 rows lack one, their part of the count is estimated from a sample.
std::vector<std::uint64_t> count_rows_with_values(shard_view::views shards, std::span<const payload_path> paths);

}  // namespace waggle
