#pragma once
// Gives a finished segment a trailer, so that it can be searched in a bucket (ADR 0123). Blocking and CPU-bound.
#include <atomic>
#include <span>
#include <string>

#include "storage/payload/declared_index.hpp"
#include "storage/segment/segment.hpp"

namespace waggle {

/// Writes `mapped`, which has no trailer, to `path` as a file of version 3 with binary codes. Errors as
/// `write_segment`, and corrupt_data.
result<void> write_paged_copy(const segment& mapped, const std::string& path,
                              std::span<const declared_index> payload_indexes, const std::atomic<bool>& cancel);

}  // namespace waggle
