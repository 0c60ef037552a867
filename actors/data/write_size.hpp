#pragma once
// Whether a write is staged instead of being one log entry (ADR 0119). Pure; any thread.
#include <cstdint>

#include "actors/protocol/write_command.hpp"
#include "base/function_ref.hpp"

namespace waggle {

/// `point_bytes`: about what a stored point has, because apply reads and rewrites the points that a write names.
/// `has_neighbours`: other tenants would wait. Without them, only an entry that would hold up Raft is too large.
bool exceeds_one_entry(const write_command& command, function_ref<std::uint64_t()> point_bytes, bool has_neighbours);

}  // namespace waggle
