#include "config/config.hpp"

#include <algorithm>
#include <cassert>
#include <set>
#include <stdexcept>
#include <tuple>

#include "base/available_cores.hpp"
#include "config/bucket_settings.hpp"
#include "config/cluster_backup_settings.hpp"
#include "config/home_path.hpp"
#include "config/layers.hpp"
#include "config/protections.hpp"
#include "config/qdrant_defaults.hpp"

namespace waggle {

std::string to_string(const config_problem& p) {
  std::string out = p.file;
  if (p.line > 0) out += ":" + std::to_string(p.line);
  if (!out.empty()) out += ": ";
  if (!p.key.empty()) out += p.key + ": ";
  return out + p.message;
}

std::string_view to_string(config_layer layer) {
  switch (layer) {
    case config_layer::file: return "file";
    case config_layer::environment: return "environment";
    case config_layer::command_line: return "command line";
    case config_layer::standard: break;
  }
  return "default";
}

void throw_exception_from_error(const config_problems& problems, const boost::source_location&) {
  throw std::runtime_error(problems.list.empty() ? "bad configuration" : to_string(problems.list.front()));
}

namespace {
std::string place_of(const config_origin& o) { return o.line > 0 ? o.place + ":" + std::to_string(o.line) : o.place; }
}  // namespace

/// Merges the layers. One per load.
class config_loader {
 public:
  explicit config_loader(const config_sources& sources) : sources_(sources) {}

  config::load_result run() {
    for (const auto& key : config_keys()) made_.entries_[std::string(key.path)] = {default_value(key), {}};
    auto file = read_file_layer(sources_);
    take(file);
    auto environment = read_environment_layer(sources_);
    take(environment);
    auto command_line = read_command_line_layer(sources_);
    take(command_line);
    for (const auto* layer : {&file, &environment, &command_line}) look_at_hub_switch(*layer);
    judge_vectorizer_keys(file.vectorizer_only);
    expand_paths();
    replace_data_dir();
    for (auto& [path, value] : qdrant_defaults(made_)) made_.entries_[std::string(path)].value = std::move(value);
    for (auto& [path, value] : allowlist_defaults(made_)) made_.entries_[std::string(path)].value = std::move(value);
    if (!sources_.partial)
      for (const auto& [key, needs] : settings_without_switch(made_))
        problems_.push_back(problem_with(key, "needs " + std::string(needs) + "; switch that on, or remove this setting"));
    check_hub_switch();
    check_config_rules(made_, problems_);
    if (problems_.empty()) return std::move(made_);
    std::stable_sort(problems_.begin(), problems_.end(), [](const config_problem& a, const config_problem& b) {
      const bool a_anywhere = a.file.empty(), b_anywhere = b.file.empty();  // rules without a place come last
      return std::tie(a_anywhere, a.file, a.line) < std::tie(b_anywhere, b.file, b.line);
    });
    return config_problems{std::move(problems_)};
  }

 private:
  static config_problem problem_at(const assignment& a, std::string message) {
    const bool file = a.origin.layer == config_layer::file;
    const bool variable = a.origin.layer == config_layer::environment;
    return {file ? a.origin.place : std::string(to_string(a.origin.layer)), a.origin.line,
            variable ? a.origin.place : a.path, std::move(message)};
  }

  result<config_value> value_of(const assignment& a) const {
    if (!a.from_secret_file) return read_value(*a.key, a.value);
    if (a.value.null || a.value.is_list || a.value.text.empty())
      return failure(ec::validation_error, "must be the path of a file");
    const auto path = expand_home(a.value.text, sources_.environment);
    if (!path) return path.error();
    auto secret = read_secret_file(*path);
    if (!secret) return secret.error();
    written_value w;
    w.text = std::move(*secret);
    if (a.key->kind != value_kind::secret_list) return read_value(*a.key, w);
    w.is_list = true;
    for (std::string_view rest = w.text; !rest.empty();) {
      const auto end = std::min(rest.find_first_of("\r\n"), rest.size());
      if (end > 0) w.list.emplace_back(rest.substr(0, end));
      rest.remove_prefix(std::min(end + 1, rest.size()));
    }
    return read_value(*a.key, w);
  }

  /// An entry has all keys of its map.
  void add_entry(const map_path& entry) {
    for (const auto& key : keys_of_entry(entry)) made_.entries_.try_emplace(key.path, config::entry{default_value(*key.spec), {}});
  }

  void take(layer_reading& layer) {
    for (const auto& entry : layer.map_entries) add_entry(*split_map_path(entry));
    problems_.insert(problems_.end(), layer.problems.begin(), layer.problems.end());
    std::map<std::string_view, std::pair<const assignment*, config_value>> seen;
    for (const auto& a : layer.assignments) {
      auto value = value_of(a);
      if (!value) {
        problems_.push_back(problem_at(a, value.error().message));
        continue;
      }
      const auto in_map = split_map_path(a.path);
      if (in_map) add_entry(*in_map);
      const std::string_view path = in_map ? a.path : a.key->path;
      const auto [it, fresh] = seen.emplace(path, std::pair{&a, *value});
      if (!fresh && !(it->second.second == *value)) {
        const auto& first = *it->second.first;
        if (a.origin.layer == config_layer::file && first.path == a.path) continue;  // reported: it is set twice
        problems_.push_back(problem_at(
            a, "is the same key as " + first.path + " (" + place_of(first.origin) + ") but has a different value"));
        continue;
      }
      made_.entries_[std::string(path)] = {std::move(*value), a.origin};
    }
  }

  void judge_vectorizer_keys(std::vector<config_problem>& found) {
    const bool compat = made_.flag("compat.vectorizer_config");
    for (auto& problem : found) {
      if (compat) problem.message = "is a Vectorizer key without meaning here; ignored";
      (compat ? made_.warnings_ : problems_).push_back(std::move(problem));
    }
  }

  config_problem problem_with(std::string_view path, std::string message) const {
    const auto& origin = made_.origin(path);
    return {origin.layer == config_layer::file ? origin.place : std::string(to_string(origin.layer)), origin.line,
            std::string(path), std::move(message)};
  }

  void expand_paths() {
    for (const auto& [key, spec] : made_.keys()) {
      auto& path = made_.entries_[key].value.text;
      if (!holds_path(*spec) || !path.starts_with('~')) continue;
      const auto expanded = expand_home(path, sources_.environment);
      if (!expanded)
        made_.warnings_.push_back(problem_with(key, expanded.error().message));
      else if (*expanded == path)
        made_.warnings_.push_back(problem_with(key, "'./" + path + "' exists and is used instead of the home directory; use an absolute path"));
      else
        path = *expanded;
    }
  }

  void replace_data_dir() {
    const auto data_dir = made_.text("data_dir");
    for (auto& [path, entry] : made_.entries_)
      if (entry.value.text.starts_with("{data_dir}")) entry.value.text.replace(0, 10, data_dir);
  }

  void look_at_hub_switch(const layer_reading& layer) {
    for (const auto& a : layer.assignments) {
      const bool disables = a.origin.place == "HIVEHUB_DISABLED";
      hub_disabled_ |= disables;
      if (disables || (a.path != "hub.enabled" && a.path != "cluster.enabled")) continue;
      if (const auto value = value_of(a)) cluster_mode_asked_[a.key->path] = value->boolean;
    }
  }

  /// hub.md §7: the switch must not quietly turn a cluster-mode configuration into an open standalone node.
  void check_hub_switch() {
    const bool asked = std::ranges::any_of(cluster_mode_asked_, [](const auto& said) { return said.second; });
    if (asked && hub_disabled_ && made_.text("cluster.trust") != "local")
      problems_.push_back({"environment", 0, "HIVEHUB_DISABLED",
                           "is refused, because the configuration asks for multi-tenant mode without cluster.trust: local"});
  }

  const config_sources& sources_;
  config made_;
  std::vector<config_problem> problems_;
  std::map<std::string_view, bool> cluster_mode_asked_;  ///< the last word on each key, but for HIVEHUB_DISABLED's
  bool hub_disabled_ = false;  ///< by HIVEHUB_DISABLED
};

config::load_result config::load(const config_sources& sources) { return config_loader(sources).run(); }

const config::entry& config::at(std::string_view path) const {
  const auto it = entries_.find(path);
  assert(it != entries_.end() && "not a key of the table");
  return it->second;
}
const config_value& config::get(std::string_view path) const { return at(path).value; }
bool config::flag(std::string_view path) const { return at(path).value.boolean; }
std::int64_t config::number(std::string_view path) const { return at(path).value.integer; }
const std::string& config::text(std::string_view path) const { return at(path).value.text; }
const std::vector<std::string>& config::list(std::string_view path) const { return at(path).value.list; }
const config_origin& config::origin(std::string_view path) const { return at(path).origin; }

std::vector<named_key> config::keys() const {
  std::vector<named_key> all;
  for (const auto& key : config_keys()) all.push_back({std::string(key.path), &key});
  for (const auto& [path, unused] : entries_)
    if (const auto* key = find_map_key(path)) all.push_back({path, key});
  return all;
}

std::vector<std::string> config::names_in(std::string_view map) const {
  std::set<std::string> names;
  for (const auto& [path, unused] : entries_)
    if (const auto in_map = split_map_path(path); in_map && in_map->map == map) names.emplace(in_map->name);
  return {names.begin(), names.end()};
}

namespace {
/// What the rules have let through parses.
ip_networks networks_of(const std::vector<std::string>& list) {
  ip_networks networks;
  for (const auto& item : list) networks.push_back(ip_network::parse(item).value());
  return networks;
}
}  // namespace

settings config::settings() const {
  const auto size = [this](std::string_view path) { return static_cast<std::size_t>(number(path)); };
  const auto whole = [this](std::string_view path) { return static_cast<int>(number(path)); };
  const auto u32 = [this](std::string_view path) { return static_cast<std::uint32_t>(number(path)); };
  waggle::settings s;
  s.data_dir = text("data_dir");
  s.server.host = text("server.host");
  s.server.port = static_cast<std::uint16_t>(number("server.port"));
  s.server.allowed_hosts = list("server.allowed_hosts");
  s.server.request_timeout_ms = whole("server.request_timeout_ms");
  s.server.drain_seconds = whole("server.drain_seconds");
  s.server.max_connections = size("server.max_connections");
  s.server.keepalive_seconds = whole("server.keepalive_seconds");
  s.server.threads = size("server.threads");
  if (s.server.threads == 0) s.server.threads = available_cores();
  s.server.console = flag("console.enabled");
  s.server.tls_enabled = flag("server.tls.enabled");
  s.server.tls_cert_path = text("server.tls.cert_path");
  s.server.tls_key_path = text("server.tls.key_path");
  s.server.tls_client_ca_path = text("server.tls.client_ca_path");
  s.server.cors_allowed_origins = list("server.cors.allowed_origins");
  s.server.body_bytes_max = size("api.rest.max_request_size_mb") << 20;
  s.server.liveness_listen = text("server.liveness.listen");
  s.logging = {text("logging.level"), text("logging.format")};
  s.limits.search_limit_max = size("limits.max_search_limit");
  s.limits.batch_items_max = size("limits.max_batch");
  s.limits.payload_bytes_max = size("limits.max_payload_kb") << 10;
  s.limits.backlog_chunks_max = size("limits.max_backlog_chunks");
  s.limits.inflight_per_tenant_max = size("limits.max_inflight_per_tenant");
  s.limits.streams_max = size("limits.max_streams");
  s.limits.streams_per_tenant_max = size("limits.max_streams_per_tenant");
  s.backpressure.queue_high_water = size("backpressure.upsert_queue_high_water");
  s.backpressure.queue_hard_limit = size("backpressure.hard_limit");
  s.backpressure.retry_after_seconds = whole("backpressure.retry_after_seconds");
  s.collections.keep_deleted_seconds = u32("collections.keep_deleted_seconds");
  s.collections.dimension = u32("collections.defaults.dimension");
  s.collections.metric = text("collections.defaults.metric");
  s.collections.embedding_provider = text("collections.defaults.embedding_provider");
  s.collections.quantization = text("collections.defaults.quantization");
  s.collections.hnsw_m = u32("collections.defaults.hnsw.m");
  s.collections.hnsw_ef_construction = u32("collections.defaults.hnsw.ef_construction");
  s.collections.hnsw_ef_search = u32("collections.defaults.hnsw.ef_search");
  s.collections.recall_target = std::stof(text("search.recall_target"));
  s.durability.fsync = flag("durability.fsync");
  s.durability.always_stages_writes = text("durability.stage_writes") == "always";
  s.durability.store_vectors_once = flag("durability.store_vectors_once");
  s.durability.request_ids_seconds = whole("durability.request_ids_seconds");
  s.durability.request_ids_bytes = size("durability.request_ids_mb") << 20;
  s.durability.scrub_interval_seconds = whole("durability.scrub_interval_seconds");
  s.durability.scrub_bytes_per_second = size("durability.scrub_mb_per_second") << 20;
  s.durability.group_commit_us = whole("durability.group_commit_us");
  s.metrics.enabled = flag("metrics.enabled");
  s.metrics.collection_labels = flag("metrics.collection_labels");
  s.metrics.tenant_labels = text("metrics.tenant_labels");
  s.metrics.tenant_series_max = size("metrics.max_tenant_series");
  s.metrics.hub_unprefixed = flag("metrics.hub_unprefixed");
  s.metrics.scrape_token = text("metrics.scrape_token");
  s.cluster.enabled = flag("hub.enabled") || flag("cluster.enabled");
  s.cluster.node_id = text("cluster.node_id");
  s.cluster.peers = list("cluster.peers");
  s.cluster.says_where = origin("cluster.listen").layer != config_layer::standard;
  s.cluster.has_listener = s.cluster.says_where || !s.cluster.peers.empty();
  const auto listen = text("cluster.listen");
  s.cluster.host = listen.substr(0, listen.rfind(':'));
  s.cluster.port = static_cast<std::uint16_t>(std::strtoul(listen.c_str() + listen.rfind(':') + 1, nullptr, 10));
  s.cluster.advertise = text("cluster.advertise");
  s.cluster.join_token_file = text("cluster.join_token_file");
  s.cluster.groups = static_cast<std::uint32_t>(size("cluster.groups"));
  s.cluster.replication_factor = size("cluster.replication_factor");
  s.cluster.zone = text("cluster.zone");
  s.cluster.replace_after_seconds = whole("cluster.replace_after_seconds");
  s.cluster.handover_wait_seconds = whole("cluster.handover_wait_seconds");
  s.cluster.compare_after_seconds = whole("cluster.compare_after_seconds");
  s.cluster.copy_bytes_per_second = size("cluster.copy_mb_per_second") << 20;
  s.cluster.election_timeout_ms = whole("cluster.election_timeout_ms");
  s.cluster.heartbeat_ms = whole("cluster.heartbeat_ms");
  const auto& isolation = get("hub.tenant_isolation");
  s.tenancy.isolation = isolation.set ? isolation.text : s.cluster.enabled ? "collection" : "none";
  s.tenancy.memory_budget_bytes = size("tenancy.memory_budget_mb") << 20;
  s.tenancy.open_stores_max = size("tenancy.open_stores_max");
  s.hub.enabled = s.cluster.enabled && text("cluster.trust") == "hub";
  if (text("hub.protocol") == "sdk")
    s.hub.protocol = hub_protocol::sdk;
  else if (text("hub.protocol") == "paths" || !keys_that_exclude_sdk(*this).empty())
    s.hub.protocol = hub_protocol::paths;
  s.hub.pool_idle_max = size("hub.connection_pool.max_idle_per_host");
  s.hub.pool_idle_seconds = whole("hub.connection_pool.pool_timeout_seconds");
  s.hub.api_url = text("hub.api_url");
  s.hub.service_api_key = text("hub.service_api_key");
  s.hub.service_name = text("hub.service_name");
  s.hub.validate_key_path = text("hub.paths.validate_key");
  if (s.hub.validate_key_path.empty()) s.hub.validate_key_path = "POST /api/v1/access-keys/validate";
  s.hub.get_user_path = text("hub.paths.get_user");
  s.hub.get_quota_path = text("hub.paths.get_quota");
  s.hub.report_usage_path = text("hub.paths.report_usage");
  if (flag("hub.use_check_quota")) s.hub.check_quota_path = text("hub.paths.check_quota");
  if (flag("hub.logs.enabled")) s.hub.ship_logs_path = text("hub.paths.ship_logs");
  s.hub.manage_keys_path = text("hub.paths.manage_keys");
  s.hub.usage_gauge_interval_seconds = number("hub.usage.gauge_interval_seconds");
  s.hub.entitlement.max_stale_seconds = number("hub.entitlement.max_stale_seconds");
  const auto expired = text("hub.entitlement.on_expiry");
  s.hub.entitlement.when_expired = expired == "defaults"      ? expired_entitlement::defaults
                                   : expired == "deny_growth" ? expired_entitlement::deny_growth
                                                              : expired_entitlement::enforce_last;
  s.hub.quota_ttl_seconds = number("hub.cache.quota_ttl_seconds");
  s.hub.usage_report_interval_seconds = number("hub.usage_report_interval");
  s.hub.timeout_ms = 1000 * whole("hub.timeout_seconds");
  s.hub.retries = whole("hub.retries");
  s.hub.inline_deadline_ms = whole("hub.inline_deadline_ms");
  s.hub.key_ttl_seconds = number("hub.cache.api_key_ttl_seconds");
  s.hub.user_ttl_seconds = number("hub.cache.user_ttl_seconds");
  s.hub.stale_max_seconds = number("hub.cache.stale_max_seconds");
  if (!flag("hub.cache.enabled")) s.hub.key_ttl_seconds = s.hub.user_ttl_seconds = s.hub.quota_ttl_seconds = s.hub.stale_max_seconds = 0;
  s.hub.cache_entries_max = size("hub.cache.max_entries");
  s.hub.breaker_failures = whole("hub.circuit_breaker.failures");
  s.hub.breaker_open_seconds = number("hub.circuit_breaker.open_seconds");
  s.hub.breaker_open_seconds_max = number("hub.circuit_breaker.max_open_seconds");
  s.hub.key_patterns = list("hub.key_patterns");
  s.inbound.secrets = list("hub.inbound.secrets");
  s.inbound.allow_literal_true = flag("hub.inbound.allow_literal_true");
  s.inbound.allowed_peers = networks_of(list("hub.inbound.allowed_peers"));
  s.inbound.allow_user_header = flag("hub.inbound.allow_user_header");
  s.inbound.allow_key_creation = flag("hub.inbound.allow_key_creation");
  s.inbound.signing_secrets = list("hub.signing.secrets");
  s.inbound.every_request_signed = text("hub.signing.required") == "all";
  s.inbound.accept_unsigned = flag("hub.signing.accept_unsigned");
  s.inbound.accept_v1 = flag("hub.signing.accept_v1");
  s.inbound.max_skew_seconds = whole("hub.signing.max_skew_seconds");
  s.inbound.nonce_ttl_seconds = whole("hub.signing.nonce_ttl_seconds");
  s.inbound.nonces_max = size("hub.signing.nonce_cache_max");
  s.auth.enabled = flag("auth.enabled");
  s.auth.jwt_secret = text("auth.jwt_secret");
  s.auth.jwt_expiration_seconds = number("auth.jwt_expiration");
  s.auth.key_limits.per_minute = static_cast<std::uint64_t>(number("auth.rate_limit_per_minute"));
  s.auth.key_limits.per_hour = static_cast<std::uint64_t>(number("auth.rate_limit_per_hour"));
  s.auth.rotation_grace_seconds = number("auth.rotation_grace_seconds");
  s.auth.root_user = text("auth.root_user");
  s.auth.root_password = text("auth.root_password");
  s.auth.accept_test_keys = flag("auth.accept_test_keys");
  s.auth.allow_query_api_key = flag("auth.allow_query_api_key");
  s.auth.read_write_manages_collections = flag("auth.read_write_manages_collections");
  s.auth.protect_health = flag("cluster.protect_health");
  s.auth.failures.failures = whole("auth.brute_force.failures");
  s.auth.failures.window_seconds = whole("auth.brute_force.window_seconds");
  s.auth.failures.block_seconds = whole("auth.brute_force.block_seconds");
  s.rate_limiting = {static_cast<std::uint64_t>(number("rate_limiting.default_requests_per_minute")),
                     static_cast<std::uint64_t>(number("rate_limiting.default_requests_per_hour")),
                     static_cast<std::uint64_t>(number("rate_limiting.default_requests_per_day"))};
  // Cluster mode has limits even where nobody set one.
  const auto limit = [&](std::string_view key, std::optional<std::uint64_t> in_cluster_mode) {
    const auto& value = get(key);
    if (value.set) return std::optional(static_cast<std::uint64_t>(value.integer));
    return s.cluster.enabled ? in_cluster_mode : std::nullopt;
  };
  s.quotas.collections = limit("quotas.defaults.collection_count", 10);
  s.quotas.points = limit("quotas.defaults.vector_count", 100'000);
  s.quotas.bytes = limit("quotas.defaults.storage_bytes", std::uint64_t{1} << 30);
  s.quotas.requests_per_month = limit("quotas.defaults.requests_per_month", std::nullopt);
  s.quotas.nodes = limit("quotas.defaults.node_count", std::nullopt);
  s.quotas.relationships = limit("quotas.defaults.relationship_count", std::nullopt);
  s.quotas.graph_bytes = limit("quotas.defaults.graph_storage_bytes", std::nullopt);
  s.quotas.retry_after_seconds = whole("quotas.retry_after_seconds");
  s.plans = plans_of(*this);
  s.backup.enabled = flag("backup.enabled");
  s.backup.directory = text("backup.backup_dir");
  s.backup.per_user_max = size("backup.max_backups_per_user");
  s.backup.age_hours_max = number("backup.max_backup_age_hours");
  s.backup.compression_level = flag("backup.compression_enabled") ? whole("backup.compression_level") : 0;
  s.backup.upload_bytes_max = std::uint64_t{size("backup.max_upload_mb")} << 20;
  s.backup.unpacked_bytes_max = std::uint64_t{size("backup.max_unpacked_gb")} << 30;
  s.backup.scrub_interval_hours = number("backup.scrub_interval_hours");
  s.backup.read_bytes_per_second_max = std::uint64_t{size("backup.max_mb_per_second")} << 20;
  s.backup.shared = flag("backup.shared");
  s.backup.counts = flag("quotas.count_backups");
  s.tenancy.idle_hibernate_seconds = whole("tenancy.idle_hibernate_seconds");
  s.tenancy.delete_grace_seconds = whole("tenancy.delete_grace_seconds");
  s.tenancy.export_dir = text("tenancy.export_dir");
  s.security.ip.enabled = flag("security.ip.enabled");
  s.security.ip.allow_by_default = text("security.ip.default_policy") == "allow";
  s.security.ip.allow_private = flag("security.ip.allow_private");
  s.security.ip.allow_localhost = flag("security.ip.allow_localhost");
  s.security.ip.allowlist = networks_of(list("security.ip.global_allowlist"));
  s.security.ip.blocklist = networks_of(list("security.ip.global_blocklist"));
  s.security.forwarding = {networks_of(list("security.trusted_proxies")), text("security.forwarded_header")};
  s.security.proxy_protocol = list("security.proxy_protocol");
  s.graphql.enabled = flag("graphql.enabled");
  s.graphql.graphiql = flag("graphql.graphiql");
  s.graphql.introspection = flag("graphql.introspection");
  s.graphql.depth_max = size("graphql.max_depth");
  s.graphql.complexity_max = size("graphql.max_complexity");
  const auto& audit = get("audit.enabled");
  s.audit.enabled = audit.set ? audit.boolean : s.cluster.enabled || s.auth.enabled;
  s.metering.retain_days = whole("metering.retain_days");
  s.metering.report_retain_days = whole("metering.report_retain_days");
  s.audit.dir = text("audit.dir");
  s.audit.retain_days = whole("audit.retain_days");
  s.audit.on_failure = text("audit.on_failure");
  s.audit.signing_key_file = text("audit.signing_key_file");
  s.mcp.enabled = flag("mcp.enabled") && flag("mcp.http.enabled") && flag("api.mcp.enabled");
  s.mcp.graph_writes = flag("mcp.graph_writes");
  if (s.mcp.enabled)
    s.mcp.oauth = {text("mcp.oauth.issuer"), text("mcp.oauth.resource"), text("mcp.oauth.tenant_claim"), text("mcp.oauth.scope_claim"),
                   "waggle:" + text("mcp.oauth.requested_scope"), number("mcp.oauth.key_refresh_seconds")};
  s.mcp.require_session = flag("mcp.require_session");
  s.mcp.session_idle_seconds = number("mcp.session_idle_seconds");
  s.mcp.sessions_per_tenant_max = size("mcp.max_sessions_per_tenant");
  s.mcp.call_seconds_max = std::min(number("mcp.request_timeout"), number("mcp.http.timeout_seconds"));
  s.mcp.calls_per_tenant_max = size("mcp.http.max_concurrent_requests_per_tenant");
  s.mcp.rates = {static_cast<std::uint64_t>(number("mcp.rate_limits.requests_per_minute")),
                 static_cast<std::uint64_t>(number("mcp.rate_limits.requests_per_hour")), 0};
  s.mcp.allowed_origins = list("mcp.allowed_origins");
  s.graph = {size("graph.query_memory_mb") << 20, whole("graph.transaction_idle_seconds")};
  s.bolt = {text("bolt.listen"), text("bolt.advertise"), text("bolt.agent")};
  s.upgrade.finalize_after_seconds = whole("upgrade.finalize_after_seconds");
  s.qdrant = {flag("qdrant.enabled"), text("qdrant.listen"), text("qdrant.compat_version"), text("qdrant.api_key")};
  return s;
}

bucket_settings bucket_settings_of(const config& loaded, const std::string& s3) {
  // A session token is valid only with the key that it was issued for.
  const bool foreign_token = loaded.origin(s3 + ".session_token").place == "AWS_SESSION_TOKEN" &&
                             loaded.origin(s3 + ".access_key_id").place != "AWS_ACCESS_KEY_ID";
  s3_credentials credentials{loaded.text(s3 + ".access_key_id"), loaded.text(s3 + ".secret_access_key"),
                             foreign_token ? "" : loaded.text(s3 + ".session_token")};
  const auto part_mb = s3 == "archive.s3" ? 8 : loaded.number(s3 + ".part_mb");  // the archive has no multipart uploads
  return {loaded.text(s3 + ".endpoint"), loaded.text(s3 + ".bucket"), loaded.text(s3 + ".region"), loaded.text(s3 + ".prefix"),
          std::move(credentials), loaded.text(s3 + ".credentials_file"), loaded.text(s3 + ".profile"), loaded.flag(s3 + ".path_style"),
          static_cast<std::size_t>(part_mb) << 20, s3};
}

cluster_backup_settings cluster_backups_of(const config& from) {
  return {from.text("backup.cluster_dir"), from.number("backup.cluster_every_hours"), static_cast<std::size_t>(from.number("backup.cluster_keep"))};
}

std::string config::dump() const {
  std::string out;
  for (const auto& [path, spec] : keys()) {
    const auto& key = *spec;
    const auto& [value, origin] = at(path);
    const bool secret = key.kind == value_kind::secret || key.kind == value_kind::secret_list;
    // A masked secret must not be loadable as a secret.
    if (secret && (!value.text.empty() || !value.list.empty())) out += "# ";
    out.append(path).append(": ").append(format_value(key, value));
    if (!key.unit.empty() && value.set)
      out.append("  # ").append(key.unit).append(",");
    else
      out += "  #";
    out.append(" ").append(to_string(origin.layer));
    if (!origin.place.empty()) out.append(" ").append(place_of(origin));
    out += '\n';
  }
  return out;
}

std::string mode_of(const settings& config) {
  const auto word = [](bool on) { return on ? "true" : "false"; };
  return std::string("auth.enabled=") + word(config.auth.enabled) + " cluster.enabled=" + word(config.cluster.enabled) +
         " HiveHub=" + word(config.hub.enabled);
}

}  // namespace waggle
