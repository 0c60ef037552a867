#pragma once
// The node: everything in start order, stopped in reverse. Owned by main; main's thread only.
#include <memory>

#include "actors/protocol/account_board.hpp"
#include "actors/replication/group_state.hpp"
#include "actors/tenancy/memory_reclaimer.hpp"
#include "actors/tenancy/tenant_state.hpp"
#include "net/embedding/embeddings.hpp"
#include "net/mcp/desk.hpp"
#include "net/rest/node_state.hpp"
#include "tools/waggled/keeping.hpp"
#include "tools/waggled/node_supervisor.hpp"
#include "tools/waggled/subsystems.hpp"

namespace waggle {

class node {
 public:
  /// `grpc_listen`, `join_secret`: the values of qdrant.grpc_listen and cluster.join_secret.
  node(settings config, keeping kept, std::vector<embedding_provider> providers, std::string grpc_listen, const std::string& join_secret);
  ~node();

  /// Opens the store, starts the actors, replays the log, listens. Blocking.
  result<void> start();
  std::uint16_t port() const { return front_->server->port(); }
  /// Another state lies beside the one it runs with: stop it, and start a new one. SIGUSR2 comes with it.
  bool wants_restart() const { return wants_restart_; }
  /// Applies what a reload may change, to connections and requests from now on. On failure nothing has changed.
  result<void> reload(const settings& fresh);
  /// Stops accepting, lets requests finish, stops the actors, closes the store.
  void stop();

 private:
  result<void> read_format_version();
  result<void> check_older_peers();
  result<void> pin_format_version();
  result<void> load_upgrade_state();
  result<void> open_upgrade_service();
  result<void> open_store();
  result<void> find_company();
  result<void> rebuild_store();
  result<void> start_repairs();
  void stop_repairs();
  /// Names damage to the store. In a cluster, it asks for a restart that rebuilds the store.
  failure after_failed_start(failure why);
  result<void> hear_peers();
  void close_peers();
  void open_spread();
  std::vector<boost::asio::io_context*> contexts();
  void close_store();
  result<void> start_actors();
  void stop_actors();
  static std::uint64_t memory_limit_of(const settings& config);
  result<void> start_reclaimer();
  result<void> wait_until_ready();
  result<void> open_identity();
  hub_detector& open_detector();
  result<void> open_door();
  result<std::unique_ptr<authenticator>> hub_door();
  result<void> open_oauth();
  result<void> open_audit();
  result<void> open_tenants();
  result<void> tell_orchestrator();
  result<void> open_archive();
  result<void> open_backups();
  void open_cluster_backups(archive_reader::bounds bounds);
  rest::route_table routes();
  result<void> open_front();
  result<void> listen();
  void drain();
  tenant_watch watch_tenants();
  void register_metrics();
  void register_write_metrics();
  void register_cluster_metrics();
  void register_door_metrics();
  void register_tenant_metrics();

  settings config_;
  const std::shared_ptr<memory_budget> memory_ = std::make_shared<memory_budget>(memory_limit_of(config_));
  const keeping kept_;
  const std::string grpc_listen_;
  const std::string join_token_;  ///< of cluster.join_secret; "" without one
  system_clock clock_;
  metric_registry metrics_;
  kv_stats kv_stats_;  ///< as the scrape that runs found them; it walks the open databases
  mcp::desk mcp_;
  rest::node_state state_;
  std::unique_ptr<embeddings> embeddings_;
  std::unique_ptr<kv_store> kv_;
  index_figures index_;  ///< builds write to it
  account_board accounts_;
  control_records known_;
  std::unique_ptr<group_set> groups_;
  std::unique_ptr<rest::tenant_metrics> tenant_metrics_;
  std::unique_ptr<runtime> runtime_;
  std::unique_ptr<build_pool> builds_;
  std::unique_ptr<node_services> services_;
  tenant_directory_actor directory_;
  std::unique_ptr<memory_reclaimer> reclaimer_;
  std::optional<peer_card> card_;  ///< none on a single node
  std::optional<data_subsystem> data_{std::in_place};
  std::optional<cluster_subsystem> cluster_{std::in_place};
  std::optional<access_subsystem> access_{std::in_place};
  std::optional<tenancy_subsystem> tenancy_{std::in_place};
  std::optional<front_subsystem> front_{std::in_place};
  std::atomic<spread_collections*> hears_catalog_{nullptr};  ///< for the groups, which run before there is one
  std::atomic<bool> listening_{false};
  std::atomic<bool> wants_restart_{false};
  std::optional<bool> rebuild_succeeded_;  ///< none: this start has tried no rebuild of the store
  node_supervisor supervisor_;
  std::unique_ptr<recall_sampler> recall_;  ///< shards know it, and its work is the runtime's, which ends before
};

/// SIGTERM or SIGINT waits for whoever takes signals.
bool told_to_stop();

}  // namespace waggle
