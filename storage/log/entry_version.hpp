#pragma once
// The versions of a log entry. Each is written in the oldest one that holds it, which older nodes can read. Pure; any
// thread.
#include <cstdint>

#include "storage/log/fwd.hpp"

namespace waggle {

inline constexpr std::uint8_t entry_version_oldest = 1;  ///< that is still read
inline constexpr std::uint8_t entry_version_plain = 4, entry_version_with_vectors = 5, entry_version_with_models = 6;
inline constexpr std::uint8_t entry_version_with_graph = 7;
/// 8 and 9 are prefixes, which may stand before this one too.
inline constexpr std::uint8_t entry_version_with_work = 10;

std::uint8_t oldest_version_for(const operation& op);

}  // namespace waggle
