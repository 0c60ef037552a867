#pragma once
// What follows the containers of a segment file of version 3: its stored indexes, and a checksum for each block before
// it (docs/internals/formats/segment.md). Any thread.
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"

namespace waggle {

class durable_file;

inline constexpr std::size_t segment_block_bytes = 4096;
/// The trailer ends with the checksum of its other bytes, which is computed like a section's.
inline constexpr std::size_t trailer_checksum_bytes = sizeof(std::uint32_t);

struct segment_trailer {
  std::string indexes;  ///< see stored_index.hpp
  std::vector<std::uint32_t> block_checksums;
};

/// Reads all of `file`, which ends where the trailer begins.
result<void> append_trailer(durable_file& file, std::string indexes);
/// `bytes` reach from `offset` to the end of the file. Errors: corrupt_data.
result<void> check_trailer(std::string_view bytes, std::uint64_t offset);
result<segment_trailer> decode_trailer(std::string bytes, std::uint64_t offset);

}  // namespace waggle
