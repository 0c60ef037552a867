#pragma once
// Reads a stream from the archive into a scratch store on this node's disk. It remembers the headers of the batches
// that it has read, so use one for each restore. Coroutines; any worker.
#include "actors/archive/stream_keys.hpp"
#include "actors/runtime/async_semaphore.hpp"

namespace waggle {

struct fetched_stream {
  std::shared_ptr<kv_store> store;      ///< its files go with its last owner
  std::optional<std::int64_t> time_ms;  ///< of the state; none: the stream had none by then, and the store is empty
};

class archive_fetcher {
 public:
  archive_fetcher(const archive_context& with, stream_keys& keys) : with_(with), keys_(keys) {}

  /// The newest state in the first cut that has one. A tenant's distributed collections are gathered into it.
  /// BACKUP_CORRUPT, which names the last time that can be restored. `stop` outlives the call.
  archive_reply<fetched_stream> fetch(stream_name name, std::vector<timeline_cut> cuts, const std::atomic<bool>& stop);

  struct batch_index {
    std::multimap<stream_name, stored_chunk> parts;
    std::vector<std::string> damaged;
  };
  archive_reply<std::shared_ptr<const batch_index>> read_batches(timeline_cut cut);
  /// Blocking; at the start.
  static void remove_scratch_stores(const std::filesystem::path& data_dir);

 private:
  archive_reply<std::vector<batch_name>> pick_batches(timeline_cut cut);
  struct found_state {
    stream_name name;
    archived_state state;
    std::vector<stored_chunk> chunks;
  };
  archive_reply<std::optional<found_state>> find(stream_name name, const std::vector<timeline_cut>& cuts);
  archive_reply<std::optional<found_state>> find_annex(tenant_id owner, group_id group,
                                                       const std::vector<timeline_cut>& cuts);
  archive_reply<void> download(const found_state& from, kv_store& into, const std::atomic<bool>& stop);
  /// The time of the latest state that it has used if they do not fit each other; else none.
  archive_reply<std::optional<std::int64_t>> gather(const found_state& home, kv_store& scratch,
                                                    const std::vector<timeline_cut>& cuts,
                                                    const std::atomic<bool>& stop);

  const archive_context& with_;
  stream_keys& keys_;
  async_semaphore reading_{1};
  std::map<timeline_cut, std::shared_ptr<const batch_index>> indexes_;  ///< under `reading_`
};

}  // namespace waggle
