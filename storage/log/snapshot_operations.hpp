#pragma once
// The log operations on collection snapshots. Pure values; any thread.
#include <cstdint>
#include <string>
#include <vector>

namespace waggle {

/// Copies a whole shard's points in one entry, or restores them. Large collections use snapshot_task_op.
struct create_snapshot_op {
  std::string snapshot;
};
struct restore_snapshot_op {
  std::string snapshot;
};
/// Follows the creation of a snapshot, in shard 0: stores the collection's payload index schemas with it.
struct snapshot_indexes_op {
  std::string snapshot;
  std::string schemas;  ///< a JSON object, or "" if there are none
};
/// For each shard. Its item says whether the shard had the snapshot.
struct delete_snapshot_op {
  std::string snapshot;
};

/// What a shard holds after a restore. Bytes are logical.
struct restored_size {
  std::uint64_t points = 0;
  std::uint64_t bytes = 0;
  std::uint64_t payload_bytes = 0;
};

/// In shard 0, for all shards: commits a snapshot or a restore, or does one bounded step of its work (ADR 0069).
struct snapshot_task_op {
  enum class action : std::uint8_t { create, restore, step };
  action what = action::step;
  /// Only the step that is due does anything, so several callers can drive one task. The outcome's item has the step
  /// that is due afterwards as its `seq` (0: no task is left), and `created` if this one was done.
  std::uint64_t step = 0;
  std::string snapshot{};
  // Of a restore:
  std::int64_t created_ms = 0;         ///< of the snapshot that was measured
  std::int64_t as_of_ms = 0;           ///< points that have expired by then are left out
  std::vector<restored_size> sizes{};  ///< by shard
};

}  // namespace waggle
