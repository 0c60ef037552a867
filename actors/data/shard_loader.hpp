#pragma once
// The blocking half of a shard's life: reading its rows from the store and its files, recording its manifest.
// Called on the blocking pool; no actor state.
#include <memory>

#include "actors/protocol/services.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/shard/shard_core.hpp"

namespace waggle {

/// What a wake-up found. `core` is null when `status` failed.
struct loaded_shard {
  result<void> status;
  std::unique_ptr<shard_core> core;
  seq_no loaded_to;            ///< deltas up to here are in the rows already
  std::size_t rejected = 0;    ///< segment files that did not hold and were rebuilt from points
};

using config_fitter = std::function<void(shard_config&, const shard_counters&)>;

/// Opens the recorded segments and completes them from the store as of now:
///   manifest → files → payload updates → rows of what is missing and of what is newer (by the change index) → tombstones.
/// Rows that are in no file stay in memory up to `load_bytes`; more go to spill files.
/// A file that does not hold is replaced by its points. Files on no list are deleted.
/// It runs in turns on the blocking pool; from any thread. `files` are not opened again. `done` is called there, unless
/// the load becomes unwanted or the node stops. `fit` may change the configuration before a file is opened.
result<void> start_load(node_services& node, shard_config config, open_segments files, std::stop_token unwanted,
                        std::function<void(loaded_shard)> done, config_fitter fit = nullptr);

/// Logs them, and has the next load verify them in full.
void report_damaged_files(const node_services& node, const shard_key& key, const shard_view& view);

struct stored_shard {
  shard_counters counters;
  std::vector<segment_ref> segments;  ///< of its manifest
};
result<stored_shard> read_stored_shard(const kv_store& kv, const tenant_keyspace& keys, const shard_key& key, const kv_snapshot* at);
void delete_unlisted(const std::string& directory, const shard_manifest& manifest);

/// About how many rows the shard would begin to index if it were loaded now; at most its points. Opens no segment file.
result<std::uint64_t> rows_awaiting_build(const node_services& node, const collection_record& of, shard_id shard, const shard_counters& counters);

/// At least as many of the collection's `points` as are in no segment file here. Opens none.
std::uint64_t unsealed_points(const node_services& node, const collection_record& of, std::uint64_t points);

/// Before a build: a shard without files has no directory, so waking it reads none from the disk.
/// SHUTTING_DOWN: the collection is gone, and nothing was made.
result<void> make_shard_directory(const kv_store& kv, const shard_key& key, const std::filesystem::path& directory);

/// A manifest to record, and the tombstones of `rewritten` that nothing needs any more.
struct manifest_update {
  shard_key key;
  std::string directory;
  shard_manifest manifest;
  std::optional<seq_range> rewritten;          ///< the range of the segment just built
  std::shared_ptr<const segment> built;        ///< its file; null when no row lived
  bool keeps_graph = false;                    ///< no build has used the carried graph yet
};
struct recorded_manifest {
  result<void> status;
  std::vector<std::string> deleted;  ///< obsolete files that are gone
};
/// Records durably, and forgets a carried graph; then deletes obsolete files.
recorded_manifest record_manifest(kv_store& kv, const manifest_update& update);

}  // namespace waggle
