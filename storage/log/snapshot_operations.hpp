#pragma once
// The log operations on collection snapshots, and on other work that goes in steps. Pure values; any thread.
#include <cstdint>
#include <string>
#include <vector>

#include "base/ids.hpp"
#include "storage/types.hpp"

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
/// Adds a page of another collection's snapshot to a shard of a staging collection, or to a new shard of a split.
struct import_snapshot_op {
  std::string snapshot;
  std::string record;  ///< the encoded `snapshot_record` of all pages so far; in a split, of size 0 until the last
  std::vector<std::string> ids;
  std::vector<std::string> values;  ///< the encoded point of each id
};

/// What a shard holds after a restore or a staged write. Bytes are logical.
struct restored_size {
  std::uint64_t points = 0;
  std::uint64_t bytes = 0;
  std::uint64_t payload_bytes = 0;
};

/// In shard 0, for all shards: commits a snapshot or a restore, or does one bounded step of its work (ADR 0069).
struct snapshot_task_op {
  /// A `freeing_step` is a step that a full disk does not refuse.
  enum class action : std::uint8_t { create, restore, step, freeing_step };
  action what = action::step;
  /// Only the step that is due does anything, so several callers can drive one task. The outcome's item has the step
  /// that is due afterwards as its `seq` (0: none), and `created` if this one was done.
  std::uint64_t step = 0;
  std::string snapshot{};
  // Of a restore:
  std::int64_t created_ms = 0;         ///< of the snapshot that was measured
  std::int64_t as_of_ms = 0;           ///< points that have expired by then are left out
  std::vector<restored_size> sizes{};  ///< by shard. In a step, one that lowers its limits of points and bytes
};

/// Makes a collection with the settings and points of the entry's. Steps of snapshot_task_op fill it (ADR 0142).
struct fork_collection_op {
  std::string new_name;
};

/// A write that is too large for one entry (ADR 0069, 0119). After its commit, steps of snapshot_task_op change the
/// points.
struct filter_write_op {
  enum class action : std::uint8_t {
    // Of a write by filter. `lock` goes to shard 0, the others to every shard.
    lock,
    stage,
    commit,
    abort,
    stage_payloads,  ///< like `stage`, with a new payload for each id
    // Of a rehearsed write, all in shard 0. It is aborted in the same way.
    prepare,
    stage_changes,   ///< `patch` is chunk number `round`; "" only renews the lock
    commit_changes,  ///< `patch` is the summary of `round` chunks
  };
  action what = action::abort;
  std::uint64_t attempt = 0;  ///< random; it owns the lock
  std::uint64_t round = 0;    ///< how often this attempt has staged before
  std::string patch{};        ///< "": the points are deleted
  /// Points to stage, each once per attempt. A commit has a receipt instead, which its outcome lists as `created`.
  std::vector<std::string> ids{};
  std::vector<seq_no> only_versions{};
  std::vector<std::string> payloads{};

  bool stages_matches() const { return what == action::stage || what == action::stage_payloads; }
  bool may_lock() const { return (what == action::lock || stages_matches()) && round == 0; }
};

}  // namespace waggle
