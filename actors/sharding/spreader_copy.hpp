#pragma once
// The state of one attempt to fill new shards. Private to `spreader`.
#include "actors/sharding/change_page.hpp"
#include "actors/sharding/snapshot_copy.hpp"
#include "actors/sharding/spreader.hpp"

namespace waggle {

struct spreader::copying {
  tenant_context who;
  collection_record record;
  snapshot_copy snapshots;
  spread_state state = {};
  change_cursor cursor = {};
  std::optional<shard_counters> counted = {};  ///< what the shards must have; none while changes are left
  std::size_t changes_max = 0;                 ///< of one round: as many as the collection had at first
  std::uint64_t last_version = 0;              ///< none of its points had a higher one then
  std::string sent_notes = {};
};

}  // namespace waggle
