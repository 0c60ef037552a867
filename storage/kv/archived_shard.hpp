#pragma once
// A deleted or replaced shard keeps its points for as long as the recovery history needs them, but not its counters.
// Losing their vectors degrades no node (ADR 0090). Blocking; any thread.
#include <string>

#include "storage/kv/fwd.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/kv/value_reference.hpp"

namespace waggle {

inline std::string shard_counters_key(const std::string& shard) { return shard + 'N'; }

/// Whether only the recovery history needs the shard's keys of that kind. False if that cannot be read.
inline bool is_history_only(const kv_store& kv, const std::string& shard, char kind) {
  if (kind == history_key_kind) return true;
  std::string counters;
  const auto found = kv.get(kv_family::points, shard_counters_key(shard), counters);
  return found && !*found;
}

}  // namespace waggle
