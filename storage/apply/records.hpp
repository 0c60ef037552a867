#pragma once
// Records that the state machine keeps in the key-value store, and their bytes (docs/internals/formats/records.md).
// Each begins with a version byte. Pure; any thread. Bad bytes: ec::corrupt_data.
#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/log/operation.hpp"
#include "storage/types.hpp"

namespace waggle {

/// A stored point and its version.
struct point_record {
  seq_no seq;
  point data;  ///< `data.id` is taken from the key when decoded
};
std::string encode_point(seq_no seq, const point& p);
result<point_record> decode_point(std::string_view id, std::string_view bytes);
/// Of an encoded point, by its first bytes.
bool has_ended(std::string_view bytes, std::int64_t now_ms);

/// Where a collection's shards are when they are not at home (ADR 0046).
struct spread_place {
  collection_id first;           ///< what shard 0 is called in its annex; the others follow
  std::vector<group_id> groups;  ///< by shard
  std::uint64_t revision = 0;    ///< of the collection's record
  bool operator==(const spread_place&) const = default;
};

/// A write by filter is `staging` until its commit. All other kinds are committed.
enum class task_kind : std::uint8_t { snapshot, restore, staging, deleting, patching };
inline bool rewrites_points(task_kind kind) { return kind != task_kind::snapshot && kind != task_kind::staging; }

/// A snapshot, restore or write by filter that goes on in steps (ADR 0069).
struct snapshot_task {
  task_kind kind = task_kind::snapshot;
  std::string snapshot;
  std::int64_t as_of_ms = 0;      ///< a restore leaves out what has expired by then
  std::uint64_t position = 0;     ///< of the tenant's ledger before the task
  std::vector<seq_no> last_seqs;  ///< of each shard, likewise
  bool operator==(const snapshot_task&) const = default;
};

/// A collection in its tenant's catalog.
struct collection_record {
  /// Its stored points are partly rewritten, by a restore or a write by filter.
  bool restoring() const { return task && rewrites_points(task->kind); }
  /// Only its task may change points.
  bool locked() const { return task && task->kind != task_kind::snapshot; }
  /// A graph gets notes with its first vector index. Until then its shard is never loaded, and keeps no tombstones.
  bool is_indexed() const { return !config.is_graph() || !notes.empty(); }
  /// Being built: it has no name, and nobody sees it.
  bool aside() const { return config.name.empty(); }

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
};
inline constexpr std::size_t collection_aliases_max = 1000;
inline constexpr std::size_t collection_notes_bytes_max = 256 * 1024;
/// UUIDv5 of the canonical name (contract hub.md §6).
std::array<std::uint8_t, 16> collection_uuid(const tenant_id& owner, std::string_view name);
std::string encode_collection(const collection_record& record);
result<collection_record> decode_collection(std::string_view bytes);

/// Exact counts of one shard, changed only in the batch of the write that changes them.
struct shard_counters {
  seq_no last_seq;
  std::uint64_t points = 0;
  std::uint64_t documents = 0;      ///< distinct parent ids plus unchunked points
  std::uint64_t bytes = 0;          ///< logical bytes (contract tenancy.md §6)
  std::uint64_t payload_bytes = 0;  ///< the payload's share of `bytes`
  std::uint64_t expiring = 0;       ///< points that have an end
};
std::string encode_counters(const shard_counters& counters);
result<shard_counters> decode_counters(std::string_view bytes);

/// What each collection held when a report began, by id.
struct reported_collection {
  std::array<std::uint8_t, 16> uuid{};
  std::string name;
  std::uint64_t points = 0;
  std::uint64_t bytes = 0;
  bool operator==(const reported_collection&) const = default;
};
using reported_collections = std::vector<reported_collection>;
inline constexpr std::size_t report_collections_max = 10000;
std::string encode_reported(const reported_collections& list);
result<reported_collections> decode_reported(std::string_view bytes);

struct snapshot_record {
  std::string id;
  std::int64_t created_ms = 0;
  std::uint64_t points = 0;
  std::uint64_t bytes = 0;
  std::optional<std::string> index_schemas{};  ///< as in snapshot_indexes_op; release 0.1.0 recorded none
};
std::string encode_snapshot(const snapshot_record& record);
result<snapshot_record> decode_snapshot(std::string_view id, std::string_view bytes);

/// A record of the node itself. Its version is the log index of the entry that wrote it.
struct node_record {
  std::uint64_t version = 0;
  std::string value;
};
std::string encode_node_record(const node_record& record);
result<node_record> decode_node_record(std::string_view bytes);

/// One point's outcome inside a write.
struct item_outcome {
  ec code = ec::ok;
  seq_no seq;  ///< the version it has now
  bool created = false;
};
enum class quota_type : std::uint8_t { collection_count, vector_count, storage, requests_per_month, node_count, relationship_count, graph_storage };
/// Why a tenant may not have more.
struct quota_refusal {
  quota_type type = quota_type::storage;
  std::uint64_t limit = 0;
  std::uint64_t used = 0;
  std::uint64_t requested = 0;  ///< growth
  std::uint64_t bytes_limit = 0;
  std::uint64_t bytes_used = 0;
  std::uint64_t bytes_requested = 0;
  std::int64_t resets_at_ms = 0;  ///< 0: not by itself
  bool entitlement_expired = false;  ///< HiveHub's word is too old
  bool leased = false;               ///< there is room, but it is promised to shards, which can give it back
};

/// What a log entry did. The same request id gets the same outcome again, from the dedup window.
struct write_outcome {
  log_index index;
  ec code = ec::ok;  ///< not ok: nothing was written
  std::string message;
  std::uint64_t inserted = 0;
  std::uint64_t updated = 0;
  std::uint64_t deleted = 0;
  std::uint64_t bytes_added = 0;  ///< logical bytes by which points grew; an overwrite counts its difference
  std::uint64_t bytes_freed = 0;
  std::vector<item_outcome> items;
  std::vector<std::string> ids;  ///< ids of the points written; kept only for writes with a request id
  std::optional<collection_record> collection;
  bool repeated = false;  ///< answered from the dedup window
  std::optional<quota_refusal> quota;  ///< with ec::quota_exceeded; never remembered
};
std::string encode_outcome(const write_outcome& outcome, std::uint64_t fingerprint);
struct remembered_outcome {
  std::uint64_t fingerprint = 0;
  write_outcome outcome;
};
result<remembered_outcome> decode_outcome(std::string_view bytes);

/// Logical bytes of a point: its id, its compact payload, the names of its vectors, 4, 2 or 1 per number and 4 per sparse index.
std::uint64_t logical_bytes(const point& p);

}  // namespace waggle
