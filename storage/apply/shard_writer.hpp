#pragma once
// Applies point operations to one shard inside an apply batch: points, change index, tombstones, parents, counters, and
// the delta for the live shard. Owned by the state machine's transaction; one thread.
#include "storage/apply/deltas.hpp"
#include "storage/apply/history.hpp"
#include "storage/apply/stored_point.hpp"
#include "storage/apply/write_outcome.hpp"
#include "storage/log/operation.hpp"

namespace waggle {

class change_recorder;
class json_value;
struct staged_change;
struct staged_write;

class shard_writer {
 public:
  /// `written` grows by the bytes of each point that it writes, and of each patch that it reads.
  shard_writer(write_overlay& overlay, std::uint64_t& written, std::shared_ptr<const collection_record> collection, shard_id shard);
  /// Reads the counters; call once before use.
  result<void> load();
  /// For the operations that follow: the collection as it is now, and the time of their entry. What has ended by then is not there.
  /// `history`: gets what they change; null: nobody keeps it.
  void begin(std::shared_ptr<const collection_record> collection, std::int64_t now_ms, history_writer* history, change_recorder* recorder) {
    collection_ = std::move(collection);
    now_ms_ = now_ms;
    history_ = history;
    recorder_ = recorder;
    delta_.unfinished = collection_->writing();
    ahead_.clear();
  }
  /// Until the next `begin`. Many sorted ids that lie close together, as a filter finds them, are read in one pass that
  /// bypasses the block cache. It changes no result.
  result<void> read_ahead(const std::vector<std::string>& ids);

  /// A point without an end gets the collection's.
  result<item_outcome> upsert(point&& p, write_outcome& out, const missing_vectors& missing = {});
  /// `only_version` 0 = any version.
  result<item_outcome> erase(const std::string& id, seq_no only_version, write_outcome& out);
  result<item_outcome> update(const update_point_op& op, write_outcome& out);
  result<item_outcome> patch(const std::string& id, seq_no only_version, std::string_view merge_patch,
                             write_outcome& out);
  result<item_outcome> set_expiry(const set_expiry_op& op, write_outcome& out);
  result<void> replace_text(const replace_text_op& op, write_outcome& out);
  /// Deletes the point `parent` and its chunks, except `kept`.
  result<void> erase_text(const std::string& parent, const std::vector<std::string_view>& kept, write_outcome& out);
  /// None, and deletes it, when it has ended.
  result<std::optional<stored_point>> find(const std::string& id, write_outcome& out);
  result<snapshot_record> create_snapshot(const std::string& id, std::int64_t now_ms);
  result<void> restore_snapshot(const std::string& id, write_outcome& out);

  /// Writes nothing: adds to `staged` what patching the point would do, or, without a patch, deleting it.
  /// `replacement` stands for a patch that gives this payload.
  result<item_outcome> stage(const std::string& id, seq_no only_version, const json_value& changes, staged_write& staged,
                             const std::string* replacement = nullptr);

  // A restore or staged write in steps. The counters have its final size from the start, and the delta gets rows only while `writing`.
  void set_size(const restored_size& size);
  /// Both are encoded points; "": there is none. A point that is already as saved keeps its version.
  result<void> restore_point(const std::string& id, std::string_view present, std::string_view saved);
  /// Does what `stage` has counted, even if the point has expired since. Returns its former logical bytes.
  result<std::uint64_t> write_staged(const std::string& id, const json_value& changes);
  /// Likewise. Returns the logical bytes that it has read or written, whichever are more.
  result<std::uint64_t> write_change(staged_change&& change);
  /// Later writes get versions above `used`, which is at least the next one.
  void skip_versions(seq_no used) { counters_.last_seq = used; }
  void finish_task() { delta_.unfinished = false; }
  void request_reload() { delta_.reload = true; }

  /// Where it stands; `roll_back` takes what came after out of the counters and the delta.
  struct place {
    shard_counters counters;
    std::size_t rows = 0;
    std::size_t tombstones = 0;
    bool reload = false;
  };
  place mark() const { return {counters_, delta_.rows.size(), delta_.tombstones.size(), delta_.reload}; }
  void roll_back(const place& to);

  /// Of the points that it has replaced without changing their vectors.
  std::vector<std::string> take_ids_with_same_vectors() { return std::move(same_vectors_); }
  /// Writes the counters into the batch and hands over the delta. The writer is empty afterwards.
  shard_delta finish();
  const collection_record& collection() const { return *collection_; }
  const shard_counters& counters() const { return counters_; }
  /// A restore could not tell whether a point with lost vectors had changed.
  bool has_guessed() const { return guessed_; }

 private:
  result<std::optional<stored_point>> read(const std::string& id);
  /// Writes the point as it is.
  result<item_outcome> put(point&& p, write_outcome& out, const missing_vectors& missing = {});
  result<seq_no> remove(const stored_point& old, write_outcome& out);
  result<void> count_parent(const std::string& payload, int change);
  /// `old` is the version that it replaces, or null.
  void add_row(point&& p, const missing_vectors& missing, const stored_point* old);
  /// Changes the store, but neither the size nor the delta. One of the two may be null; `wanted` is moved from.
  result<void> rewrite(const stored_point* old, stored_point* wanted);
  /// Takes the old version out of index and counters; the change at `at` replaces it.
  result<void> retire(const stored_point& old, seq_no at);
  seq_no next_seq();
  void record_put(const stored_point* old, const point& now);
  /// Whether the vectors of a point that is replaced or deleted are needed.
  bool keeps_old_points() const;

  write_overlay& overlay_;
  std::uint64_t& written_;
  std::shared_ptr<const collection_record> collection_;
  tenant_keyspace keys_;
  shard_id shard_;
  std::int64_t now_ms_ = 0;
  history_writer* history_ = nullptr;
  change_recorder* recorder_ = nullptr;
  shard_counters counters_;
  shard_delta delta_;
  bool guessed_ = false;
  std::vector<std::string> same_vectors_;
  std::map<std::string, std::string> ahead_;  ///< encoded points by id; `read` takes each once
};

}  // namespace waggle
