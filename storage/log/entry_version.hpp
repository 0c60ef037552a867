#pragma once
// The versions of a log entry (docs/internals/formats/log-entry.md). Pure; any thread.
#include <cstdint>

namespace waggle {

inline constexpr std::uint8_t entry_version = 12;
inline constexpr std::uint8_t entry_version_unprefixed = 11;  ///< the first whose prefix is fixed
inline constexpr std::uint8_t entry_version_oldest = 1;       ///< that is still read
inline constexpr std::uint8_t entry_version_plain = 4, entry_version_with_vectors = 5, entry_version_with_models = 6;
inline constexpr std::uint8_t entry_version_with_graph = 7, entry_version_with_work = 10;
/// Each is a prefix before the body of another version.
inline constexpr std::uint8_t entry_version_with_retention = 8, entry_version_with_embeddings = 9;

}  // namespace waggle
