#pragma once
// Spill files: segments without a graph, which loads and imports write to keep a large backlog off the heap. They are
// scanned exactly, and are due for a build like unsealed rows. Blocking; any thread.
#include <span>

#include "storage/shard/shard_config.hpp"

namespace waggle {

/// No graph has these parameters (see `segment_ending`).
inline constexpr std::string_view spill_ending = "-m0-e0.segment";
inline bool is_spill(std::string_view file) { return file.ends_with(spill_ending); }

segment_ref spill_of(seq_range range);
/// An encrypted spill does so only if it is paged. Others are mapped, which makes their scans faster.
bool spills_free_memory(const shard_config& config);
bool pages_spills(const shard_config& config);

/// `rows` are all the live ones of `range`, ascending. Their values stay as they are. The directory must exist.
result<segment_ref> write_spill(const shard_config& config, seq_range range, std::span<row> rows);

}  // namespace waggle
