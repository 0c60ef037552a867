#include "tools/waggled/node.hpp"

#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <future>
#include <thread>

#include "base/log.hpp"
#include "base/uuid.hpp"
#include "net/identity/hub_authenticator.hpp"
#include "net/identity/local_authenticator.hpp"
#include "storage/apply/layout.hpp"
#include "storage/apply/state_machine.hpp"
#include "storage/shard/recall_sampler.hpp"
#include "tools/waggled/version.hpp"

namespace waggle {
namespace {

std::string host_name() {
  char name[256] = {};
  return gethostname(name, sizeof name - 1) == 0 ? name : "node";
}

http_options http_options_of(const settings& config) {
  http_options options;
  const auto& server = config.server;
  options.host = server.host;
  options.port = server.port;
  options.tls = {server.tls_enabled, server.tls_cert_path, server.tls_key_path, server.tls_client_ca_path};
  // Open loopback: a web page must not get through by a name that points here.
  options.site.check_host = !config.cluster.enabled && !config.auth.enabled;
  options.site.allowed_hosts = server.allowed_hosts;
  options.site.allowed_origins = server.cors_allowed_origins;
  options.site.mcp_origins = config.mcp.allowed_origins;
  options.site.forwarding = config.security.forwarding;
  options.site.ip = config.security.ip;
  options.body_bytes_max = server.body_bytes_max;
  options.unproven_body_bytes_max = std::max(options.unproven_body_bytes_max, server.body_bytes_max);
  options.connections_max = server.max_connections;
  options.streams_max = config.limits.streams_max;
  options.request_timeout_ms = server.request_timeout_ms;
  options.keepalive_ms = server.keepalive_seconds * 1000;
  return options;
}

/// The same door at another address.
http_options qdrant_options_of(const settings& config) {
  auto options = http_options_of(config);
  const auto& listen = config.qdrant.listen;
  const auto colon = listen.rfind(':');
  options.host = listen.substr(0, colon);
  if (options.host.starts_with('[')) options.host = options.host.substr(1, options.host.size() - 2);
  options.port = static_cast<std::uint16_t>(std::strtoul(listen.c_str() + colon + 1, nullptr, 10));
  return options;
}

tenant_limits default_limits_of(const settings& config) {
  const auto& q = config.quotas;
  return {{q.collections, q.points, q.bytes, q.requests_per_month}, config.rate_limiting};
}

/// Names this data in usage reports, for as long as it lives.
result<std::string> cluster_id_of(const std::string& data_dir) {
  const auto path = std::filesystem::path(data_dir) / "_node" / "cluster_id";
  std::string id;
  std::ifstream(path) >> id;
  std::array<std::uint8_t, 16> bytes;
  if (parse_uuid(id, bytes)) return id;
  id = new_uuid_v4();
  std::ofstream out(path);
  out << id << '\n';
  out.close();
  if (out) return id;
  failure f(ec::io_error, path.string() + " can't be written");
  f.log_text = f.message;
  return f;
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

node::node(settings config, keeping kept, std::vector<embedding_provider> providers)
    : config_(std::move(config)), kept_(std::move(kept)), embeddings_(std::make_unique<embeddings>(std::move(providers))) {
  state_.version = waggle_version;
  state_.node_id = config_.cluster.node_id.empty() ? host_name() : config_.cluster.node_id;
  state_.started_steady_us = clock_.steady_us();
  state_.mcp = &mcp_;
}

node::~node() { stop(); }

result<void> node::start() {
  if (auto found = find_company(); !found) return found;
  if (auto opened = open_store(); !opened) return opened;
  if (auto started = start_actors(); !started) return started;
  if (auto told = tell_orchestrator(); !told) return told;
  if (auto ready = wait_until_ready(); !ready) return ready;
  register_metrics();
  if (auto opened = open_identity(); !opened) return opened;
  if (auto opened = open_door(); !opened) return opened;
  if (auto opened = open_audit(); !opened) return opened;
  if (auto opened = open_tenants(); !opened) return opened;
  if (auto served = listen(); !served) return served;
  listening_ = true;
  return {};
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
  liveness_ = std::move(*served);
  return {};
}

/// Whom the node knows by itself.
result<void> node::open_identity() {
  if (!book_) return {};
  auto identity = local_identity::open(*book_, *records_, *runtime_, config_, clock_, metrics_);
  if (!identity) return identity.error();
  identity_ = std::move(*identity);
  return {};
}

/// Who is let in.
result<void> node::open_door() {
  std::unique_ptr<local_authenticator> local;
  if (identity_) local = std::make_unique<local_authenticator>(*identity_, config_, clock_);
  if (!config_.hub.enabled) {
    if (local)
      door_ = std::move(local);
    else
      door_ = std::make_unique<open_loopback>();
    log_event(log_level::info, "hub", "Hub integration disabled");
    return {};
  }
  auto hub = hub_door();
  if (!hub) return hub.error();
  if (local)
    door_ = std::make_unique<local_beside_hub>(std::move(local), std::move(*hub));
  else
    door_ = std::move(*hub);
  return {};
}

result<std::unique_ptr<authenticator>> node::hub_door() {
  if (auto opened = inactive_.open(*runtime_, *records_); !opened) return opened.error();
  auto hub = hub_client::make(config_.hub, clock_, inactive_, metrics_);
  if (!hub) return hub.error();
  hub_ = std::move(*hub);
  auto door = hub_authenticator::make(*hub_, config_, clock_, metrics_);
  if (!door) return door.error();
  state_.hub_connection = [this] { return std::string(hub_->reachable() ? "connected" : "disconnected"); };
  log_event(log_level::info, "hub", "HiveHub integration initialized", {{"url", config_.hub.api_url}});
  log_event(log_level::warn, "hub",
            "compatibility with the live HiveHub is unproven: all of it is tested against mock-hub");
  hub_limits_ = std::make_unique<hub_limits>(*hub_, *limits_, accounts_, *roll_, clock_, config_.hub);
  auto cluster_id = cluster_id_of(config_.data_dir);
  if (!cluster_id) return cluster_id.error();
  if (hub_->is_asked_before_growth()) adviser_ = std::make_unique<growth_adviser>(*hub_);
  if (hub_->takes_logs())
    operation_log_ = std::make_unique<operation_log>(runtime_->context(0), *hub_,
                                                     service_id_of(*cluster_id, state_.node_id), metrics_);
  if (hub_->takes_collections()) {
    collection_news_.want();
    registrar_ = std::make_unique<collection_registrar>(*runtime_, *hub_, *ledger_, collection_news_, metrics_);
  }
  ledger_identity identity{*cluster_id, state_.node_id, config_.hub.service_name};
  const usage_reporter::parts with{*runtime_, *hub_, *ledger_, *records_, *usage_writer_, *roll_, clock_, metrics_};
  auto erased = [this](const tenant_id& tenant) {
    if (restoring_.on()) return erasure::going_on;  // HiveHub was told all that comes back
    const auto state = standings_.state_of(tenant);
    return state == tenant_state::deleting ? erasure::going_on : state == tenant_state::deleted ? erasure::done : erasure::none;
  };
  usage_reporter_ = std::make_unique<usage_reporter>(with, std::move(identity), config_.hub, std::move(erased));
  return std::unique_ptr<authenticator>(std::move(*door));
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
  options.fsync = config_.durability.fsync;
  const bool apart = config_.tenancy.isolation == "storage";
  groups_ = std::make_unique<group_set>(card_ ? card_->groups : 1, !card_);
  if (apart && groups_->size() > 1) {
    failure f(ec::conflict, "hub.tenant_isolation: storage needs a cluster that was founded with cluster.groups: 1; this one has " +
                                std::to_string(groups_->size()));
    f.log_text = f.message;
    return f;
  }
  if (config_.cluster.enabled && config_.tenancy.isolation == "none")
    log_event(log_level::warn, "tenancy", "hub.tenant_isolation: none has no effect: tenants are kept apart as with collection");
  if (apart) options.tenants_root = data_dir;
  options.open_tenants_max = config_.tenancy.open_stores_max;
  auto kv = kv_store::open(options);
  if (!kv) return held_by_another(kv.error()) ? in_use(config_.data_dir) : kv.error();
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
  runtime_ = std::make_unique<runtime>(options);
  // One build at a time on small machines: it is one core's work, and searches come first.
  builds_ = std::make_unique<build_pool>(std::max<std::size_t>(1, config_.server.threads / 2));
  services_.reset(new node_services{{*kv_, clock_, config_.data_dir, accounts_, config_.durability.group_commit_us,
                                     config_.backpressure.queue_hard_limit, config_.backpressure.retry_after_seconds},
                                    *runtime_, *builds_, index_});
  recall_ = std::make_unique<recall_sampler>(recall_sampler::parts{
      config_.collections.recall_target,
      [rt = runtime_.get()](std::function<void()> what) { return rt->submit_to(pool_kind::long_work, std::move(what)).has_value(); },
      [&cell = metrics_.histogram("waggle_recall_sample", "Share of the nearest points that a sampled search had found",
                                  {.5, .8, .9, .95, .98, .99, .999, 1})](double recall) { cell.observe(recall); },
      runtime_->stop_flag()});
  services_->recall = recall_.get();
  if (config_.auth.enabled) book_ = std::make_unique<identity_book>(local_policy_of(config_));
  services_->idle_hibernate_seconds = config_.tenancy.idle_hibernate_seconds;
  if (card_) {
    trust_ = std::make_unique<peer_trust>(*card_, members_, metrics_);
    auto tls = trust_->context();
    if (!tls) return tls.error();
    lines_ = std::make_unique<peer_lines>(*runtime_, members_, card_->member, mode_of(config_), std::move(*tls), metrics_);
    services_->peers = lines_.get();
    services_->place = {card_->member, card_->member != 1, config_.cluster.election_timeout_ms, config_.cluster.heartbeat_ms};
  }
  moves_ = std::make_unique<move_book>(*groups_);
  services_->take_records = [this](const auto& changes) {
    moves_->take(changes);  // first: what is dropped by the placements depends on it
    members_.take(changes);
    placements_.take(changes);
    comparisons_.take(changes);
    audit_heads_.take(changes);
    if (book_) book_->take(changes);
    standings_.take(changes);
    restoring_.take(changes);
    inactive_.take(changes);
    events_seen_.take(changes);
  };
  services_->take_catalog = [this](const auto& changes) {
    collection_news_.take(changes);
    if (auto* spread = hears_catalog_.load()) spread->take(changes);
  };
  groups_->start([this](group_id id, const auto& status) {
    auto group = spawn_replication_group(*services_, id, status);
    runtime_->adopt(group);
    return group;
  });
  ledger_ = std::make_unique<ledger>(*runtime_, *groups_, clock_);
  records_ = std::make_unique<node_records>(*ledger_, *kv_);
  const auto directory = spawn_tenant_directory(*services_, *groups_, watch_tenants());
  runtime_->adopt(directory);
  if (card_)
    roll_ = std::make_unique<cluster_roll>(*runtime_, *kv_, clock_, *groups_, *lines_);
  else
    roll_ = std::make_unique<tenant_roll>(*runtime_, *kv_, clock_);
  database_ = std::make_unique<database>(*runtime_, directory, accounts_, *roll_, *embeddings_,
                                         config_.backpressure.queue_high_water);
  usage_writer_ = std::make_unique<usage_writer>(*runtime_, *ledger_, meter_, accounts_,
                                                 config_.tenancy.idle_hibernate_seconds);
  recount_ = std::make_unique<usage_recount>(*runtime_, *kv_, clock_, metrics_);
  ended_ = std::make_unique<ended_points>(*services_, *ledger_, [this] { return restoring_.on(); });
  limits_ = std::make_unique<default_limits>(default_limits_of(config_));
  keeper_ = std::make_unique<tenant_keeper>(tenant_keeper::parts{*services_, directory, *groups_, *ledger_, *records_, standings_, *roll_,
                                                                 *usage_writer_, state_.node_id});
  tenant_metrics_ = std::make_unique<rest::tenant_metrics>(
      config_.metrics, [rt = runtime_.get()](const tenant_id& tenant) { return rt->spent(tenant); });
  index_.resized = [counts = tenant_metrics_.get()](const tenant_id& tenant, std::int64_t by) { counts->memory_changed(tenant, by); };
  return card_ ? hear_peers(directory) : result<void>();
}

/// Nothing is served yet and this thread has nothing else to do, so a short sleep is enough: it costs a start 2 ms at
/// most, and the groups need not know who waits for it.
result<void> node::wait_until_ready() {
  constexpr int step_ms = 2, limit_ms = 120'000;
  for (int waited = 0; waited < limit_ms; waited += copies_ && copies_->fetching() ? 0 : step_ms) {
    // What this node does not have, or not yet, others answer for.
    const auto is_up = [](const auto& group) { return group.status->ready || (group.status->elsewhere && group.id != group_id{}); };
    if (std::all_of(groups_->begin(), groups_->end(), is_up)) {
      state_.ready = true;
      return {};
    }
    if (groups_->any(&group_status::failed) || wants_restart_) break;
    if (told_to_stop()) return failure(ec::not_ready, "it was told to stop while it started");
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

result<void> node::listen() {
  tenants_.reset(new rest::tenant_services{*overridden_, accounts_, meter_, *usage_writer_, *roll_, *tenant_metrics_,
                                           *keeper_, hub_events_.get(), *migration_,
                                           adviser_.get(), operation_log_.get()});
  open_backups();
  census_ = std::make_unique<rest::tenant_census>(*runtime_, *tenants_, *door_, clock_);
  state_.store_fault = [this] {
    if (groups_->any(&group_status::failed)) return std::string("writes fail");
    if (card_ && groups_->control().status->leader == 0) return std::string("no node leads");
    return groups_->any(&group_status::disk_full) ? std::string("the disk is full") : std::string();
  };
  if (audit_) audit_records_ = std::make_unique<cluster_audit>(*runtime_, *groups_, lines_.get(), config_.audit.dir);
  state_.audit_records = audit_records_.get();
  pipeline_ = std::make_unique<rest::pipeline>(*database_, *door_, config_, metrics_, state_, *tenants_, audit_.get(),
                                               identity_.get());
  const auto options = http_options_of(config_);
  if (!options.site.check_host && !options.site.allowed_hosts.empty())
    log_event(log_level::warn, "http", "server.allowed_hosts has no effect here: it takes a key to get in, and any Host is served");
  server_ = std::make_unique<http_server>(options, contexts(), *pipeline_);
  if (auto listening = server_->start(); !listening) return listening;
  if (!config_.qdrant.listen.empty()) {
    qdrant_ = std::make_unique<rest::mount>(*pipeline_, "qdrant");
    qdrant_server_ = std::make_unique<http_server>(qdrant_options_of(config_), contexts(), *qdrant_);
    if (auto listening = qdrant_server_->start(); !listening) return listening;
    log_event(log_level::info, "http", "Qdrant's routes have a listener", {{"port", qdrant_server_->port()}});
  }
  if (membership_) {
    membership_->start();
    placer_->start();
    mover_->start();
    comparison_->start();
    spread_->start();
    if (audit_log_) start_audit_witness();
    peer_door_->open(*pipeline_, *membership_, static_cast<cluster_roll&>(*roll_), audit_records_.get(), *comparison_,
                     [this](std::vector<tenant_id> tenants) { return keeper_->awake(std::move(tenants)); });
  }
  usage_writer_->start();
  recount_->start();
  ended_->start();
  keeper_->start();
  census_->start();
  if (config_.cluster.enabled) migration_->start();
  if (tenant_copies_) tenant_copies_->start();
  if (backups_) backups_->start();
  if (schedules_) schedules_->start();
  if (cluster_keeper_) cluster_keeper_->start();
  history_->start();
  if (usage_reporter_ && hub_->takes_reports())
    if (auto started = usage_reporter_->start(); !started) return started;
  if (operation_log_) operation_log_->start();
  if (registrar_) registrar_->start();
  return {};
}

result<void> node::reload(const settings& fresh) {
  limits_->change(default_limits_of(fresh));
  if (auto changed = server_->reload(http_options_of(fresh)); !changed || !qdrant_server_) return changed;
  return qdrant_server_->reload(qdrant_options_of(fresh));
}

void node::stop() {
  if (std::exchange(stopped_, true)) return;
  state_.draining = true;
  const std::chrono::seconds limit(config_.server.drain_seconds);
  std::promise<void> drained, qdrant_drained;
  if (server_) server_->drain(limit, [&] { drained.set_value(); });
  if (qdrant_server_) qdrant_server_->drain(limit, [&] { qdrant_drained.set_value(); });
  if (server_) drained.get_future().wait_for(limit + std::chrono::seconds(5));
  if (qdrant_server_) qdrant_drained.get_future().wait_for(limit + std::chrono::seconds(5));
  if (qdrant_server_) qdrant_server_->stop();
  if (server_) server_->stop();
  if (audit_witness_) audit_witness_->stop();
  if (comparison_) comparison_->stop();
  if (placer_) placer_->stop();
  if (mover_) mover_->stop();
  if (membership_) membership_->stop();
  if (keeper_) keeper_->stop();
  if (census_) census_->stop();
  if (migration_) migration_->stop();
  if (tenant_copies_) tenant_copies_->stop();
  if (schedules_) schedules_->stop();
  if (cluster_keeper_) cluster_keeper_->stop();
  if (backup_replicas_) backup_replicas_->stop();
  if (backups_) backups_->stop();
  if (history_) history_->stop();
  if (recount_) recount_->stop();
  if (ended_) ended_->stop();
  if (registrar_) registrar_->stop();
  if (usage_writer_) usage_writer_->stop();
  if (usage_reporter_ && hub_->takes_reports()) usage_reporter_->stop();
  if (operation_log_) operation_log_->stop();
  if (peer_server_) peer_server_->stop();
  if (spread_) spread_->stop();
  if (builds_) builds_->stop();
  liveness_.reset();
  if (runtime_) {
    const auto report = runtime_->stop();
    if (report.actors_left > 0)
      log_event(log_level::warn, "node", "actors were still alive at the end", {{"count", report.actors_left}});
  }
  qdrant_server_.reset();
  server_.reset();
  peer_server_.reset();
  audit_witness_.reset();
  comparison_.reset();
  mover_.reset();
  move_witness_.reset();
  placer_.reset();
  membership_.reset();
  usage_writer_.reset();
  recount_.reset();
  ended_.reset();
  history_.reset();
  database_.reset();
  embeddings_.reset();  // its connections belong to the runtime's contexts
  door_.reset();
  identity_.reset();
  hub_events_.reset();
  migration_.reset();
  tenant_copies_.reset();
  schedules_.reset();
  cluster_keeper_.reset();
  backups_.reset();
  backup_bucket_.reset();  // its connections belong to the runtime's contexts
  backup_replicas_.reset();
  backup_copies_.reset();
  keeper_.reset();
  spread_.reset();  // when no thread of backups is left to use its lines
  records_.reset();
  ledger_.reset();
  operation_log_.reset();
  registrar_.reset();
  hub_.reset();  // likewise
  audit_records_.reset();
  audit_.reset();
  audit_log_.reset();  // writes what waits; who waits for it belongs to the contexts
  lines_.reset();  // likewise
  if (groups_) groups_->let_go();
  runtime_.reset();
  copies_.reset();
  tenants_.reset();  // requests that were never answered leave its gates with the runtime
  close_store();
}

}  // namespace waggle
