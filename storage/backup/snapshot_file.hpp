#pragma once
// A stored snapshot as a native backup of one collection (docs/internals/formats/backup.md). Memory is bounded by a
// page of points. Blocking as the store is; one thread at a time.
#include <deque>

#include "storage/apply/collection_store.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/backup/native_output.hpp"

namespace waggle {

/// A snapshot's points by id, across its shards. They never change, so each call may read another view of the store.
class snapshot_cursor {
 public:
  snapshot_cursor(const tenant_context& who, const collection_record& of, const snapshot_record& snapshot);
  /// None at the end. NOT_READY there if points were missing: the snapshot is still being made, or has been deleted.
  result<std::optional<point>> next(const collection_store& store);

 private:
  struct lane {
    std::string prefix;  ///< of the keys of the shard's saved points
    std::string from;    ///< the key that may be next; "" at the end
    std::deque<point> page = {};
  };
  result<void> fill(const collection_store& store, lane& one) const;

  const vector_schema schema_;
  const std::uint64_t expected_;
  std::uint64_t seen_ = 0;
  std::vector<lane> lanes_;
};

/// Writes the file in pieces, so that the caller can wait for its client between them.
class snapshot_file_writer {
 public:
  snapshot_file_writer(const tenant_context& who, collection_record of, snapshot_record snapshot);
  snapshot_file_writer(const snapshot_file_writer&) = delete;

  /// At least one frame. Not to be called once `finished`.
  result<std::string> next_piece(const collection_store& store);
  bool finished() const { return finished_; }
  const collection_record& collection() const { return collection_; }

 private:
  result<void> begin();

  const collection_record collection_;
  const snapshot_record snapshot_;
  snapshot_cursor points_;
  std::string piece_;
  const std::atomic<bool> never_stopped_{false};  ///< the caller stops between pieces
  const work_watch watch_{never_stopped_};
  native_output out_;
  bool begun_ = false, finished_ = false;
};

/// The Merkle root that the snapshot's file has for its points, in hex.
result<std::string> merkle_root_of(snapshot_cursor& points, const collection_store& store, const work_watch& watch);

}  // namespace waggle
