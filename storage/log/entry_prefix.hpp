#pragma once
// Versions 8 and 9 of a log entry each put a prefix before the body of an older version. Pure; any thread.
#include <cstdint>
#include <optional>

#include "base/codec.hpp"
#include "storage/log/fwd.hpp"

namespace waggle {

inline constexpr std::uint8_t entry_version_with_retention = 8, entry_version_with_embeddings = 9;

/// Writes the prefixes that `entry` needs before a body of `version`, and returns the version of the whole.
std::uint8_t encode_entry_prefix(byte_writer& out, const log_entry& entry, std::uint8_t version);
/// Returns the version of the body that follows, or none for bad bytes.
std::optional<std::uint8_t> decode_entry_prefix(byte_reader& in, log_entry& entry, std::uint8_t version);

}  // namespace waggle
