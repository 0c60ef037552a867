#pragma once
// The node: everything in start order, stopped in reverse. Owned by main; main's thread only.
#include <memory>

#include "actors/audit/audit_log.hpp"
#include "actors/backup/backup_schedules.hpp"
#include "actors/client/database.hpp"
#include "actors/client/node_records.hpp"
#include "actors/cluster/audit_witness.hpp"
#include "actors/cluster/cluster_audit.hpp"
#include "actors/cluster/cluster_roll.hpp"
#include "actors/cluster/membership.hpp"
#include "actors/cluster/placer.hpp"
#include "actors/cluster/state_comparison.hpp"
#include "actors/cluster/state_copy.hpp"
#include "actors/cluster/tenant_mover.hpp"
#include "actors/cluster_backup/cluster_keeper.hpp"
#include "actors/identity/local_identity.hpp"
#include "actors/metering/collection_registrar.hpp"
#include "actors/metering/growth_adviser.hpp"
#include "actors/metering/hub_limits.hpp"
#include "actors/metering/operation_log.hpp"
#include "actors/metering/usage_recount.hpp"
#include "actors/metering/usage_reporter.hpp"
#include "actors/protocol/build_pool.hpp"
#include "actors/protocol/groups.hpp"
#include "actors/protocol/services.hpp"
#include "actors/replication/group_state.hpp"
#include "actors/runtime/runtime.hpp"
#include "actors/sharding/spread_collections.hpp"
#include "actors/tenancy/ended_points.hpp"
#include "actors/tenancy/history_upkeep.hpp"
#include "actors/tenancy/hub_events.hpp"
#include "actors/tenancy/inactive_users.hpp"
#include "actors/tenancy/overridden_limits.hpp"
#include "actors/tenancy/tenant_census.hpp"
#include "actors/tenancy/tenant_keeper.hpp"
#include "actors/tenancy/tenant_state.hpp"
#include "actors/transfer/tenant_copies.hpp"
#include "actors/transfer/tenant_migration.hpp"
#include "base/clock.hpp"
#include "config/settings.hpp"
#include "metrics/metrics.hpp"
#include "net/http/liveness_server.hpp"
#include "net/http/server.hpp"
#include "net/hub/hub_client.hpp"
#include "net/identity/authenticator.hpp"
#include "net/mcp/desk.hpp"
#include "net/peers/peer_door.hpp"
#include "net/peers/request_forwarder.hpp"
#include "net/rest/audit_trail.hpp"
#include "net/rest/mount.hpp"
#include "net/rest/node_state.hpp"
#include "net/rest/pipeline.hpp"
#include "net/rest/tenant_services.hpp"
#include "tools/waggled/keeping.hpp"

namespace waggle {

class node {
 public:
  node(settings config, keeping kept, std::vector<embedding_provider> providers);
  ~node();

  /// Opens the store, starts the actors, replays the log, listens. Blocking.
  result<void> start();
  std::uint16_t port() const { return server_->port(); }
  /// Another state lies beside the one it runs with: stop it, and start a new one. SIGUSR2 comes with it.
  bool wants_restart() const { return wants_restart_; }
  /// Applies what a reload may change, to connections and requests from now on. On failure nothing has changed.
  result<void> reload(const settings& fresh);
  /// Stops accepting, lets requests finish, stops the actors, closes the store.
  void stop();

 private:
  result<void> open_store();
  result<void> find_company();
  result<void> hear_peers(tenant_directory_actor directory);
  void start_audit_witness();
  void open_spread();
  std::vector<boost::asio::io_context*> contexts();
  void close_store();
  result<void> start_actors();
  result<void> wait_until_ready();
  result<void> open_identity();
  result<void> open_door();
  result<std::unique_ptr<authenticator>> hub_door();
  result<void> open_audit();
  result<void> open_tenants();
  result<void> tell_orchestrator();
  void open_backups();
  void open_cluster_backups(archive_reader::bounds bounds);
  result<void> listen();
  tenant_watch watch_tenants();
  void register_metrics();
  void register_write_metrics();
  void register_cluster_metrics();
  void register_door_metrics();
  void register_tenant_metrics();

  settings config_;
  const keeping kept_;
  const cluster_backup_settings cluster_backup_config_;
  system_clock clock_;
  metric_registry metrics_;
  kv_stats kv_stats_;  ///< as the scrape that runs found them; it walks the open databases
  mcp::desk mcp_;
  rest::node_state state_;
  std::unique_ptr<embeddings> embeddings_;
  std::unique_ptr<kv_store> kv_;
  index_figures index_;  ///< builds write to it
  account_board accounts_;
  std::unique_ptr<identity_book> book_;  ///< none without auth.enabled; the group writes to it
  standing_book standings_;  ///< the group writes to these, too
  restore_watch restoring_;
  inactive_users inactive_;
  event_book events_seen_;
  collection_news collection_news_;
  std::unique_ptr<group_set> groups_;
  std::unique_ptr<move_book> moves_;  ///< the group writes to it
  std::unique_ptr<runtime> runtime_;
  std::unique_ptr<build_pool> builds_;
  std::unique_ptr<node_services> services_;
  // None of these on a node that is alone:
  std::optional<peer_card> card_;
  member_book members_;
  audit_heads audit_heads_;
  placement_book placements_;
  comparison_book comparisons_;
  std::unique_ptr<peer_trust> trust_;
  std::unique_ptr<peer_lines> lines_;  ///< the groups send over them
  std::unique_ptr<state_copy> copies_;  ///< its snapshots hold the store open
  std::unique_ptr<peer_door> peer_door_;
  std::unique_ptr<http_server> peer_server_;
  std::unique_ptr<membership> membership_;
  std::unique_ptr<placer> placer_;
  std::unique_ptr<move_witness> move_witness_;
  std::unique_ptr<tenant_mover> mover_;
  std::unique_ptr<state_comparison> comparison_;
  std::unique_ptr<request_forwarder> forwarder_;
  std::unique_ptr<spread_collections> spread_;
  std::atomic<spread_collections*> hears_catalog_{nullptr};  ///< the same, for the groups, which run before there is one
  std::unique_ptr<database> database_;
  usage_meter meter_;
  std::unique_ptr<default_limits> limits_;
  std::unique_ptr<ledger> ledger_;
  std::unique_ptr<usage_writer> usage_writer_;
  std::unique_ptr<usage_recount> recount_;
  std::unique_ptr<ended_points> ended_;
  std::unique_ptr<history_upkeep> history_;
  std::unique_ptr<node_records> records_;
  std::unique_ptr<local_identity> identity_;  ///< none without auth.enabled
  std::unique_ptr<tenant_roll> roll_;
  std::unique_ptr<rest::tenant_metrics> tenant_metrics_;
  std::unique_ptr<hub_client> hub_;  ///< none in standalone mode
  std::unique_ptr<authenticator> door_;
  std::unique_ptr<hub_limits> hub_limits_;
  std::unique_ptr<usage_reporter> usage_reporter_;
  std::unique_ptr<collection_registrar> registrar_;  ///< none when HiveHub is not told of collections
  std::unique_ptr<growth_adviser> adviser_;       ///< none without hub.use_check_quota
  std::unique_ptr<operation_log> operation_log_;  ///< none without hub.logs.enabled
  std::unique_ptr<overridden_limits> overridden_;
  std::unique_ptr<tenant_keeper> keeper_;
  std::unique_ptr<tenant_migration> migration_;
  std::unique_ptr<backup_copies> backup_copies_;  ///< none on a node that is alone, or where all have one directory
  std::unique_ptr<backup_replicas> backup_replicas_;  ///< none on a node that is alone
  std::unique_ptr<remote_copies> backup_bucket_;  ///< none without backup.s3
  std::unique_ptr<backup_keeper> backups_;        ///< none without backup.enabled, as the next two
  std::unique_ptr<backup_schedules> schedules_;
  std::unique_ptr<cluster_keeper> cluster_keeper_;
  std::unique_ptr<tenant_copies> tenant_copies_;  ///< in cluster mode
  std::unique_ptr<hub_events> hub_events_;  ///< none without HiveHub
  std::unique_ptr<rest::tenant_services> tenants_;
  std::unique_ptr<rest::tenant_census> census_;
  std::unique_ptr<audit_log> audit_log_;  ///< none in standalone mode
  std::unique_ptr<rest::audit_trail> audit_;
  std::unique_ptr<cluster_audit> audit_records_;
  std::unique_ptr<audit_witness> audit_witness_;
  std::unique_ptr<rest::pipeline> pipeline_;
  std::unique_ptr<http_server> server_;
  std::unique_ptr<rest::mount> qdrant_;  ///< none without qdrant.listen, as the next one
  std::unique_ptr<http_server> qdrant_server_;
  std::unique_ptr<liveness_server> liveness_;  ///< none without server.liveness.listen
  std::atomic<bool> listening_{false};
  std::atomic<bool> wants_restart_{false};
  bool stopped_ = false;
  std::unique_ptr<recall_sampler> recall_;  ///< shards know it, and its work is the runtime's, which ends before
};

/// SIGTERM or SIGINT waits for whoever takes signals.
bool told_to_stop();

}  // namespace waggle
