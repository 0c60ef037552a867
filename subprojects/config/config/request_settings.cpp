#include "config/request_settings.hpp"

#include "config/settings.hpp"

namespace waggle {

request_settings::request_settings(const settings& all)
    : limits(all.limits),
      collections(all.collections),
      mcp(all.mcp),
      graphql(all.graphql),
      qdrant(all.qdrant),
      graph(all.graph),
      cluster{.enabled = all.cluster.enabled, .replication_factor = all.cluster.replication_factor},
      hub{.enabled = all.hub.enabled},
      auth{.read_write_manages_collections = all.auth.read_write_manages_collections,
           .protect_health = all.auth.protect_health},
      quotas{.retry_after_seconds = all.quotas.retry_after_seconds} {}

}  // namespace waggle
