#pragma once
// Puts the stored chunks of a text together again. Pure; any thread.
//
// Neighbouring chunks overlap by the longest end of the first that begins the second. In a text that repeats itself
// this can be too much, so a chunk may carry `overlap_bytes`: a bound on the overlap from that chunk on.
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/apply/records.hpp"

namespace waggle::rest {

/// The `overlap_bytes` that each chunk needs, if any. `chunks` are views into one text.
std::vector<std::optional<std::size_t>> overlap_bounds(std::span<const std::string_view> chunks);

/// The text as one point: its whole content, the metadata and expiry of the first chunk, the mean of the vectors and
/// the newest version. `chunks` are in order and not empty.
point_record join_chunks(const std::string& id, std::span<const point_record> chunks);

/// `payload` with the content and position that the chunk has in `stored`, and its `file_path` unless one is given.
std::string with_chunk_members(std::string_view stored, std::string_view payload);

}  // namespace waggle::rest
