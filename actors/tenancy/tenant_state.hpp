#pragma once
// The tenant actor and the directory of tenants. A tenant knows its catalog by heart and spawns collections on first use.
#include <functional>

#include "actors/protocol/groups.hpp"
#include "actors/protocol/services.hpp"

namespace waggle {

/// Who hears of tenants' actors, for the metrics. Called on any thread.
struct tenant_watch {
  std::function<void(double seconds)> woke = [](double) {};  ///< one that was not in memory serves, so long after its first request
  std::function<void()> failed = [] {};                      ///< one ended by a fault; the next request starts it again
  /// Its data is still in the archive: it gets no actor, and no background work.
  std::function<bool(const tenant_id&)> is_archived = [](const tenant_id&) { return false; };
};

tenant_directory_actor spawn_tenant_directory(node_services& node, const group_set& groups, tenant_watch watch);
tenant_actor spawn_tenant(node_services& node, replication_group_actor group, const tenant_id& owner,
                          const tenant_watch& watch);

}  // namespace waggle
