#pragma once
// What a write does, as it travels through the replicated log. Every mutation of a tenant's data is one `log_entry`.
// Pure values; any thread.
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/ids.hpp"
#include "storage/log/collection_config.hpp"
#include "storage/log/deleted_collection_operation.hpp"
#include "storage/log/document_operation.hpp"
#include "storage/log/offload_operation.hpp"
#include "storage/log/precondition.hpp"
#include "storage/log/quota_limits.hpp"
#include "storage/log/read_counts.hpp"
#include "storage/log/request_retention.hpp"
#include "storage/log/snapshot_operations.hpp"
#include "storage/model_usage.hpp"
#include "storage/types.hpp"

namespace waggle {

struct create_collection_op {
  collection_config config;
};
struct update_collection_op {
  std::optional<std::string> description;
  std::optional<std::uint32_t> ef_search;
  std::optional<std::uint32_t> replication_factor;
};
struct delete_collection_op {
  bool only_empty = false;  ///< refuse (conflict) while it holds a point
  std::uint64_t keep_ms = 0;  ///< it can be restored for so long (ADR 0140)
};
struct rename_collection_op {
  std::string new_name;
};
/// The entry's collection takes the name, aliases and UUID of another one, which is deleted. CONFLICT during a task.
struct replace_collection_op {
  std::string name;
};
/// Inserts, or overwrites what has the same id.
struct upsert_points_op {
  std::vector<point> points;
};
/// Replaces every chunk `<parent>#<n>` and the unchunked point `<parent>` by `points`.
struct replace_text_op {
  std::string parent;
  std::vector<point> points;
};
/// Deletes ids. With `only_versions` (same length) an id is deleted only while it still has that version.
struct delete_points_op {
  std::vector<std::string> ids;
  std::vector<seq_no> only_versions;
};
/// Replaces the given parts of one point; absent parts stay.
struct update_point_op {
  std::string id;
  std::optional<std::vector<float>> vector;  ///< empty: it is deleted
  std::optional<std::string> payload;
  std::optional<std::uint64_t> if_version;
  std::vector<named_vector> named = {};  ///< sorted by name
  std::vector<std::string> erased = {};  ///< names of vectors
  /// A conditional upsert, instead of the parts above. Then `if_version` 0 means that the point must not exist.
  std::optional<point> replacement = {};
};
/// RFC 7396 merge patch of the payloads of the listed points, each only while it still has that version.
struct patch_payloads_op {
  std::vector<std::string> ids;
  std::vector<seq_no> only_versions;
  std::string patch;
};
/// Copies points by id from another collection of the same owner into the entry's; `remove` makes it a move.
struct copy_points_op {
  collection_id source;
  shard_id source_shard;
  std::vector<std::string> ids;
  bool remove = false;
};
/// Follows the copy of a text's points, `kept`. If they have all arrived, deletes the rest of the text `parent`.
struct drop_replaced_op {
  std::string parent;
  std::vector<std::string> kept;
};
/// Records of the node itself (who may come in, not data of a tenant): the entry's owner is nil and its collection 0, and
/// it holds no other operations. With `if_version` the record is written only while it has that version; 0: while it
/// does not exist.
struct put_record_op {
  std::string space;
  std::string key;
  std::string value;
  std::optional<std::uint64_t> if_version;
};
struct erase_record_op {
  std::string space;
  std::string key;
};

/// The owner's usage up to a mark becomes one report, unless another one is on its way.
struct begin_report_op {
  std::string mark;  ///< as storage/apply/records writes it; "": up to here, an entry of before version 4
  std::string held;  ///< what each collection held then, likewise
};
/// The report up to this position of the ledger has arrived.
struct end_report_op {
  std::uint64_t position = 0;
};

/// Everything of the owner goes but its account, which goes on counting: collection ids and ledger positions never come back.
struct erase_tenant_op {};
/// From now on others know the collection by HiveHub's id for it.
struct adopt_collection_uuid_op {
  std::array<std::uint8_t, 16> uuid{};
};
/// What the owner's backups take of its storage: their files lie outside of the store. Replaces what the last one said.
struct hold_backups_op {
  std::uint64_t bytes = 0;
};
/// Makes a collection that has no name: nobody sees it and it counts for nothing, until it takes its place.
struct build_aside_op {
  collection_config config;  ///< without a name
};
/// A piece of a graph of the shard's points (storage/segment/carried_graph.hpp), in a collection that is built aside. Each replica
/// keeps it until it has built its first segment.
struct carry_graph_op {
  std::uint64_t first_row = 0;
  std::string piece;
};
/// The entry's collection, built aside, gets a name. With `replace` whoever has it goes in the same moment.
struct take_place_op {
  std::string name;
  bool replace = false;
};

/// What front ends keep with a collection beside its configuration: written only while `before` is what is there.
struct set_notes_op {
  std::string notes;
  std::string before;
};
/// Further names of the owner's collections. All changes happen, or none.
struct change_aliases_op {
  struct change {
    std::string alias;
    std::string collection;  ///< by its name; "": the alias goes
    bool operator==(const change&) const = default;
  };
  std::vector<change> changes;
};

/// How long points live that are written from now on; 0: for ever.
struct set_ttl_op {
  std::uint64_t seconds = 0;
};
/// When a point ends; 0: never.
struct set_expiry_op {
  std::string id;
  std::uint64_t expires_ms = 0;
};
/// Deletes the collection, unless its shards have gone on: CONFLICT.
struct delete_unchanged_op {
  std::uint64_t last_seqs = 0;  ///< the sum of theirs
};
/// Graphs are built with these from now on, and built again where they were built with others.
struct set_index_op {
  hnsw_params hnsw;
};
/// What of the vectors is in memory from now on.
struct set_encoding_op {
  std::string quantization;
};

/// A step in the life of a collection that is spread over groups, as storage/apply/spread.hpp writes it.
struct spread_op {
  std::string step;
};
/// Stands before the operations on a shard of such a collection: its settings, and how far it may grow. Likewise.
struct shard_terms_op {
  std::string terms;
};

/// Drops the shard's change records of deletes with `first <= seq <= last`.
struct trim_changes_op {
  std::uint64_t first = 0;
  std::uint64_t last = 0;
};

/// Declares named vectors, changes how they are indexed, and drops them. CONFLICT for another layout under a name in use.
struct change_vectors_op {
  std::vector<vector_space> declared = {};
  std::vector<std::string> dropped = {};
  bool default_optional = false;  ///< true stays
};

/// Stands before the changes of a graph's transaction. NOT_READY unless the graph still has the stamp that was read.
struct commit_graph_op {
  std::uint64_t read_stamp = 0;
  std::uint64_t stamp = 0;  ///< from now on
  std::string response;     ///< becomes the outcome's message, for a repetition of the request
};

/// A struct instead of an alias, so that headers can declare it forward (fwd.hpp).
struct operation : std::variant<create_collection_op, update_collection_op, delete_collection_op, rename_collection_op,
                               upsert_points_op, replace_text_op, delete_points_op, update_point_op, patch_payloads_op,
                               copy_points_op, create_snapshot_op, restore_snapshot_op, put_record_op, erase_record_op,
                               count_reads_op, begin_report_op, end_report_op, erase_tenant_op, adopt_collection_uuid_op,
                               set_notes_op, change_aliases_op, set_ttl_op, set_expiry_op, set_index_op,
                               delete_unchanged_op, hold_backups_op, build_aside_op, take_place_op, set_encoding_op, carry_graph_op,
                               spread_op, shard_terms_op, snapshot_indexes_op, snapshot_task_op, delete_snapshot_op, trim_changes_op,
                               filter_write_op, change_vectors_op, commit_graph_op, precondition_op, import_snapshot_op, document_op,
                               replace_collection_op, drop_replaced_op, offload_op, deleted_collection_op, fork_collection_op> {
  using variant::variant;
};

template <class... Kinds>
bool holds_one_of(const operation& op) {
  return (std::holds_alternative<Kinds>(op) || ...);
}
/// It is done where the points are.
inline bool is_about_points(const operation& op) {
  return holds_one_of<upsert_points_op, replace_text_op, delete_points_op, update_point_op, patch_payloads_op, copy_points_op, set_expiry_op,
                   create_snapshot_op, restore_snapshot_op, snapshot_indexes_op, delete_snapshot_op, trim_changes_op, filter_write_op, document_op,
                   drop_replaced_op>(op);
}

struct shard_ops {
  shard_id shard;
  std::vector<operation> ops;
};

/// One request: it happens whole or not at all.
struct log_entry {
  tenant_id owner;
  collection_id collection;  ///< 0 when not about one
  request_id request;               ///< nil = not retried by id
  std::uint64_t fingerprint = 0;    ///< hash of the client's request: a reused id with another body is a conflict
  std::int64_t time_ms = 0;  ///< the proposer's wall clock: apply never reads one
  quota_limits limits;       ///< the owner's; what grows beyond is refused
  std::vector<shard_ops> parts;
  request_retention retention = {};
  embedded_sizes embedded = {};
  bool in_current_format = false;  ///< as decoded: no replica of release 0.3.0 applies it (ADR 0128)
};

}  // namespace waggle
