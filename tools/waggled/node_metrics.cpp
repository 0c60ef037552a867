// What /metrics says about the node as a whole (contract metrics.md); requests are counted by the pipeline.
#include <algorithm>
#include <limits>

#include "base/log.hpp"
#include "storage/kv/damage_registry.hpp"
#include "storage/payload/read_counters.hpp"
#include "storage/seal/guard.hpp"
#include "storage/segment/block_cache.hpp"
#include "tools/waggled/node.hpp"
#include "tools/waggled/version.hpp"

namespace waggle {
namespace {
double number(std::uint64_t n) { return static_cast<double>(n); }
}  // namespace

void node::register_metrics() {
  register_process_metrics(metrics_);
  const auto gauge = [this](std::string_view name, std::string_view help, std::function<double()> read) {
    metrics_.family(metric_kind::gauge, name, help).sampled({}, std::move(read));
  };
  metrics_.family(metric_kind::gauge, "waggle_build_info", "Version of the node", {"version", "commit"})
      .gauge({waggle_version, waggle_commit})
      .set(1);
  metrics_.family(metric_kind::counter, "waggle_payloads_parsed_total", "Stored payloads that requests parsed for lack of an index")
      .sampled({}, [] { return number(payloads_parsed()); });
  metrics_.family(metric_kind::counter, "waggle_rows_read_total", "Rows that requests visited one by one, outside dense search")
      .sampled({}, [] { return number(rows_read()); });
  gauge("waggle_connections_open", "Open client connections",
        [this] { return front_->server ? static_cast<double>(front_->server->stats().connections_open) : 0; });
  gauge("waggle_streams_open", "Open streamed responses",
        [this] { return front_->server ? static_cast<double>(front_->server->stats().streams_open) : 0; });
  // Refused before a route is looked for, so not by the pipeline.
  metrics_.family(metric_kind::counter, "vectorizer_api_errors_total", "Requests answered with an error",
                  {"endpoint", "error_type", "status_code"}, {}, 20000)
      .sampled({"unmatched", "ip_denied", "403"},
               [this] { return front_->server ? static_cast<double>(front_->server->stats().ip_denied) : 0; });
  gauge("vectorizer_collections_total", "Collections", [this] { return number(groups_->sum(&group_status::collections)); });
  gauge("vectorizer_vectors_total", "Stored points", [this] { return number(groups_->sum(&group_status::points)); });
  gauge("vectorizer_memory_usage_bytes", "Resident memory of the process",
        [this] { return static_cast<double>(state_.resident_bytes()); });
  gauge("waggle_model_calls_waiting", "Calls that wait for their turn at an embedding or reranking provider",
        [this] { return number(embeddings_->calls_waiting()); });
  gauge("waggle_embedding_backlog_chunks", "Chunks of documents that wait for their model, in the tenants that this node leads",
        [this] { return number(tenancy_->embedding->waiting_chunks()); });
  gauge("waggle_embedding_stalled_seconds", "The longest time for which one collection's backlog has been stalled",
        [this] { return tenancy_->embedding->stalled_seconds(); });
  gauge("waggle_mcp_sessions", "Open MCP sessions", [this] { return number(mcp_.sessions.size()); });
  metrics_.family(metric_kind::counter, "vectorizer_ttl_vectors_expired_total", "Expired points that this node deleted")
      .sampled({}, [this] { return number(tenancy_->expiry->deleted()); });
  register_write_metrics();
  register_cluster_metrics();
  auto& used = metrics_.family(metric_kind::counter, "waggle_usage_events_total", "Metered usage of all tenants",
                               {"counter"});
  for (std::size_t i = 0; i < billed_counters.size(); ++i)
    used.sampled({billed_counters[i].name}, [this, i] {
      std::uint64_t all = 0;
      for (const auto& group : *groups_) all += group.status->used[i];
      return number(all);
    });
  // the index
  auto& points = metrics_.family(metric_kind::gauge, "waggle_index_points", "Live points in loaded shards", {"kind"});
  points.sampled({"mutable"}, [this] { return static_cast<double>(index_.live[0]); });
  points.sampled({"sealed"}, [this] { return static_cast<double>(index_.live[1]); });
  metrics_.family(metric_kind::counter, "waggle_checksum_failures_total", "Files that failed verification", {"kind"})
      .sampled({"segment"}, [this] { return number(index_.segments_rejected); });
  auto& damage = metrics_.family(metric_kind::gauge, "waggle_damage", "Reports of damage that is not repaired yet", {"kind"});
  for (const auto kind : damage_kinds)
    damage.sampled({to_string(kind)}, [this, kind] { return static_cast<double>(std::ranges::count(kv_->damage().list(), kind, &damage_report::kind)); });
  metrics_.family(metric_kind::counter, "waggle_damage_found_total", "Damage that was found, whether repaired or not")
      .sampled({}, [this] { return number(kv_->damage().found_total()); });
  gauge("waggle_groups_stalled", "Replication groups that apply no writes on this node", [this] { return static_cast<double>(groups_->count_stalled()); });
  metrics_.family(metric_kind::counter, "waggle_log_lines_dropped_total", "Log lines dropped because the log's queue was full")
      .sampled({}, [] { return number(log_lines_dropped()); });
  index_.built = [&cell = metrics_.histogram("waggle_index_build_seconds", "Segment build time",
                                             {.01, .03, .1, .3, 1, 3, 10, 30, 100, 300})](double s) { cell.observe(s); };
  metrics_.family(metric_kind::counter, "waggle_staged_writes_total", "Large writes that this node has split into small log entries")
      .sampled({}, [this] { return number(index_.staged_writes); });
  // the runtime
  auto& ready = metrics_.family(metric_kind::gauge, "waggle_actor_mailbox_depth", "Actors and jobs that are ready to run", {"kind"});
  ready.sampled({"ready"}, [this] { return static_cast<double>(runtime_->stats().queue_depth); });
  ready.sampled({"long"}, [this] {
    const auto now = runtime_->stats();
    return static_cast<double>(now[work_class::query].waiting + now[work_class::bulk].waiting);
  });
  constexpr std::array<std::string_view, work_class_count> class_names{"log", "apply", "read", "query", "bulk", "maintenance", "build", "backup"};
  auto& class_cpu = metrics_.family(metric_kind::counter, "waggle_class_cpu_seconds_total", "CPU time of a scheduling class", {"class"});
  auto& class_jobs = metrics_.family(metric_kind::gauge, "waggle_class_waiting_jobs", "Jobs that wait in a scheduling class", {"class"});
  for (std::size_t i = 0; i < class_names.size(); ++i) {
    class_cpu.sampled({class_names[i]}, [this, i] { return static_cast<double>(runtime_->stats().classes[i].cpu_us) / 1e6; });
    class_jobs.sampled({class_names[i]}, [this, i] { return static_cast<double>(runtime_->stats().classes[i].waiting); });
  }
  metrics_.family(metric_kind::counter, "waggle_jobs_gathered_total", "Searches and other jobs that a busy worker ran as a batch")
      .sampled({}, [this] { return static_cast<double>(runtime_->stats().jobs_gathered); });
  register_door_metrics();
  register_tenant_metrics();
}

tenant_watch node::watch_tenants() {
  auto& woke = metrics_.histogram("waggle_tenant_wake_seconds",
                                  "Time to load a hibernated tenant",
                                  {.0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 5});
  auto& restarts = metrics_.family(metric_kind::counter, "waggle_actor_restarts_total",
                                   "Actors that failed and restart on the next request", {"kind"})
                       .counter({"tenant"});
  return {[&woke](double seconds) { woke.observe(seconds); }, [&restarts] { restarts.add(); },
          [this](const tenant_id& tenant) { return is_pending(known_.archive, known_.standings, tenant, clock_.unix_ms()); }};
}

/// What lags is known where a group is led, but for how old a replica is.
void node::register_cluster_metrics() {
  const auto gauge = [this](std::string_view name, std::string_view help, std::function<double()> read) {
    metrics_.family(metric_kind::gauge, name, help).sampled({}, std::move(read));
  };
  const auto behind = [](std::uint64_t ahead, std::uint64_t own) { return ahead - std::min(ahead, own); };
  gauge("vectorizer_replication_lag_ms", "Staleness bound of this node's stalest replica, in milliseconds", [this] {
    std::int64_t lag_us = 0;
    for (const auto& group : *groups_)
      if (!groups_->leads(group) && !group.status->elsewhere)
        lag_us = std::max(lag_us, clock_.steady_us() - std::max(group.status->fresh_us.load(), state_.started_steady_us));
    return static_cast<double>(lag_us / 1000);
  });
  gauge("vectorizer_replication_operations_pending", "Entries that wait for a log write, or are committed and not applied on this node", [this, behind] {
    std::uint64_t pending = groups_->sum(&group_status::waiting);
    for (const auto& group : *groups_) pending += group.status->elsewhere ? 0 : behind(group.status->committed, group.status->applied);
    return number(pending);
  });
  metrics_.family(metric_kind::counter, "waggle_fenced_writes_total", "Writes rejected because of an outdated leader or placement")
      .sampled({}, [this] { return number(groups_->sum(&group_status::fenced)); });
  gauge("waggle_under_replicated_units", "Replication groups led by this node that have too few responsive voters", [this] {
    if (!card_) return 0.0;
    const auto view = cluster_->controller->places.view();
    return static_cast<double>(std::count_if(groups_->begin(), groups_->end(), [&](const auto& group) {
      if (!group.status->leads) return false;
      const auto there = std::ranges::count_if(group.status->members(), [this](const auto& m) { return m.has_joined() && cluster_->rpc->reaches(m.id); });
      return static_cast<std::size_t>(there) < view.wanted(group.id).size();
    }));
  });
  metrics_.family(metric_kind::gauge, "waggle_replica_lag_operations", "Committed entries that a peer lacks, in the replication groups led by this node", {"peer"})
      .sampled_list([this, behind] {
        std::map<std::uint64_t, std::uint64_t> lags;
        for (const auto& group : *groups_)
          for (const auto& m : group.status->members())
            if (card_ && group.status->leads && m.id != card_->member) lags[m.id] += behind(group.status->committed, m.matched);
        metric_family::listed all;
        for (const auto& [peer, lag] : lags) all.push_back({{std::to_string(peer)}, number(lag)});
        return all;
      });
}

/// Who asks is asked only where it matters.
void node::register_door_metrics() {
  if (!config_.auth.enabled && !config_.cluster.enabled) return;
  metrics_.family(metric_kind::counter, "waggle_auth_blocked_total", "Times that an address was blocked for too many failed authentications")
      .sampled({}, [this] { return static_cast<double>(access_->door->counts().blocks); });
  metrics_.family(metric_kind::counter, "waggle_spoofed_user_id_total", "Unauthorised attempts to act for another tenant")
      .sampled({}, [this] { return static_cast<double>(access_->door->counts().spoofed_user_ids); });
}

/// From a write's arrival to the disk.
void node::register_write_metrics() {
  const auto gauge = [this](std::string_view name, std::string_view help, std::function<double()> read) {
    metrics_.family(metric_kind::gauge, name, help).sampled({}, std::move(read));
  };
  const auto counter = [this](std::string_view name, std::string_view help, std::function<double()> read) {
    metrics_.family(metric_kind::counter, name, help).sampled({}, std::move(read));
  };
  metrics_.family(metric_kind::gauge, "vectorizer_upsert_in_flight", "Writes awaiting acknowledgement", {"collection"})
      .sampled({""}, [this] { return static_cast<double>(data_->db->writes_in_flight()); });
  counter("waggle_write_stalls_total", "Large writes that waited for the indexing of a collection that is being searched",
          [this] { return number(data_->db->writes_stalled()); });
  metrics_.family(metric_kind::gauge, "vectorizer_upsert_queue_depth", "Log entries that wait for a log write",
                  {"collection"})
      .sampled({""}, [this] { return number(groups_->sum(&group_status::waiting)); });
  gauge("waggle_raft_term", "Sum of the terms of the replication groups", [this] { return number(groups_->sum(&group_status::term)); });
  gauge("waggle_raft_commit_index", "Applied log entries", [this] { return number(groups_->sum(&group_status::applied)); });
  gauge("waggle_raft_leader", "Replication groups that this node leads", [this] {
    return static_cast<double>(std::count_if(groups_->begin(), groups_->end(), [](const auto& group) { return group.status->leads.load(); }));
  });
  gauge("waggle_raft_log_bytes", "Log entries held in memory", [this] { return number(groups_->sum(&group_status::log_bytes)); });
  counter("waggle_log_batches_total", "Log writes, each one fsync", [this] { return number(groups_->sum(&group_status::batches)); });
  counter("waggle_log_entries_total", "Entries written to the log", [this] { return number(groups_->sum(&group_status::entries)); });
  metrics_.before_each([this] { kv_stats_ = kv_->stats(); });
  metrics_.family(metric_kind::summary, "waggle_wal_fsync_seconds", "Fsync latency of the write-ahead log").sampled_summary([this] {
    const auto& s = kv_stats_;
    return summary_values{s.wal_syncs_total, static_cast<double>(s.wal_sync_micros_total) / 1e6,
                          {{.5, s.wal_sync_micros_p50 / 1e6}, {.99, s.wal_sync_micros_p99 / 1e6}}};
  });
  counter("waggle_wal_bytes_total", "Bytes written to the write-ahead log",
          [this] { return static_cast<double>(kv_stats_.wal_bytes_total); });
  gauge("waggle_disk_free_bytes", "Free bytes on the data volume",
        [this] { return static_cast<double>(kv_stats_.disk_free_bytes); });
  gauge("waggle_data_encrypted", "1 if the data is encrypted at rest", [this] { return guard_of(config_.data_dir) ? 1.0 : 0.0; });
  gauge("waggle_tenant_quarantined", "Tenants whose database is unusable",
        [this] { return static_cast<double>(kv_stats_.tenants_quarantined); });
  gauge("waggle_tenant_stores_open", "Open per-tenant databases",
        [this] { return static_cast<double>(kv_stats_.tenants_open); });
  gauge("waggle_storage_full", "1 while writes that add data are refused because the disk is full", [this] { return groups_->any(&group_status::disk_full) ? 1.0 : 0.0; });
}

/// Tenants without series of their own are one series, so these need no cap of the family's.
void node::register_tenant_metrics() {
  const auto list = [this](metric_kind kind, std::string_view name, std::string_view help, std::vector<std::string> labels,
                           std::function<metric_family::listed()> read) {
    metrics_.family(kind, name, help, std::move(labels), {}, std::numeric_limits<std::size_t>::max())
        .sampled_list(std::move(read));
  };
  constexpr auto counter = metric_kind::counter, gauge = metric_kind::gauge;
  const auto* counts = tenant_metrics_.get();
  list(counter, "waggle_tenant_cpu_seconds_total", "Worker time spent for a tenant", {"tenant_id"},
       [this, counts] { return counts->seconds(runtime_->totals(), &tenant_time::cpu_us); });
  list(counter, "waggle_tenant_work_seconds_total", "CPU time of all work for a tenant, including applies, loads, builds and jobs", {"tenant_id"},
       [this, counts] { return counts->seconds(runtime_->totals(), &tenant_time::total_cpu_us); });
  list(counter, "waggle_tenant_queue_seconds_total", "Time that a tenant's work waited for a worker", {"tenant_id"},
       [this, counts] { return counts->seconds(runtime_->totals(), &tenant_time::queued_us); });
  list(counter, "waggle_tenant_bytes_total", "Body bytes of a tenant's requests and responses", {"tenant_id", "direction"},
       [counts] { return counts->transferred(); });
  list(counter, "vectorizer_tenant_requests_total", "Requests of a tenant, by operation", {"tenant_id", "operation"},
       [counts] { return counts->requests(); });
  list(counter, "vectorizer_tenant_rate_limit_exceeded_total", "Requests refused by a rate or concurrency limit", {"tenant_id"},
       [counts] { return counts->rate_limits(); });
  list(counter, "waggle_auth_failures_total", "Failed authentications; tenant_id is empty if the tenant is unknown",
       {"tenant_id", "reason"}, [counts] { return counts->auth_failures(); });
  list(counter, "vectorizer_tenant_quota_exceeded_total", "Requests refused by a quota", {"tenant_id", "quota_type"},
       [counts] { return counts->quota_refusals(); });
  list(gauge, "vectorizer_tenant_storage_bytes", "Logical bytes that a tenant stores", {"tenant_id"},
       [this, counts] { return counts->storage(accounts_); });
  list(gauge, "waggle_tenant_memory_bytes", "Memory used by a tenant's points and indexes, including mapped segment files", {"tenant_id"},
       [this, counts] { return counts->memory(services_->blocks->bytes_by_owner()); });
  list(gauge, "waggle_tenant_disk_bytes", "Disk space of a tenant's points and indexes on this node, at the previous scrape", {"tenant_id"},
       [this] { return tenancy_->costs->disk_series(); });
  metrics_.family(gauge, "waggle_tenant_accounts_in_memory", "Recently active tenants whose accounts are loaded")
      .sampled({}, [this] { return static_cast<double>(accounts_.size()); });
  auto& states = metrics_.family(gauge, "waggle_tenants", "Known tenants, by state", {"state"});
  for (std::size_t i = 0; i < rest::tenant_census::states.size(); ++i)
    states.sampled({rest::tenant_census::states[i]}, [this, i] { return tenancy_->census ? static_cast<double>(tenancy_->census->in_state(i)) : 0; });
  if (!config_.cluster.enabled) return;
  if (config_.metrics.hub_unprefixed) metrics_.also_without("vectorizer_hub_", std::string_view("vectorizer_").size());
  list(counter, "vectorizer_hub_api_requests_total", "Requests of a tenant, by response status",
       {"tenant_id", "endpoint", "method", "status"}, [counts] { return counts->answers(); });
  list(counter, "vectorizer_hub_quota_checks_total", "Quota checks of a tenant's writes, by result", {"tenant_id", "quota_type", "result"},
       [counts] { return counts->quota_checks(); });
  list(counter, "vectorizer_hub_quota_exceeded_total", "Requests refused by a quota", {"tenant_id", "quota_type"},
       [counts] { return counts->quota_refusals(); });
  list(gauge, "vectorizer_hub_quota_usage", "Quota in use", {"tenant_id", "quota_type"},
       [this, counts] { return counts->quota_use(accounts_, utc_month(clock_.unix_ms())); });
  metrics_.family(gauge, "vectorizer_hub_active_tenants", "Tenants with a request in the last five minutes")
      .sampled({}, [this] { return static_cast<double>(data_->usage->ledgers.active_since(clock_.unix_ms() - 300'000)); });
}

}  // namespace waggle
