#pragma once
// What the state machine tells loaded shards and catalogs. Pure values; any thread.
#include <optional>
#include <vector>

#include "storage/apply/collection_record.hpp"
#include "storage/types.hpp"

namespace waggle {

/// What one shard does in memory after a batch: insert the rows (seq ascending), then mark the tombstones.
struct shard_delta {
  struct tombstone {
    seq_no victim;
    seq_no at;
  };
  shard_key key;
  std::vector<row> rows;
  std::vector<tombstone> tombstones;
  shard_counters counters;
  bool reload = false;      ///< a restore has changed points that no delta lists: read the store, unless loaded up to
                            ///< `counters.last_seq`
  bool unfinished = false;  ///< a part of a staged write: no view may show it before a delta without this flag
};

struct catalog_change {
  collection_record record;
  bool dropped = false;
  std::optional<collection_record> replaced = {};  ///< went in the same moment
  bool restorable = false;   ///< of a dropped one: its files stay, until a second change drops it without this flag
  bool begins_fork = false;  ///< its entry ended the batch, so the source's segment files are the fork's, too
};

}  // namespace waggle
