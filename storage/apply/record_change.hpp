#pragma once
// What the state machine tells those who keep the node's records in memory. A pure value; any thread.
#include <cstdint>
#include <optional>
#include <string>

namespace waggle {

/// A record of the node itself was written, or erased.
struct record_change {
  std::string space;
  std::string key;
  std::optional<std::string> value;  ///< none: erased
  std::uint64_t version = 0;         ///< log index of the change
};

}  // namespace waggle
