#pragma once
// A deleted or replaced shard keeps its points for as long as the recovery history needs them, but not its counters.
// A deleted collection that can be restored keeps both (ADR 0140). Losing their vectors degrades no node (ADR 0090).
// Blocking; any thread.
#include <string>

#include "storage/kv/fwd.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/kv/value_reference.hpp"

namespace waggle {

inline std::string shard_counters_key(const std::string& shard) { return shard + 'N'; }

inline constexpr char deleted_collection_kind = 'x';

/// In the family `meta`; it exists while the shard's collection is deleted and can be restored.
inline std::string shard_deletion_key(const std::string& shard) {
  constexpr std::size_t owner_bytes = 16, collection_bytes = 8;
  return shard.substr(0, owner_bytes).append(shard.size() - owner_bytes, '\0') + deleted_collection_kind +
         shard.substr(owner_bytes, collection_bytes);
}

/// Whether only a restore needs the shard's keys of that kind. False if that cannot be read.
inline bool is_history_only(const kv_store& kv, const std::string& shard, char kind) {
  if (kind == history_key_kind) return true;
  std::string value;
  if (const auto deleted = kv.get(kv_family::meta, shard_deletion_key(shard), value); deleted && *deleted) return true;
  const auto found = kv.get(kv_family::points, shard_counters_key(shard), value);
  return found && !*found;
}

}  // namespace waggle
