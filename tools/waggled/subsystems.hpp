#pragma once
// A node's services, by subsystem. The node builds them, and destroys them when no coroutine is left.
#include <memory>
#include <vector>

#include "actors/archive/archive_service.hpp"
#include "actors/audit/audit_log.hpp"
#include "actors/backup/backup_service.hpp"
#include "actors/client/database.hpp"
#include "actors/cluster/audit_witness.hpp"
#include "actors/cluster/cluster_audit.hpp"
#include "actors/cluster/cluster_controller.hpp"
#include "actors/cluster/cluster_roll.hpp"
#include "actors/cluster/state_comparison.hpp"
#include "actors/cluster/store_monitor.hpp"
#include "actors/cluster/upgrade_registry.hpp"
#include "actors/cluster/upgrade_service.hpp"
#include "actors/cluster/vector_repair.hpp"
#include "actors/cluster/warm_replicas.hpp"
#include "actors/cluster_backup/cluster_keeper.hpp"
#include "actors/cypher/graph_migration.hpp"
#include "actors/documents/embedding_jobs.hpp"
#include "actors/identity/local_identity.hpp"
#include "actors/metering/metering.hpp"
#include "actors/metering/plan_registry.hpp"
#include "actors/offload/offload_service.hpp"
#include "actors/sharding/spread_collections.hpp"
#include "actors/tenancy/damage_monitor.hpp"
#include "actors/tenancy/disk_reclaimer.hpp"
#include "actors/tenancy/ended_points.hpp"
#include "actors/tenancy/history_upkeep.hpp"
#include "actors/tenancy/hub_events.hpp"
#include "actors/tenancy/inactive_users.hpp"
#include "actors/tenancy/scrubber.hpp"
#include "actors/tenancy/tenant_census.hpp"
#include "actors/tenancy/tenant_costs.hpp"
#include "actors/tenancy/tenant_keeper.hpp"
#include "actors/transfer/export_files.hpp"
#include "actors/transfer/tenant_copies.hpp"
#include "actors/transfer/tenant_migration.hpp"
#include "net/http/liveness_server.hpp"
#include "net/http/server.hpp"
#include "net/hub/hub_client.hpp"
#include "net/identity/issuer_keys.hpp"
#include "net/objects/bucket.hpp"
#include "net/peers/peer_door.hpp"
#include "net/peers/peer_lines.hpp"
#include "net/peers/request_forwarder.hpp"
#include "net/qdrant/collection_rates.hpp"
#include "net/rest/audit_trail.hpp"
#include "net/rest/mount.hpp"
#include "net/rest/pipeline.hpp"
#include "net/rest/tenant_services.hpp"

namespace waggle {

/// Group 0's records in memory. The group updates them before it answers the writer.
struct control_records {
  void take(const std::vector<record_change>& changes) {
    moves->take(changes);  // first: what is dropped by the placements depends on it
    members.take(changes);
    upgrade->take(changes);
    placements.take(changes);
    comparisons.take(changes);
    audit_ends.take(changes);
    if (identities) identities->take(changes);
    standings.take(changes);
    restoring.take(changes);
    inactive.take(changes);
    plans.take(changes);
    events.take(changes);
    archive.take(changes);  // last: a tenant is served as soon as it is not pending
  }
  std::unique_ptr<move_book> moves;
  member_book members;
  std::unique_ptr<upgrade_registry> upgrade;
  placement_book placements;
  comparison_book comparisons;
  audit_heads audit_ends;
  std::unique_ptr<identity_book> identities;  ///< null without auth.enabled
  standing_book standings;
  restore_watch restoring;
  inactive_users inactive;
  plan_registry plans;
  event_book events;
  archive_registry archive;
};

/// The way to tenants' data, and its metering.
struct data_subsystem {
  std::unique_ptr<ledger> entries;
  std::unique_ptr<node_records> records;
  std::unique_ptr<tenant_roll> roll;
  std::unique_ptr<metering> usage;
  std::unique_ptr<tenant_grants> grants;
  std::unique_ptr<database> db;
  std::unique_ptr<job_supervisor> jobs;
  std::unique_ptr<upgrade_service> upgrade;
};

/// All empty on a single node.
struct cluster_subsystem {
  std::unique_ptr<peer_trust> trust;
  std::unique_ptr<peer_lines> rpc;
  std::unique_ptr<warm_replicas> warm;
  std::unique_ptr<vector_repair> repair;  ///< also on a single node
  std::unique_ptr<store_monitor> store_health;
  std::unique_ptr<state_copy> snapshots;
  std::unique_ptr<peer_door> listener;
  std::unique_ptr<http_server> server;
  std::unique_ptr<request_forwarder> forwarder;
  std::unique_ptr<cluster_controller> controller;
  std::unique_ptr<state_comparison> comparison;
  std::unique_ptr<spread_collections> sharding;
};

/// Authentication and audit.
struct access_subsystem {
  std::unique_ptr<local_identity> identity;  ///< null without auth.enabled
  std::unique_ptr<hub_detector> detector;    ///< null without hub.enabled
  std::unique_ptr<hub_client> hub;           ///< likewise
  std::unique_ptr<issuer_keys> oauth_keys;   ///< null without mcp.oauth.issuer
  std::unique_ptr<authenticator> door;
  std::unique_ptr<audit_log> log;  ///< null without audit.enabled, as are the rest
  std::unique_ptr<rest::audit_trail> audit;
  std::unique_ptr<cluster_audit> audit_records;
  std::unique_ptr<audit_witness> witness;
};

/// The life cycle of tenants, and their jobs.
struct tenancy_subsystem {
  std::unique_ptr<tenant_keeper> keeper;
  std::unique_ptr<damage_monitor> damage;
  std::unique_ptr<ended_points> expiry;
  std::unique_ptr<embedding_jobs> embedding;
  std::unique_ptr<disk_reclaimer> reclaimer;
  std::unique_ptr<scrubber> scrubs;
  std::unique_ptr<history_upkeep> history;
  std::unique_ptr<graph_migration> old_graphs;
  std::unique_ptr<rest::tenant_census> census;
  std::unique_ptr<tenant_costs> costs;
  std::unique_ptr<hub_events> events;  ///< null without hub.enabled
  std::unique_ptr<tenant_migration> migration;
  std::unique_ptr<export_files> exports;
  std::unique_ptr<tenant_copies> copies;    ///< null in standalone mode
  std::unique_ptr<bucket> s3;               ///< null without backup.s3
  std::unique_ptr<backup_service> backups;  ///< null without backup.enabled, as is the next
  std::unique_ptr<cluster_keeper> cluster_backups;
  std::unique_ptr<bucket> offload_s3;  ///< null without offload.s3
  std::unique_ptr<offload_service> offloads;
  std::unique_ptr<small_object_store> archive_store;  ///< null without archive.dir and archive.s3
  std::unique_ptr<archive_service> archive;
};

/// What serves clients.
struct front_subsystem {
  std::unique_ptr<rest::tenant_services> tenants;
  std::shared_ptr<waggle::qdrant::collection_rates> collection_rates =
      std::make_shared<waggle::qdrant::collection_rates>();
  std::unique_ptr<rest::pipeline> pipeline;
  std::unique_ptr<http_server> server;
  std::unique_ptr<rest::mount> qdrant;  ///< null without qdrant.listen, as is the next
  std::unique_ptr<http_server> qdrant_server;
  std::unique_ptr<http_server> grpc_server;   ///< null without qdrant.grpc_listen
  std::unique_ptr<http_server> bolt_server;   ///< null without bolt.listen
  std::unique_ptr<liveness_server> liveness;  ///< null without server.liveness.listen

  /// The client listeners that are configured.
  std::vector<http_server*> listeners() const {
    std::vector<http_server*> all{server.get(), qdrant_server.get(), grpc_server.get(), bolt_server.get()};
    std::erase(all, nullptr);
    return all;
  }
};

}  // namespace waggle
