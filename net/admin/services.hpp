#pragma once
// The groups of administrative routes, each with the services that its handlers use. The node owns the services and
// adds the groups to the route table. On the connections' threads.
#include "net/rest/routes.hpp"

namespace waggle {
class audit_heads;
class authenticator;
class backup_service;
class cluster_audit;
class cluster_keeper;
class cluster_roll;
class disk_reclaimer;
class scrubber;
class hub_api;
class hub_events;
class identity_book;
class limits_source;
class local_identity;
class membership;
class metric_registry;
class placer;
class standing_book;
class state_comparison;
class quota_ledgers;
class tenant_copies;
class tenant_grants;
class tenant_keeper;
class tenant_migration;
class tenant_balancer;
class tenant_mover;
class tenant_roll;
class usage_writer;
}  // namespace waggle

namespace waggle::rest {

class audit_trail;
class node_state;

struct identity_route_services {
  const settings& node_config;
  local_identity* identity;  ///< null without auth.enabled
  authenticator& door;
  const standing_book& standings;
  std::vector<std::string_view> (*tool_functions)();  ///< of the MCP tools
};
using identity_context = context_with<identity_route_services>;
extern const route_group<identity_context> identity_routes;

struct audit_route_services {
  const audit_trail* audit;  ///< null without audit.enabled, as is the next
  cluster_audit* audit_records;
};
using audit_context = context_with<audit_route_services>;
extern const route_group<audit_context> audit_routes;

struct usage_route_services {
  limits_source& limits;
  usage_writer& writer;
};
using usage_context = context_with<usage_route_services>;
extern const route_group<usage_context> usage_routes;

struct tenant_admin_route_services {
  const settings& node_config;
  const node_state& node;
  authenticator& door;
  tenant_keeper& keeper;
  tenant_roll& roll;
  const tenant_grants& grants;
  limits_source& limits;
  usage_writer& writer;
  quota_ledgers& ledgers;
  hub_events* events;       ///< null without HiveHub
  backup_service* backups;  ///< null without backup.enabled
  const standing_book& standings;
  const identity_book* identities;  ///< null without auth.enabled
  hub_api* hub;                     ///< null without HiveHub
};
using tenant_admin_context = context_with<tenant_admin_route_services>;
extern const route_group<tenant_admin_context> tenant_admin_routes;

struct transfer_route_services {
  const node_state& node;
  authenticator& door;
  const standing_book& standings;
  tenant_roll& roll;
  tenant_migration& migration;
  tenant_copies* copies;  ///< null in standalone mode
};
using transfer_context = context_with<transfer_route_services>;
extern const route_group<transfer_context> transfer_routes;

struct backup_route_services {
  const settings& node_config;
  backup_service* backups;  ///< null without backup.enabled
};
using tenant_backup_context = context_with<backup_route_services>;
extern const route_group<tenant_backup_context> backup_routes;

struct cluster_backup_route_services {
  cluster_keeper* cluster_backups;  ///< null without backup.enabled
};
using cluster_backup_context = context_with<cluster_backup_route_services>;
extern const route_group<cluster_backup_context> cluster_backup_routes;

struct cluster_route_services {
  const settings& node_config;
  const node_state& node;
  tenant_roll& roll;
  membership* members = nullptr;  ///< null on a single node, as are the rest
  placer* places = nullptr;
  tenant_mover* mover = nullptr;
  state_comparison* states = nullptr;
  cluster_roll* all_tenants = nullptr;
  const audit_heads* audit_ends = nullptr;
  tenant_balancer* balancer = nullptr;
};
using cluster_context = context_with<cluster_route_services>;
extern const route_group<cluster_context> cluster_routes;

struct store_route_services {
  disk_reclaimer& reclaimer;
};
using store_context = context_with<store_route_services>;
extern const route_group<store_context> store_routes;

struct scrub_route_services {
  const node_state& node;
  scrubber& scrubs;
};
using scrub_context = context_with<scrub_route_services>;
extern const route_group<scrub_context> scrub_routes;

struct replication_route_services {
  const node_state& node;
  const authenticator& door;
  metric_registry& metrics;
};
using replication_context = context_with<replication_route_services>;
extern const route_group<replication_context> replication_routes;

/// INVALID_USER_ID for what is no tenant's: also for the implicit tenant's.
result<tenant_id> read_tenant_id(std::string_view text);
boost::asio::awaitable<std::string_view> state_of_tenant(tenant_admin_context& c, tenant_id tenant);
boost::asio::awaitable<result<std::size_t>> count_backups(tenant_admin_context& c, tenant_id tenant);

}  // namespace waggle::rest
