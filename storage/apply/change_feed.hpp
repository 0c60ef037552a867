#pragma once
// Follows the change index of a collection: which ids to look at again. Re-embedding, resharding and incremental
// backups use it. The reads block, and wait for other nodes if the collection is distributed.
#include <cstdint>
#include <string>
#include <vector>

#include "base/codec.hpp"
#include "storage/apply/collection_store.hpp"
#include "storage/apply/keyspace.hpp"

namespace waggle {

/// The store need not be a snapshot: a point that changes meanwhile comes again in a later page.
struct followed_collection {
  collection_store store;
  tenant_keyspace keys;
  collection_id id;

  result<shard_counters> counters(shard_id shard) const;
};

class change_feed {
 public:
  struct change {
    shard_id shard;
    seq_no seq;
    std::string id;  ///< "": only says that the shard has no more up to here
  };
  struct page {
    std::vector<change> changes;
    bool is_last = true;
    shard_counters counted;  ///< of the last page: the sums of last seqs, points, bytes and expiring points
  };

  change_feed() = default;
  /// Before the first point. It need not see the deletes that happen before it first reads a shard.
  explicit change_feed(std::size_t shards) : shards_(shards) {}
  /// From now on it needs them, as a caller does who stores the feed before it has passed a change.
  result<void> begin(const followed_collection& of);
  static change_feed read(byte_reader& in, std::size_t shards);
  void write(byte_writer& out) const;

  /// The changes after those that were passed. PRECONDITION_FAILED if some are no longer there.
  result<page> next(const followed_collection& of, std::size_t changes_max);
  void pass(const change& seen) { shards_[seen.shard.value].seen = seen.seq; }
  /// After a page without changes, `collection_version::last_seqs`.
  std::uint64_t last_seqs() const;

 private:
  struct position {
    seq_no seen, began;
  };
  std::vector<position> shards_;
};

}  // namespace waggle
