#pragma once
// Clients, and a leader's seals and merges. Both choose at random, so that safety depends on no policy.
#include "node.hpp"

namespace waggle::sim::manifests {

/// The one with the highest term; null if none leads.
node* leader_of(cluster& all);

/// Proposes one random entry on a node that takes itself for the leader.
void propose_any(cluster& all);

/// As a user who has lost points: drops the other shards, and writes each point of the first one again.
void rewrite_everything(cluster& all, node& leader);

}  // namespace waggle::sim::manifests
