#pragma once
// Has the store refer to the vectors in a shard's segment files, where that is worth a compaction (ADR 0084). The shard
// need not be loaded. Blocking; any thread.
#include <atomic>
#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "storage/apply/keyspace.hpp"
#include "storage/kv/fwd.hpp"

namespace waggle {

enum class sharing_mode : std::uint8_t {
  off,         ///< the store gets its own copies back
  worthwhile,  ///< where enough is gained
  always,
};
inline constexpr std::uint64_t sharing_gain_bytes_min = 8U << 20;

struct sharing_outcome {
  /// When one of them is gone, the shard needs another call.
  std::vector<std::filesystem::path> files;
  std::uint64_t freed_bytes = 0;  ///< an estimate; 0 without a compaction
  bool is_unfinished = false;     ///< call again: reads still need a replaced file, or a task writes the points
};

/// An error loses nothing, and the call can be repeated.
result<sharing_outcome> share_vectors(kv_store& kv, const tenant_keyspace& keys, const shard_key& shard,
                                      const std::filesystem::path& directory, sharing_mode mode,
                                      std::atomic<bool>& stop);

/// Of a shard as `value_sharing` names it.
shard_key shard_of_prefix(std::string_view prefix);

}  // namespace waggle
