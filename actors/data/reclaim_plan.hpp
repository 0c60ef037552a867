#pragma once
// Which collections to seal, to unload and to move to disk under memory pressure (ADR 0066). Pure.
#include <cstdint>
#include <vector>

#include "base/ids.hpp"
#include "base/memory_budget.hpp"

namespace waggle {

struct reclaim_candidate {
  tenant_id owner;
  collection_id id;
  std::uint64_t bytes = 0;
  std::uint64_t sealable = 0;  ///< of `bytes`: unsealed, in shards with enough rows for a graph and no build
  std::uint64_t sealing = 0;   ///< of `bytes`: unsealed, in shards with a build
  bool building = false;
  bool follower = false;  ///< it takes the leader's segment files, so it can neither seal nor slow its writers
  bool pinned = false;    ///< it was recently asked to unload, and has not
  std::int64_t idle_ms = 0, loaded_for_ms = 0;
  std::uint64_t movable = 0;  ///< of `bytes`: indexes of shards that the node has not moved to disk yet
  std::uint64_t moving = 0;   ///< of `bytes`: indexes of those that it has, while they are being rebuilt
};

/// Bytes that the budget has just refused.
struct memory_demand {
  std::uint64_t load = 0, request = 0;
};

struct reclaim_plan {
  std::vector<reclaim_candidate> seal, unload, move_to_disk;
};

reclaim_plan plan_reclaim(const memory_budget& budget, memory_demand demand, std::vector<reclaim_candidate> loaded);

}  // namespace waggle
