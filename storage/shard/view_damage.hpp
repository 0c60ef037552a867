#pragma once
// Damage to the segment files behind a view (ADR 0091). Any thread.
#include <string>
#include <string_view>
#include <vector>

#include "storage/shard/shard_view.hpp"

namespace waggle {

/// The paths of those that are marked as damaged.
std::vector<std::string> damaged_files(const shard_view& view);
void mark_file_damaged(const shard_view& view, std::string_view path);

/// `shard_view::matching` without vectors, for a write. It verifies the rows that it returns, and on the first and the
/// last page also whatever could hide a match. Damage is marked, and fails with `segment_reads::refusal`.
result<std::vector<found_row>> verified_matching(shard_view::views shards, const filter& accept, std::size_t limit,
                                                 std::string_view after_id);

}  // namespace waggle
