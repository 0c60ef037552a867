#pragma once
// What Qdrant's routes find out by looking at every row. Shards in other groups look at their own, and send what may count (ADR 0046).
// CPU work, or with a line as storage/shard/scatter.hpp says.
#include <map>

#include "actors/operations/query.hpp"
#include "storage/shard/shard_view.hpp"

namespace waggle::ops {

using counts = std::map<std::string, std::uint64_t>;
/// How many points have each value under `key`, a valid path: a string, an integer or a boolean, as JSON.
counts count_values(shard_view::views shards, const std::string& key, const filter& accept, index_type type);
/// How many have a value under each key; see `count_rows_with_values`.
counts count_keys(shard_view::views shards, const std::vector<std::string>& keys);
/// The best of each shard for a step that has no prefetch and no index.
std::vector<found_row> candidates_of_shards(const shard_line& line, const query_step& step, bool vectors);

/// The other end of the line, for `shard_topic::qdrant`. BAD_REQUEST.
result<std::string> answer_for_shard(shard_view::views shards, std::string_view question, std::size_t bytes_max);

}  // namespace waggle::ops
