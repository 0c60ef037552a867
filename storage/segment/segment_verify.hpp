#pragma once
// Verifies all checksums of a segment file again, a chunk at a time, so that it takes no memory. Blocking; any thread.
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "base/error.hpp"
#include "storage/types.hpp"

namespace waggle {

class segment;

/// Called with the size of each read. It may wait; false ends the verification with SHUTTING_DOWN.
using read_pacer = std::function<bool(std::uint64_t bytes)>;

/// CORRUPT_DATA for damage, an unreadable sector included. Other errors say that the file could not be opened.
result<void> verify_segment_file(const std::string& path, const shard_key& expected, const read_pacer& pace);
/// The same, and returns a checksum for each block of the bytes that it has verified.
result<std::vector<std::uint32_t>> verified_block_checksums(const std::string& path, const shard_key& expected,
                                                            const read_pacer& pace);
/// Of the bytes that the segment shows. CORRUPT_DATA names the file, and marks the segment as damaged.
result<void> verify_segment(const segment& loaded, const read_pacer& pace);

}  // namespace waggle
