#pragma once
// A tenant's collections as they are at one position of the log, read from a snapshot of the store: nobody is woken, writers go on. Keep it
// no longer than needed: it holds old versions on the disk. Blocking; one thread at a time.
#include <atomic>
#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <vector>

#include "storage/apply/collection_store.hpp"
#include "storage/apply/keyspace.hpp"

namespace waggle {

/// An inner error that says to the tenant which of its collections it is about.
failure unreadable(std::string_view collection, const failure& why);

struct viewed_collection {
  collection_record record;
  std::uint64_t points = 0;
  std::uint64_t bytes = 0;  ///< logical
  std::vector<seq_no> last;  ///< in a view of the past: the last version of each shard then. The numbers above are those of now.
  std::shared_ptr<const shard_line> line;  ///< of one that is spread, once it is pinned
  std::uint64_t lost = 0;                  ///< points that `skip_lost` has left out
};

class tenant_view {
 public:
  /// A collection that can't be read is named. `now_ms`: points that have ended by then are not there. `at`: a snapshot of the tenant's
  /// database; null: it is taken now.
  static result<tenant_view> take(const kv_store& kv, const tenant_context& who, std::int64_t now_ms, std::shared_ptr<const kv_snapshot> at = nullptr);
  /// The same at a moment when no staged write is half done, if there is one within ten seconds. It sleeps meanwhile.
  static result<tenant_view> take_between_writes(const kv_store& kv, const tenant_context& who, std::int64_t now_ms);

  /// The same as it was at a position that the tenant's history reaches back to (`restore_points`); VALIDATION_ERROR when it does not.
  static result<tenant_view> take_past(const kv_store& kv, const tenant_context& who, std::int64_t now_ms, std::uint64_t lsn);

  /// Some collection is spread over groups (ADR 0046). Its numbers are what its home was told, and its points can't be read, until it is pinned: each
  /// shard as it is then. From there on reading waits for other nodes, as this does.
  bool has_spread() const;
  result<void> pin(const std::function<result<std::shared_ptr<const shard_line>>(const collection_record&)>& how);
  /// For a view of the past. A collection gets no line if its shards have no history of that position, or `how` gives null.
  result<void> pin_past(const std::function<result<std::shared_ptr<const shard_line>>(const collection_record&)>& how);
  collection_store store_of(const collection_record& of) const;

  /// Verifies one of its collections, and from then on shows it without the points whose vectors are lost.
  result<void> skip_lost(collection_id collection, const std::atomic<bool>& stop);

  /// Reading its points ends with SHUTTING_DOWN once this says so, however many there are that it does not show. It outlives the cursors.
  void end_when(const std::atomic<bool>& stop) { stop_ = &stop; }
  const std::atomic<bool>* stop() const { return stop_; }

  std::int64_t now_ms() const { return now_ms_; }
  std::uint64_t lsn() const { return lsn_; }
  /// By name.
  const std::vector<viewed_collection>& collections() const { return collections_; }
  /// Of a view that was taken.
  const tenant_keyspace& keys() const { return *keys_; }
  const kv_store& kv() const { return *kv_; }
  const kv_snapshot* snapshot() const { return snapshot_.get(); }

 private:
  void sort();

  const kv_store* kv_ = nullptr;
  std::optional<tenant_keyspace> keys_;
  std::shared_ptr<void> objects_held_;           ///< those in a bucket that the snapshot names
  std::shared_ptr<const kv_snapshot> snapshot_;  ///< null: the tenant has no database, and so nothing
  std::uint64_t lsn_ = 0;
  std::int64_t now_ms_ = 0;
  const std::atomic<bool>* stop_ = nullptr;  ///< none: it is read to its end
  std::vector<viewed_collection> collections_;
};

/// The points of a collection by id, whatever shards they are in.
class point_cursor {
 public:
  /// Those that a view shows.
  point_cursor(const tenant_view& view, const collection_record& of) : point_cursor(view.store_of(of), view.keys(), of, view.now_ms()) { stop_ = view.stop(); }
  /// Also in one of the past.
  point_cursor(const tenant_view& view, const viewed_collection& of);
  /// All that are stored now.
  point_cursor(const kv_store& kv, const tenant_context& who, const collection_record& of, std::shared_ptr<const shard_line> line = nullptr)
      : point_cursor(collection_store(kv, nullptr, of, std::move(line)), tenant_keyspace(who), of, 0) {}
  /// None: that was all. The point is there until the next call.
  result<const point*> next();

 private:
  struct lane {
    shard_id shard;
    char kind = 'P';  ///< or 'O': points that are there no longer
    seq_no last = seq_no(std::numeric_limits<std::uint64_t>::max());
    std::vector<point> page;
    std::size_t at = 0;
    std::string behind;  ///< the key that may be next; "": none was read
    bool ended = false;
  };
  point_cursor(collection_store store, const tenant_keyspace& keys, const collection_record& of, std::int64_t now_ms);
  result<void> fill(lane& one);
  /// The point under a key of the lane; none: the view doesn't show it.
  result<std::optional<point>> read(const lane& one, std::string_view key, std::string_view value) const;

  const collection_store store_;
  const tenant_keyspace keys_;
  const collection_id collection_;
  const std::int64_t now_ms_;
  const std::atomic<bool>* stop_ = nullptr;
  const std::size_t page_bytes_;
  std::vector<lane> lanes_;
  lane* taken_ = nullptr;
};

}  // namespace waggle
