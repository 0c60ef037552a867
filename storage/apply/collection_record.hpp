#pragma once
// What the catalog says about a collection. Pure values; any thread. Their stored form is in records.hpp.
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/ids.hpp"
#include "storage/log/collection_config.hpp"
#include "storage/schema_cell.hpp"

namespace waggle {

/// Where a collection's shards are when they are not at home (ADR 0046).
struct spread_place {
  collection_id first;           ///< what shard 0 is called in its annex; the others follow
  std::vector<group_id> groups;  ///< by shard
  std::uint64_t revision = 0;    ///< of the collection's record
  bool operator==(const spread_place&) const = default;
};

/// A write by filter is `staging` until its commit. A write of listed points is `preparing`, and then `writing`.
enum class task_kind : std::uint8_t { snapshot, restore, staging, deleting, patching, preparing, writing };
inline bool is_uncommitted(task_kind kind) { return kind == task_kind::staging || kind == task_kind::preparing; }
inline bool rewrites_points(task_kind kind) { return kind != task_kind::snapshot && !is_uncommitted(kind); }

/// A snapshot, restore or write by filter that goes on in steps (ADR 0069).
struct snapshot_task {
  task_kind kind = task_kind::snapshot;
  std::string snapshot;
  std::int64_t as_of_ms = 0;      ///< a restore leaves out what has expired by then
  std::uint64_t position = 0;     ///< of the tenant's ledger before the task
  std::vector<seq_no> last_seqs;  ///< of each shard, likewise
  /// During a fork (ADR 0142), the other collection. The source's task is a `snapshot` and the fork's a `restore`.
  collection_id partner{};
  bool operator==(const snapshot_task&) const = default;
};

/// A collection in its tenant's catalog.
struct collection_record {
  /// Its stored points are partly rewritten, by a restore or a write by filter.
  bool restoring() const { return task && rewrites_points(task->kind); }
  /// The same, by a task whose steps send their rows to the loaded shards (ADR 0119).
  bool writing() const { return task && task->kind == task_kind::writing; }
  bool has_staged_write() const { return task && task->kind >= task_kind::preparing; }
  bool is_being_forked() const { return task && task->partner.value != 0 && task->kind == task_kind::snapshot; }
  bool is_unfinished_fork() const { return task && task->partner.value != 0 && task->kind == task_kind::restore; }
  /// Only its task may change points.
  bool locked() const { return task && task->kind != task_kind::snapshot; }
  /// A graph gets notes with its first vector index. Until then its shard is never loaded, and keeps no tombstones.
  bool is_indexed() const { return !config.is_graph() || !notes.empty(); }
  /// Its points are in a bucket (ADR 0123).
  bool offloaded() const { return tier_changes % 2 == 1; }
  /// Being built: it has no name, and nobody sees it.
  bool aside() const { return config.name.empty(); }
  /// Parsed on first use, so the notes of this object must not change afterwards.
  std::shared_ptr<const collection_schema> schema() const { return parsed.get(notes); }

  tenant_id owner;
  collection_id id;
  collection_config config;
  std::int64_t created_ms = 0;
  std::int64_t updated_ms = 0;
  std::array<std::uint8_t, 16> uuid{};  ///< what others know it by; made from its first name, and stays
  std::vector<std::string> aliases{};   ///< names that lead to it, too; sorted
  std::string notes{};                  ///< of front ends: JSON, or ""
  std::uint64_t ttl_seconds = 0;        ///< how long a point lives that is written now; 0 = for ever
  std::optional<spread_place> spread{};
  std::optional<snapshot_task> task{};  ///< never with `spread`: the shards have their own
  std::uint64_t tier_changes = 0;       ///< how often its points have left the store or returned
  bool in_current_format = false;       ///< as the last entry that wrote it
  schema_cell parsed{};                 ///< not stored
};
inline constexpr std::size_t collection_aliases_max = 1000;
inline constexpr std::size_t collection_notes_bytes_max = std::size_t{256} * 1024;

/// Exact counts of one shard, changed only in the batch of the write that changes them.
struct shard_counters {
  seq_no last_seq;
  std::uint64_t points = 0;
  std::uint64_t documents = 0;      ///< distinct parent ids plus unchunked points
  std::uint64_t bytes = 0;          ///< logical bytes (contract tenancy.md §6)
  std::uint64_t payload_bytes = 0;  ///< the payload's share of `bytes`
  std::uint64_t expiring = 0;       ///< points that have an end
};

struct snapshot_record {
  std::string id;
  std::int64_t created_ms = 0;
  std::uint64_t points = 0;
  std::uint64_t bytes = 0;
  std::optional<std::string> index_schemas{};  ///< as in snapshot_indexes_op; release 0.1.0 recorded none
};

}  // namespace waggle
