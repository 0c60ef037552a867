#pragma once
// The node record that says whether an upgrade is finalized, and the rules that change it (ADR 0095). Pure; any thread.
#include <cstdint>
#include <string>
#include <string_view>

#include "base/error.hpp"

namespace waggle {

inline constexpr std::string_view upgrade_space = "upgrade";
inline constexpr std::string_view upgrade_key = "state";

struct upgrade_state {
  std::uint32_t active = 0;   ///< the protocol version whose formats may be written; it never decreases
  bool held = false;          ///< only an operator finalizes
  std::int64_t ready_ms = 0;  ///< since when every node has supported a newer version; 0: not all do
  bool operator==(const upgrade_state&) const = default;
};

std::string encode_upgrade_state(const upgrade_state& state);
result<upgrade_state> decode_upgrade_state(std::string_view json);

/// What one node knows besides the record.
struct upgrade_observation {
  std::uint32_t gate = 0;        ///< its own gate's version
  std::uint32_t supported = 0;   ///< the newest protocol version that all members support
  std::int64_t upgraded_ms = 0;  ///< when it was last upgraded
  std::int64_t now_ms = 0;
};

/// The record as that node would have it. It records what is in use already, and never finalizes an upgrade.
upgrade_state reconcile_upgrade(upgrade_state state, const upgrade_observation& seen);

/// When a node that started at `started_ms` finalizes by itself; 0: never, as things stand.
std::int64_t finalization_due_ms(const upgrade_state& state, std::int64_t wait_ms, std::int64_t started_ms);

}  // namespace waggle
