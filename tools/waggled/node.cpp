#include "tools/waggled/node.hpp"

#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <future>
#include <thread>

#include "actors/data/segment_vectors.hpp"
#include "base/log.hpp"
#include "base/uuid.hpp"
#include "cluster/control/added_groups.hpp"
#include "cluster/control/bootstrap_protocol.hpp"
#include "cluster/control/identity_copies.hpp"
#include "cluster/control/node_secrets.hpp"
#include "net/admin/archive.hpp"
#include "net/admin/costs.hpp"
#include "net/admin/damage.hpp"
#include "net/admin/exports.hpp"
#include "net/admin/billing.hpp"
#include "net/admin/offload.hpp"
#include "net/admin/services.hpp"
#include "net/admin/upgrade.hpp"
#include "net/admin/usage.hpp"
#include "net/admin/usage_history.hpp"
#include "net/bolt/connection.hpp"
#include "net/console/routes.hpp"
#include "net/graph/routes.hpp"
#include "net/graphql_front/routes.hpp"
#include "net/grpc/connection.hpp"
#include "net/mcp/tool_functions.hpp"
#include "net/qdrant/handlers.hpp"
#include "net/qdrant/snapshots.hpp"
#include "net/rest/document_routes.hpp"
#include "net/rest/file_routes.hpp"
#include "net/rest/handlers.hpp"
#include "net/vectorizer/routes.hpp"
#include "storage/apply/layout.hpp"
#include "storage/apply/state_machine.hpp"
#include "storage/kv/directory.hpp"
#include "storage/segment/block_cache.hpp"
#include "storage/shard/recall_sampler.hpp"
#include "tools/waggled/descriptor_limit.hpp"
#include "tools/waggled/listener_options.hpp"
#include "tools/waggled/private_files.hpp"
#include "tools/waggled/start_checks.hpp"
#include "tools/waggled/version.hpp"

namespace waggle {
namespace {

std::string host_name() {
  char name[256] = {};
  return gethostname(name, sizeof name - 1) == 0 ? name : "node";
}

/// RocksDB has no code of its own for a lock that another process holds; this is how its text begins and ends.
bool held_by_another(const failure& opening) {
  return opening.log_text.find("While lock file: ") != std::string::npos &&
         opening.log_text.find("Resource temporarily unavailable") != std::string::npos;
}

failure in_use(const std::string& data_dir) {
  failure f(ec::not_ready, "data_dir '" + data_dir + "' is already in use by another process");
  f.log_text = f.message;
  return f;
}

}  // namespace

node::node(settings config, keeping kept, std::vector<embedding_provider> providers, std::string grpc_listen, const std::string& join_secret)
    : config_(std::move(config)), kept_(std::move(kept)), grpc_listen_(std::move(grpc_listen)),
      join_token_(join_secret.empty() ? "" : token_of_secret(join_secret)),
      embeddings_(std::make_unique<embeddings>(std::move(providers))) {
  const int listeners = 1 + !config_.qdrant.listen.empty() + !grpc_listen_.empty() + !config_.bolt.listen.empty();
  config_.server.max_connections = connections_per_listener(config_.server.max_connections, listeners);
  state_.version = waggle_version;
  state_.node_id = config_.cluster.node_id.empty() ? host_name() : config_.cluster.node_id;
  state_.started_steady_us = clock_.steady_us();
}

node::~node() { stop(); }

result<void> node::start() {
  using children = node_supervisor;
  const auto by = [this](auto method) { return std::bind_front(method, this); };
  auto resume_migration = [this] {
    if (config_.cluster.enabled) tenancy_->migration->start();
    return result<void>();
  };
  const auto own = std::filesystem::path(config_.data_dir) / "_node";
  auto copy_identity = [own] {
    copy_identity_files(own);
    return result<void>();
  };
  restrict_to_owner(config_.data_dir);
  const auto started = supervisor_.start({
      {"key_material", [this] { return check_key_material(config_); }},  // first: a node that fails after its join costs the cluster a voter
      {"format_version", by(&node::read_format_version)},
      {"identity_files", [own] { return restore_identity_files(own); }},
      {"older_peers", by(&node::check_older_peers)},
      {"store_rebuild", by(&node::rebuild_store)},
      {"node_identity", by(&node::find_company)},
      {"format_version_file", by(&node::pin_format_version)},
      {"store", by(&node::open_store), by(&node::close_store)},
      {"actors", by(&node::start_actors), by(&node::stop_actors)},
      {"memory_reclaimer", by(&node::start_reclaimer), [this] { reclaimer_.reset(); }},
      {"peer_listener", by(&node::hear_peers), by(&node::close_peers)},
      {"vector_repair", by(&node::start_repairs), by(&node::stop_repairs)},
      {"liveness_listener", by(&node::tell_orchestrator)},
      {"log_replay", by(&node::wait_until_ready)},
      {"open_start", [this] { return check_open_start(config_, kept_, *data_->records, *kv_); }},
      {"upgrade_service", by(&node::open_upgrade_service)},
      {"local_identity", by(&node::open_identity)},
      {"node_secrets", [this] { return encrypt_node_secrets(config_.data_dir); }},
      {"authenticator", by(&node::open_door)},
      {"oauth", by(&node::open_oauth)},
      {"audit", by(&node::open_audit)},
      {"tenancy", by(&node::open_tenants)},
      {"archive_services", by(&node::open_archive)},
      {"backup_services", by(&node::open_backups)},
      {"account_scopes", [this] { return check_accounts(access_->identity.get(), *data_->roll, *runtime_, config_); }},
      {"identity_copies", copy_identity},
      {"routes", by(&node::open_front)},
      children::service("upgrade", data_->upgrade),
      children::service("metering", data_->usage),
      children::service("damage_monitor", tenancy_->damage),
      children::service("point_expiry", tenancy_->expiry),
      children::service("disk_reclaim", tenancy_->reclaimer),
      children::service("scrub", tenancy_->scrubs),
      children::service("offload", tenancy_->offloads),
      children::service("history_retention", tenancy_->history),
      children::service("graph_migration", tenancy_->old_graphs),
      {"job_runners", resume_migration, [this] { data_->jobs->stop(); }},
      children::service("embedding_jobs", tenancy_->embedding),
      children::service("tenant_lifecycle", tenancy_->keeper),
      children::service("tenant_census", tenancy_->census),
      children::service("tenant_transfer", tenancy_->copies),
      children::service("backups", tenancy_->backups),
      children::service("cluster_backups", tenancy_->cluster_backups),
      children::service("archive", tenancy_->archive),
      children::service("warm_replicas", cluster_->warm),
      children::service("cluster_controller", cluster_->controller),
      children::service("state_comparison", cluster_->comparison),
      children::service("oauth_keys", access_->oauth_keys),
      children::service("audit_witness", access_->witness),
      {"client_listeners", by(&node::listen), by(&node::drain)},
  });
  return started ? result<void>() : after_failed_start(started.error());
}

bool told_to_stop() {
  // Remembered: a thread that passes the signal on holds it for a moment, and nothing is pending then.
  static std::atomic<bool> told = false;
  sigset_t waiting;
  if (sigpending(&waiting) == 0 && (sigismember(&waiting, SIGTERM) == 1 || sigismember(&waiting, SIGINT) == 1)) told = true;
  return told;
}

/// Before the log is replayed: that may take long, and the process is alive meanwhile.
result<void> node::tell_orchestrator() {
  const auto& where = config_.server.liveness_listen;
  if (where.empty()) return {};
  auto ready = [this] { return listening_ && state_.takes_requests(); };
  auto served = liveness_server::start(runtime_->context(0), where, std::move(ready));
  if (!served) return served.error();
  front_->liveness = std::move(*served);
  return {};
}

/// Whom the node knows by itself.
result<void> node::open_identity() {
  if (!known_.identities) return {};
  auto identity = local_identity::open(*known_.identities, *data_->records, *runtime_, config_, clock_, metrics_);
  if (!identity) return identity.error();
  access_->identity = std::move(*identity);
  return {};
}

result<void> node::open_store() {
  const std::filesystem::path data_dir(config_.data_dir);
  std::error_code failed;
  std::filesystem::create_directories(data_dir / "_node", failed);
  if (failed) {
    failure f(ec::io_error, "data_dir '" + config_.data_dir + "' can't be made: " + failed.message());
    f.log_text = f.message;
    return f;
  }
  kv_store::options options;
  options.directory = data_dir / "_node" / "kv";
  options.other_vectors = make_segment_vectors(data_dir);
  options.fsync = config_.durability.fsync;
  options.marks_syncs = true;
  options.block_cache_bytes = std::min<std::size_t>(options.block_cache_bytes, memory_->limit() / 16);
  options.write_buffer_bytes = std::min<std::size_t>(options.write_buffer_bytes, memory_->limit() / 8);
  const bool apart = config_.tenancy.isolation == "storage";
  groups_ = std::make_unique<group_set>(card_ ? card_->groups : 1, !card_);
  if (config_.cluster.enabled && config_.tenancy.isolation == "none")
    log_event(log_level::warn, "tenancy", "hub.tenant_isolation: none has no effect: tenants are kept apart as with collection");
  if (apart) options.tenants_root = data_dir;
  options.open_tenants_max = config_.tenancy.open_stores_max;
  auto kv = kv_store::open(options);
  if (!kv) return held_by_another(kv.error()) ? in_use(config_.data_dir) : kv.error();
  for (const auto& holds_store : {data_dir / "_node", data_dir})
    if (auto synced = options.fsync ? sync_directory(holds_store) : result<void>(); !synced) return synced;
  const auto added = card_ ? read_added_groups(**kv) : result<added_groups>(added_groups());
  if (!added) return added.error();
  groups_->add(*added);
  if (apart && groups_->size() > 1) {
    failure f(ec::conflict, "hub.tenant_isolation: storage needs a cluster that was founded with cluster.groups: 1; this one has " +
                                std::to_string(groups_->size()));
    f.log_text = f.message;
    return f;
  }
  if (auto fits = adopt_layout(**kv, group_id{}, apart ? tenant_layout::apart : tenant_layout::together); !fits) return fits;
  kv_ = std::move(*kv);
  return kv_->drop_unused_keys();
}

/// A start after this has nothing to apply again.
void node::close_store() {
  if (kv_ && !groups_->any(&group_status::failed))
    for (const auto& group : *groups_)
      if (auto kept = state_machine::make_durable(*kv_, group.id, log_index(group.status->applied)); !kept)
        log_event(log_level::warn, "node", "tenants' databases could not be synced", {{"why", kept.error().log_text}});
  kv_.reset();
}

result<void> node::start_actors() {
  runtime_options options;
  options.workers = config_.server.threads;
  auto& failures = metrics_.family(metric_kind::counter, "waggle_task_failures_total",
                                   "Background tasks that threw an exception, and supervised actors that failed", {"service"});
  options.on_task_failure = [&failures](const std::string& service) { failures.counter({service}).add(); };
  runtime_ = std::make_unique<runtime>(options);
  builds_ = std::make_unique<build_pool>(*runtime_, memory_);
  services_.reset(new node_services{{*kv_, clock_, config_.data_dir, accounts_, config_.durability.group_commit_us,
                                     config_.backpressure.queue_hard_limit, config_.backpressure.retry_after_seconds},
                                    *runtime_, *builds_, index_});
  recall_ = std::make_unique<recall_sampler>(recall_sampler::parts{
      config_.collections.recall_target,
      [rt = runtime_.get()](std::function<void()> what) { return rt->submit(work_class::maintenance, {}, std::move(what)).has_value(); },
      [&cell = metrics_.histogram("waggle_recall_sample", "Recall of sampled searches",
                                  {.5, .8, .9, .95, .98, .99, .999, 1})](double recall) { cell.observe(recall); },
      runtime_->stop_flag()});
  services_->recall = recall_.get();
  services_->memory = memory_;
  services_->blocks = std::make_shared<block_cache>(memory_);
  services_->always_bounds_entries = config_.durability.always_stages_writes;
  services_->request_ids = {static_cast<std::uint32_t>(config_.durability.request_ids_seconds), config_.durability.request_ids_bytes};
  auto policy = local_policy_of(config_);
  if (config_.hub.enabled) policy.hub = [detector = &open_detector()] { return detector->protocol(); };
  if (config_.auth.enabled) known_.identities = std::make_unique<identity_book>(policy);
  services_->idle_hibernate_seconds = config_.tenancy.idle_hibernate_seconds;
  if (card_) {
    cluster_->trust = std::make_unique<peer_trust>(*card_, known_.members, metrics_);
    auto tls = cluster_->trust->context();
    if (!tls) return tls.error();
    cluster_->rpc = std::make_unique<peer_lines>(*runtime_, known_.members, card_->member, mode_of(config_), std::move(*tls), metrics_);
    services_->peers = cluster_->rpc.get();
    services_->place = {card_->member, card_->member != 1, config_.cluster.election_timeout_ms, config_.cluster.heartbeat_ms};
    services_->place.first_voters = [this](group_id id) { return groups_->first_voters(id); };
  }
  known_.moves = std::make_unique<move_book>(*groups_);
  data_->entries = std::make_unique<ledger>(*services_, *groups_, clock_);
  data_->records = std::make_unique<node_records>(*data_->entries, *kv_);
  if (auto loaded = load_upgrade_state(); !loaded) return loaded;
  if (auto loaded = known_.archive.load(*kv_); !loaded) return loaded;
  if (const auto records = data_->records->read(cluster_backups_space)) known_.restoring.take(*records);
  if (card_)
    data_->roll = std::make_unique<cluster_roll>(*runtime_, *kv_, clock_, *groups_, *cluster_->rpc);
  else
    data_->roll = std::make_unique<tenant_roll>(*runtime_, *kv_, clock_);
  metering::parts metered{*services_, *data_->entries, *data_->records, *data_->roll, known_.standings, known_.plans, config_, metrics_};
  if (card_) metered.move_epoch = [this](const tenant_id& tenant) { return known_.moves->epoch_of(tenant); };
  metered.peers = cluster_->rpc.get();
  data_->usage = std::make_unique<metering>(metered);
  services_->take_records = [this](const std::vector<record_change>& changes) {
    if (const auto added = added_groups_in(changes))  // first: the other records may name them
      groups_->add(*added);
    else
      log_event(log_level::error, "cluster", "a replication group cannot start", {{"why", added.error().log_text}});
    known_.take(changes);
  };
  services_->take_catalog = [this](const auto& changes) {
    if (auto* spread = hears_catalog_.load()) spread->take(changes);
  };
  groups_->start([this](group_id id, const auto& status) {
    auto group = spawn_replication_group(*services_, id, status);
    runtime_->adopt(group);
    return group;
  });
  directory_ = spawn_tenant_directory(*services_, *groups_, watch_tenants());
  runtime_->adopt(directory_);
  data_->grants = std::make_unique<tenant_grants>(*runtime_, directory_);
  data_->jobs = std::make_unique<job_supervisor>(*runtime_);
  data_->db = std::make_unique<database>(*services_, directory_handle{directory_}, *data_->roll, *embeddings_, config_.backpressure.queue_high_water);
  tenancy_->damage = std::make_unique<damage_monitor>(*services_, *groups_);
  tenancy_->reclaimer = std::make_unique<disk_reclaimer>(*services_, *data_->entries, *data_->grants, directory_, config_.durability.store_vectors_once);
  tenancy_->scrubs = std::make_unique<scrubber>(scrubber::parts{*services_, *groups_, *data_->grants, directory_, metrics_, cluster_->rpc.get(),
                                                                config_.durability.scrub_interval_seconds, config_.durability.scrub_bytes_per_second});
  tenancy_->expiry = std::make_unique<ended_points>(*services_, *data_->entries, *data_->grants, [this] { return known_.restoring.on(); });
  tenancy_->keeper = std::make_unique<tenant_keeper>(tenant_keeper::parts{*services_, directory_, *groups_, *data_->entries, *data_->records, known_.standings, *data_->roll,
                                                                 data_->usage->writer, state_.node_id, *data_->jobs, *data_->grants, config_.tenancy.export_dir});
  tenant_metrics_ = std::make_unique<rest::tenant_metrics>(
      config_.metrics, [rt = runtime_.get()](const tenant_id& tenant) { return rt->spent(tenant); });
  tenancy_->costs = std::make_unique<tenant_costs>(*services_, *groups_, *tenant_metrics_);
  index_.resized = [counts = tenant_metrics_.get()](const tenant_id& tenant, std::int64_t by) { counts->memory_changed(tenant, by); };
  return {};
}

/// Nothing is served yet and this thread has nothing else to do, so a short sleep is enough: it costs a start 2 ms at
/// most, and the groups need not know who waits for it.
result<void> node::wait_until_ready() {
  constexpr int step_ms = 2, limit_ms = 120'000;
  for (int waited = 0; waited < limit_ms; waited += cluster_->snapshots && cluster_->snapshots->fetching() ? 0 : step_ms) {
    // What this node does not have, or not yet, others answer for.
    const auto is_up = [](const auto& group) { return group.status->ready || (group.status->elsewhere && group.id != group_id{}); };
    if (std::all_of(groups_->begin(), groups_->end(), is_up)) {
      state_.ready = true;
      register_metrics();
      return {};
    }
    if (groups_->any(&group_status::failed) || wants_restart_) break;
    if (told_to_stop()) return failure(ec::not_ready, "the node was told to stop during startup");
    std::this_thread::sleep_for(std::chrono::milliseconds(step_ms));
  }
  failure f(ec::not_ready, "The log could not be replayed");
  f.log_text = "the replication groups did not become ready";
  return f;
}

std::vector<boost::asio::io_context*> node::contexts() {
  std::vector<boost::asio::io_context*> all;
  for (std::size_t i = 0; i < runtime_->workers(); ++i) all.push_back(&runtime_->context(i));
  return all;
}

rest::route_table node::routes() {
  auto& usage = *data_->usage;
  auto& roll = *data_->roll;
  auto& door = *access_->door;
  rest::route_table table;
  table.add(rest::data_routes);
  table.add(rest::document_routes, {*tenancy_->embedding});
  table.add(rest::file_routes, {*tenancy_->embedding, *embeddings_, config_.server.body_bytes_max});
  table.add(rest::server_routes, {config_, state_, metrics_, front_->tenants->slow});
  table.add(rest::identity_routes, {config_, access_->identity.get(), door, known_.standings, mcp::tool_functions});
  table.add(rest::audit_routes, {access_->audit.get(), access_->audit_records.get()});
  table.add(rest::usage_routes, {usage.limits, usage.writer});
  table.add(rest::usage_history_routes, {usage.archive, roll});
  table.add(rest::tenant_admin_routes, {config_, state_, door, *tenancy_->keeper, roll, *data_->grants, usage.limits, usage.writer, usage.ledgers,
                                        tenancy_->events.get(), tenancy_->backups.get(), known_.standings, known_.identities.get(), access_->hub.get()});
  table.add(rest::transfer_routes, {state_, door, known_.standings, roll, *tenancy_->migration, tenancy_->copies.get()});
  table.add(rest::export_routes, {state_, *tenancy_->exports});
  table.add(rest::backup_routes, {config_, tenancy_->backups.get()});
  table.add(rest::cluster_backup_routes, {tenancy_->cluster_backups.get()});
  if (const auto& control = cluster_->controller)
    table.add(rest::cluster_routes, {config_, state_, roll, &control->members, &control->places, &control->mover, cluster_->comparison.get(),
                                     static_cast<cluster_roll*>(&roll), &known_.audit_ends, &control->balancer});
  else
    table.add(rest::cluster_routes, {config_, state_, roll});
  table.add(rest::archive_routes, {*tenancy_->archive});
  table.add(rest::scrub_routes, {state_, *tenancy_->scrubs});
  table.add(rest::offload_routes, {roll, *tenancy_->offloads});
  table.add(rest::billing_routes, {door, roll, usage.at_hub, access_->hub.get()});
  table.add(rest::store_routes, {*tenancy_->reclaimer});
  table.add(rest::upgrade_routes, {*data_->upgrade});
  table.add(rest::damage_routes, {state_, *tenancy_->damage, cluster_->rpc.get()});
  table.add(rest::cost_routes, {state_, roll, *tenancy_->costs, cluster_->rpc.get()});
  table.add(rest::replication_routes, {state_, door, metrics_});
  qdrant::add_routes(table, state_, {front_->collection_rates});
  table.add(qdrant::snapshot_file_routes, {tenancy_->backups ? &tenancy_->backups->snapshots : nullptr});
  vectorizer::add_routes(table, {config_, state_, metrics_, front_->tenants->slow});
  mcp::add_routes(table, {mcp_, state_.version, usage.ledgers}, config_.mcp.oauth);
  const rest::usage_route_services metering{usage.limits, usage.writer};
  rest::add_graphql_routes(table, {state_, std::bind_front(rest::current_quotas, metering)});
  graph_front::add_routes(table, state_.version);
  if (config_.server.console) console::add_routes(table);
  return table;
}

result<void> node::open_front() {
  auto& usage = *data_->usage;
  front_->tenants.reset(new rest::tenant_services{usage.limits, accounts_, usage.meter, usage.ledgers, *tenant_metrics_, known_.standings,
                                                  usage.adviser.get(), usage.operations.get()});
  state_.applies_writes = [this] { return groups_->count_stalled() == 0; };
  state_.store_fault = [this] {
    if (groups_->any(&group_status::failed)) return std::string("writes fail");
    if (!state_.applies_writes()) return std::string("a replication group applies no writes");
    if (card_ && groups_->control().status->leader == 0) return std::string("no node leads");
    if (groups_->any(&group_status::disk_full)) return std::string("the disk is full");
    return std::string(kv_->damage().empty() ? "" : "data on disk is damaged; run `wagglectl doctor`");
  };
  front_->pipeline = std::make_unique<rest::pipeline>(routes(), mcp::tool_functions(), *data_->db, *access_->door, config_, metrics_, state_, *front_->tenants,
                                                      access_->audit.get(), access_->identity != nullptr, cluster_->forwarder.get(), *memory_);
  const auto options = http_options_of(config_);
  if (!options.site.check_host && !options.site.allowed_hosts.empty())
    log_event(log_level::warn, "http", "server.allowed_hosts has no effect with authentication: any Host is served");
  front_->server = std::make_unique<http_server>(options, contexts(), *front_->pipeline);
  return {};
}

result<void> node::listen() {
  if (auto listening = front_->server->start(); !listening) return listening;
  if (!config_.qdrant.listen.empty()) {
    front_->qdrant = std::make_unique<rest::mount>(*front_->pipeline, "qdrant");
    front_->qdrant_server = std::make_unique<http_server>(http_options_at(config_.qdrant.listen, config_, "qdrant"), contexts(), *front_->qdrant);
    if (auto listening = front_->qdrant_server->start(); !listening) return listening;
    log_event(log_level::info, "http", "Qdrant's routes have a listener", {{"port", front_->qdrant_server->port()}});
  }
  if (!grpc_listen_.empty()) {
    auto options = http_options_at(grpc_listen_, config_, "grpc");
    options.protocol = grpc::protocol_for(*front_->pipeline, {front_->collection_rates});
    front_->grpc_server = std::make_unique<http_server>(std::move(options), contexts(), *front_->pipeline);
    if (auto listening = front_->grpc_server->start(); !listening) return listening;
    log_event(log_level::info, "grpc", "Qdrant's gRPC services have a listener", {{"port", front_->grpc_server->port()}});
  }
  if (const auto& [address, advertise, agent] = config_.bolt; !address.empty()) {
    auto options = http_options_at(address, config_, "bolt");
    options.protocol = bolt::protocol_for(agent.empty() ? std::string("Waggle/") + waggle_version : agent, advertise, config_.graph.transaction_idle_seconds);
    front_->bolt_server = std::make_unique<http_server>(std::move(options), contexts(), *front_->pipeline);
    if (auto listening = front_->bolt_server->start(); !listening) return listening;
    log_event(log_level::info, "bolt", "Bolt has a listener", {{"port", front_->bolt_server->port()}});
  }
  if (card_) {
    cluster_->sharding->start();
    cluster_->listener->serve_grpc_by(grpc::forwarded_calls(*front_->pipeline, {front_->collection_rates}));
    cluster_->listener->open(*front_->pipeline, cluster_->controller->members, static_cast<cluster_roll&>(*data_->roll), access_->audit_records.get(),
                             *cluster_->comparison, [this](std::vector<tenant_id> tenants) { return tenancy_->keeper->awake(std::move(tenants)); });
  }
  listening_ = true;
  return {};
}

result<void> node::reload(const settings& fresh) {
  data_->usage->limits.configure(fresh);
  for (auto* server : front_->listeners())
    if (auto changed = server->reload(http_options_of(fresh)); !changed) return changed;
  return {};
}

void node::stop() {
  state_.draining = true;
  supervisor_.stop();
}

void node::drain() {
  const std::chrono::seconds limit(config_.server.drain_seconds);
  const auto until_us = clock_.steady_us() + wait_time(limit).count();
  std::vector<std::future<void>> drained;
  for (auto* server : front_->listeners()) {
    const auto done = std::make_shared<std::promise<void>>();  // may outlive the wait
    drained.push_back(done->get_future());
    server->drain(limit, [done] { done->set_value(); });
  }
  for (const auto& one : drained) one.wait_for(limit + std::chrono::seconds(5));
  for (auto* server : front_->listeners()) server->stop();
  if (cluster_->controller && !wants_restart_) cluster_->controller->finish_jobs(wait_time(std::max<std::int64_t>(0, until_us - clock_.steady_us())));
}

void node::stop_actors() {
  if (data_->usage) data_->usage->ledgers.stop();
  groups_->stop_adding();
  builds_->stop();
  front_->liveness.reset();
  if (const auto report = runtime_->stop(); report.actors_left > 0)
    log_event(log_level::warn, "node", "actors were still alive at the end", {{"count", report.actors_left}});
  // Waiting coroutines refer to the services, whose sockets and actor handles refer to the runtime.
  runtime_->drop_coroutines();
  front_.reset();
  tenancy_.reset();
  access_.reset();
  cluster_.reset();
  data_.reset();
  embeddings_.reset();
  directory_ = nullptr;
  groups_->let_go();
  runtime_.reset();
}

}  // namespace waggle
