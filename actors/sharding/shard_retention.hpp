#pragma once
// Has the shards of distributed collections keep the history that their tenant's window needs, and no more (ADR 0092).
// Owned by `spread_collections`; runs on its worker, on the tenant's leader.
#include <map>
#include <set>

#include "actors/sharding/shard_calls.hpp"

namespace waggle {

struct kept_history;

class shard_retention {
 public:
  /// `enabled`: this node is configured for point-in-time recovery.
  shard_retention(node_services& node, shard_calls& calls, bool enabled)
      : node_(node), calls_(calls), enabled_(enabled) {}

  struct step {
    group_id group;
    spread_step what;
  };
  struct plan {
    std::vector<step> steps;         ///< for serving shards
    std::set<collection_id> needed;  ///< `first` of the retired shards that must stay
    bool allows_split = false;       ///< it would leave the tenant's restore points intact
  };
  /// `kept` must have been read after `states`. Blocking; any thread.
  result<plan> plan_for(const tenant_id& owner, const std::vector<spread_state>& states,
                        const kept_history& kept) const;

  /// What fails is in the next plan again.
  boost::asio::awaitable<void> run(tenant_id owner, const plan& planned);
  /// Starts the history of new shards, before they take over.
  boost::asio::awaitable<result<void>> start(tenant_id owner, const spread_state& state);
  /// Frees the memory, indexes and snapshots of retired shards that must stay.
  boost::asio::awaitable<void> archive(tenant_id owner, const spread_state& state);

 private:
  node_services& node_;
  shard_calls& calls_;
  const bool enabled_;
  std::map<tenant_id, std::set<collection_id>> archived_;  ///< only saves repeating the step
};

}  // namespace waggle
