// The rules that span keys: what a node refuses to start with (contract config.md §1). One function per concern, so
// that each rule can be read next to its reason.
#include <arpa/inet.h>
#include <strings.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <filesystem>

#include "auth/ip_address.hpp"
#include "base/names.hpp"
#include "base/url.hpp"
#include "config/config.hpp"
#include "config/s3_credentials.hpp"
#include "config/values.hpp"

namespace waggle {
namespace fs = std::filesystem;
namespace {
class rule_checker {
 public:
  rule_checker(const config& c, std::vector<config_problem>& problems) : c_(c), problems_(problems) {}

  void run() {
    cluster_mode_ = c_.flag("hub.enabled") || c_.flag("cluster.enabled");
    check_exposure();
    check_liveness();
    check_qdrant();
    check_bolt();
    check_peers();
    check_trust();
    check_cluster_mode();
    check_hub_trust();
    check_hub_protocol();
    check_hub_paths();
    check_tls();
    check_data_dir();
    check_numbers();
    check_lists();
    check_forwarding();
    check_proxy_protocol();
    check_mcp();
    check_oauth();
    check_audit();
    check_bucket("backup.s3");
    check_offload();
    check_archive();
    check_encryption();
  }

 private:
  void refuse(std::string_view key, std::string message) {
    const auto& o = c_.origin(key);
    const bool file = o.layer == config_layer::file;
    const bool standard = o.layer == config_layer::standard;
    problems_.push_back({standard ? ""
                         : file   ? o.place
                                  : std::string(to_string(o.layer)),
                         o.line, std::string(key), std::move(message)});
  }
  static bool loopback(std::string_view host) {
    if (host == "localhost") return true;
    in_addr v4{};
    in6_addr v6{};
    const std::string text(host);
    if (inet_pton(AF_INET, text.c_str(), &v4) == 1) return (ntohl(v4.s_addr) >> 24) == 127;
    return inet_pton(AF_INET6, text.c_str(), &v6) == 1 && IN6_IS_ADDR_LOOPBACK(&v6);
  }
  static bool any_address(std::string_view host) { return host == "0.0.0.0" || host == "::"; }

  /// Whoever can reach an open node owns its data.
  void check_exposure() {
    if (c_.text("server.host").empty())
      refuse("server.host", "must not be empty");
    else if (!loopback(c_.text("server.host")) && !c_.flag("auth.enabled") && !cluster_mode_)
      refuse("server.host", "'" + c_.text("server.host") +
                                "' is not a loopback address; without authentication a node only listens on loopback");
    const auto& required = c_.get("auth.require_authentication");
    if (required.set && !required.boolean && cluster_mode_)
      refuse("auth.require_authentication", "can't be false in multi-tenant mode");
    else if (required.set && !required.boolean && c_.flag("auth.enabled"))
      refuse("auth.require_authentication", "contradicts auth.enabled: true");
  }

  /// It says nothing but whether the node is up; still it is a listener.
  void check_liveness() {
    const auto& listen = c_.text("server.liveness.listen");
    if (listen.empty() || listen.starts_with("unix:/")) return;
    const auto host = listen_host(listen);
    if (!host)
      refuse("server.liveness.listen", "'" + listen + "' must be address:port, [address]:port or unix:/path");
    else if (!loopback(*host) && !c_.flag("auth.enabled") && !cluster_mode_)
      refuse("server.liveness.listen", "'" + *host + "' is not a loopback address; listening on it needs authentication");
  }

  void check_qdrant() {
    const auto& version = c_.text("qdrant.compat_version");
    const bool numbers = !version.empty() && version.find_first_not_of("0123456789.") == version.npos;
    if (!numbers || std::count(version.begin(), version.end(), '.') != 2)
      refuse("qdrant.compat_version", "'" + version + "' must be three numbers, as 1.18.0");
    check_qdrant_listener("qdrant.listen");
    check_qdrant_listener("qdrant.grpc_listen");
    if (c_.text("qdrant.api_key").empty()) return;
    if (cluster_mode_) refuse("qdrant.api_key", "can't be set in multi-tenant mode, where each tenant has keys of its own");
    if (!c_.flag("auth.enabled")) refuse("qdrant.api_key", "contradicts auth.enabled: false");
  }

  void check_bolt() {
    check_listener("bolt.listen");
    if (const auto& address = c_.text("bolt.advertise"); !address.empty() && !listen_host(address))
      refuse("bolt.advertise", "'" + address + "' must be host:port or [address]:port");
  }

  void check_qdrant_listener(const char* key) {
    check_listener(key);
    if (!c_.text(key).empty() && !c_.flag("qdrant.enabled")) refuse(key, "needs qdrant.enabled: true");
  }

  void check_listener(const char* key) {
    const auto& listen = c_.text(key);
    if (listen.empty()) return;
    const auto host = listen_host(listen);
    if (!host)
      refuse(key, "'" + listen + "' must be address:port or [address]:port");
    else if (!loopback(*host) && !c_.flag("auth.enabled") && !cluster_mode_)
      refuse(key, "'" + *host + "' is not a loopback address; listening on it needs authentication");
  }

  void check_peers() {
    // They go into the node's member record, which is JSON.
    for (const auto* key : {"cluster.node_id", "cluster.advertise"})
      if (!is_utf8(c_.text(key))) refuse(key, "must be UTF-8");
    const auto in_label = [](unsigned char c) { return std::isalnum(c) || c == '-' || c == '_' || c == '.'; };
    if (const auto& zone = c_.text("cluster.zone"); zone.size() > 63 || !std::ranges::all_of(zone, in_label))
      refuse("cluster.zone", "must be at most 63 letters, digits, '-', '_' and '.'");
    const auto& listen = c_.text("cluster.listen");
    const auto host = listen_host(listen);
    if (!host)
      refuse("cluster.listen", "'" + listen + "' must be address:port or [address]:port");
    else if (any_address(*host) && c_.text("cluster.advertise").empty())
      refuse("cluster.advertise", "must give the address at which other nodes reach this one, because cluster.listen is a wildcard address");
    const auto& peers = c_.get("cluster.peers");
    if (!peers.list.empty() && c_.text("cluster.join_token_file").empty() && c_.text("cluster.join_secret").empty())
      refuse("cluster.peers", "needs cluster.join_token_file, or a valid cluster.join_secret or cluster.join_secret_file");
    if (peers.list.empty() && !c_.text("cluster.join_token_file").empty())
      refuse("cluster.join_token_file", "needs cluster.peers: the nodes to join");
    for (const auto& peer : peers.list)
      if (const auto other = listen_host(peer); host && loopback(*host) && other && !loopback(*other) && c_.text("cluster.advertise").empty())
        refuse("cluster.listen", "'" + listen + "' can't be reached from '" + peer + "'");
    if (of_several_nodes() && c_.text("hub.tenant_isolation") == "storage")
      refuse("hub.tenant_isolation", "can't be storage in a cluster; convert existing data with `wagglectl tenancy convert --to collection`");
  }

  bool of_several_nodes() const { return !c_.get("cluster.peers").list.empty() || c_.origin("cluster.listen").layer != config_layer::standard; }

  void check_encryption() {
    const bool file = !c_.text("tenancy.encryption.key_file").empty(), command = !c_.text("tenancy.encryption.key_command").empty();
    if (file && command) refuse("tenancy.encryption.key_command", "can't be combined with tenancy.encryption.key_file; set one of them");
    if (!c_.flag("tenancy.encryption.enabled")) return;
    if (!file && !command) refuse("tenancy.encryption.enabled", "needs tenancy.encryption.key_file or tenancy.encryption.key_command");
    if (!of_several_nodes() && c_.text("hub.tenant_isolation") != "storage")
      refuse("tenancy.encryption.enabled", "needs hub.tenant_isolation: storage on a single node, so that each tenant has its own files");
    if (c_.flag("backup.shared")) refuse("backup.shared", "can't be combined with tenancy.encryption.enabled: each node has its own keys");
    // A directory is encrypted in one way, and exports are plaintext.
    const auto directory = [this](std::string_view key) { return (std::filesystem::current_path() / c_.text(key) / "").lexically_normal(); };
    for (const std::string other : {"data_dir", "backup.backup_dir", "backup.cluster_dir"})
      if (directory("tenancy.export_dir") == directory(other)) refuse("tenancy.export_dir", "must differ from " + other + " with tenancy.encryption.enabled");
    if (directory("backup.cluster_dir") == directory("data_dir")) refuse("backup.cluster_dir", "must differ from data_dir with tenancy.encryption.enabled");
  }

  /// The address of "127.0.0.1:1" or "[::1]:1".
  static std::optional<std::string> listen_host(const std::string& listen) {
    const auto colon = listen.rfind(':');
    if (colon == listen.npos || colon == 0 || colon + 1 == listen.size()) return std::nullopt;
    const auto port = listen.substr(colon + 1);
    if (port.size() > 5 || port.find_first_not_of("0123456789") != port.npos || std::stoi(port) > 65535) return std::nullopt;
    auto host = listen.substr(0, colon);
    if (host.front() == '[' && host.back() == ']') host = host.substr(1, host.size() - 2);
    in_addr v4{};
    in6_addr v6{};
    const bool address = inet_pton(AF_INET, host.c_str(), &v4) == 1 || inet_pton(AF_INET6, host.c_str(), &v6) == 1;
    return address ? std::optional(host) : std::nullopt;
  }

  /// Exactly one says who a tenant is: HiveHub, or the node's own keys.
  void check_trust() {
    const bool local = c_.text("cluster.trust") == "local";
    if (local && c_.flag("hub.enabled")) refuse("cluster.trust", "local contradicts hub.enabled: true");
    if (local && !c_.flag("cluster.enabled")) refuse("cluster.trust", "local needs cluster.enabled: true");
    if (local && !c_.flag("auth.enabled")) refuse("cluster.trust", "local needs auth.enabled: true");
    // Local keys sign nothing.
    if (c_.flag("auth.enabled") && c_.text("hub.signing.required") == "all")
      refuse("hub.signing.required", "can't be all with auth.enabled");
    const auto& user = c_.text("auth.root_user");
    const bool named = std::all_of(user.begin(), user.end(), [](unsigned char c) {
      return std::isalnum(c) || c == '.' || c == '_' || c == '-' || c == '@';
    });
    if (c_.get("auth.root_user").set && (!named || user.size() < 3 || user.size() > 64))
      refuse("auth.root_user", "must be 3 to 64 letters, digits, '.', '_', '-' or '@'");
  }

  void check_cluster_mode() {
    if (!cluster_mode_) return;
    const bool local = c_.text("cluster.trust") == "local";
    if (!local && (c_.text("hub.api_url").empty() || !c_.get("hub.service_api_key").set))
      refuse("hub.service_api_key", "multi-tenant mode needs hub.api_url and hub.service_api_key (or cluster.trust: local)");
    const auto& isolation = c_.get("hub.tenant_isolation");
    if (isolation.set && isolation.text == "none" && !c_.flag("hub.allow_no_isolation"))
      refuse("hub.tenant_isolation", "none in multi-tenant mode needs hub.allow_no_isolation: true");
    if (!c_.flag("durability.fsync")) refuse("durability.fsync", "can't be false in multi-tenant mode");
    const auto& audit = c_.get("audit.enabled");
    if (audit.set && !audit.boolean) refuse("audit.enabled", "can't be false in multi-tenant mode");
    for (const std::string_view key :
         {"quotas.defaults.collection_count", "quotas.defaults.vector_count", "quotas.defaults.storage_bytes"})
      if (!c_.get(key).set && c_.origin(key).layer != config_layer::standard)
        refuse(key, "can't be unlimited in multi-tenant mode");
  }

  void check_hub_protocol() {
    if (c_.text("hub.protocol") != "sdk") return;
    for (const auto key : keys_that_exclude_sdk(c_))
      refuse(key, key == "hub.service_name" ? "must be vectorizer or nexus with hub.protocol: sdk"
                                            : "does not apply to hub.protocol: sdk; remove it");
  }

  /// A placeholder that the node does not fill in would be sent as it is.
  void check_hub_paths() {
    for (const std::string name : {"validate_key", "get_user", "get_quota", "check_quota", "report_usage", "ship_logs", "manage_keys"}) {
      const bool has_user = name != "validate_key" && name != "ship_logs" && name != "manage_keys";
      auto path = c_.text("hub.paths." + name);
      for (const std::string_view known : {"{service}", has_user ? "{user_id}" : ""})
        if (const auto at = path.find(known); at != path.npos) path.erase(at, known.size());
      if (path.find_first_of("{}") != path.npos)
        refuse("hub.paths." + name, std::string("has a placeholder that is not filled in; it takes {service}") + (has_user ? " and {user_id}, once each" : ", once"));
    }
  }

  void check_hub_trust() {
    if (c_.flag("hub.inbound.allow_literal_true") && c_.list("hub.inbound.allowed_peers").empty())
      refuse("hub.inbound.allow_literal_true", "needs hub.inbound.allowed_peers");
    if (c_.flag("hub.inbound.allow_user_header") && !c_.flag("hub.inbound.allow_literal_true") && c_.list("hub.signing.secrets").empty())
      refuse("hub.inbound.allow_user_header", "needs a proof: hub.inbound.allow_literal_true or hub.signing.secrets");
    const auto url = split_url(c_.text("hub.api_url"));
    if (!url) return refuse("hub.api_url", url.error().message);
    if (!url->tls && !c_.flag("hub.allow_plain_http") && !loopback(url->host))
      refuse("hub.api_url", "plain http off loopback needs hub.allow_plain_http: true");
  }

  void check_tls() {
    if (!c_.flag("server.tls.enabled")) return;
    for (const std::string_view key : {"server.tls.cert_path", "server.tls.key_path"})
      if (c_.text(key).empty())
        refuse("server.tls.enabled", "needs " + std::string(key));
      else if (::access(c_.text(key).c_str(), R_OK) != 0)
        refuse(key, "'" + c_.text(key) + "' can't be read");
    if (!c_.text("server.tls.client_ca_path").empty() &&
        ::access(c_.text("server.tls.client_ca_path").c_str(), R_OK) != 0)
      refuse("server.tls.client_ca_path", "'" + c_.text("server.tls.client_ca_path") + "' can't be read");
    check_own("server.tls.key_path");
  }

  /// A file with a secret.
  void check_own(std::string_view key) {
    struct stat about {};
    if (::stat(c_.text(key).c_str(), &about) == 0 && (about.st_mode & (S_IRWXO | S_IRWXG)))
      refuse(key, "must not be accessible by group or others (chmod 600)");
  }

  void check_data_dir() {
    const auto& path = c_.text("data_dir");
    if (path.empty()) return refuse("data_dir", "must not be empty");
    std::error_code error;
    const auto status = fs::status(path, error);
    if (fs::exists(status)) {
      if (!fs::is_directory(status))
        refuse("data_dir", "'" + path + "' is not a directory");
      else if (::access(path.c_str(), W_OK | X_OK) != 0)
        refuse("data_dir", "'" + path + "' is not writable");
      return;
    }
    // It will be created: the nearest directory that exists must allow it.
    auto parent = fs::absolute(path, error).parent_path();
    while (!parent.empty() && parent != parent.root_path() && !fs::exists(parent, error)) parent = parent.parent_path();
    if (!fs::is_directory(parent, error) || ::access(parent.c_str(), W_OK | X_OK) != 0)
      refuse("data_dir", "'" + path + "' can't be created: '" + parent.string() + "' is not a writable directory");
  }

  void check_numbers() {
    if (c_.number("backpressure.upsert_queue_high_water") > c_.number("backpressure.hard_limit"))
      refuse("backpressure.upsert_queue_high_water", "must not be higher than backpressure.hard_limit");
    if (c_.number("hub.circuit_breaker.open_seconds") > c_.number("hub.circuit_breaker.max_open_seconds"))
      refuse("hub.circuit_breaker.open_seconds", "must not be higher than hub.circuit_breaker.max_open_seconds");
    if (c_.number("cluster.heartbeat_ms") * 2 > c_.number("cluster.election_timeout_ms"))
      refuse("cluster.heartbeat_ms", "must be at most half of cluster.election_timeout_ms");
    // A nonce that is forgotten while its timestamp is still accepted could be replayed.
    if (c_.number("hub.signing.nonce_ttl_seconds") < 2 * c_.number("hub.signing.max_skew_seconds"))
      refuse("hub.signing.nonce_ttl_seconds", "must be at least twice hub.signing.max_skew_seconds");
  }

  static bool is_origin(std::string_view text) {
    if (text == "*") return true;
    const auto scheme = text.find("://");
    if (scheme == std::string_view::npos || scheme == 0) return false;
    const auto rest = text.substr(scheme + 3);
    return !rest.empty() && rest.find_first_of("/?#@ ,*") == std::string_view::npos;
  }

  void check_lists() {
    for (const std::string_view key : {"security.ip.global_allowlist", "security.ip.global_blocklist",
                                       "security.trusted_proxies", "hub.inbound.allowed_peers"})
      for (const auto& item : c_.list(key))
        if (!ip_network::parse(item)) refuse(key, "'" + item + "' is not an address or network (10.0.0.0/8)");
    if (!c_.list("security.ip.global_allowlist").empty() && c_.text("security.ip.default_policy") == "allow")
      refuse("security.ip.default_policy", "allow contradicts security.ip.global_allowlist, which would then keep nobody out; remove one of them");
    for (const std::string_view key : {"server.cors.allowed_origins", "mcp.allowed_origins"})
      for (const auto& item : c_.list(key))
        if (!is_origin(item)) refuse(key, "'" + item + "' is not an origin (https://app.example.com)");
    for (const auto& item : c_.list("server.allowed_hosts"))
      if (item.find_first_of("/@ *") != std::string::npos)
        refuse("server.allowed_hosts", "'" + item + "' is not a host name");
  }

  void check_proxy_protocol() {
    const auto& listeners = c_.list("security.proxy_protocol");
    for (const auto& name : listeners)
      if (name != "http" && name != "qdrant" && name != "grpc" && name != "bolt")
        return refuse("security.proxy_protocol", "'" + name + "' is not a listener; use http, qdrant, grpc or bolt");
    if (!listeners.empty() && c_.list("security.trusted_proxies").empty())
      refuse("security.proxy_protocol", "needs security.trusted_proxies, the peers that send the header");
  }

  void check_forwarding() {
    const auto& header = c_.text("security.forwarded_header");
    constexpr std::string_view marks = "!#$%&'*+-.^_`|~";  // of a token, RFC 9110 §5.6.2
    const bool token = std::all_of(header.begin(), header.end(), [&](unsigned char c) {
      return std::isalnum(c) || marks.find(static_cast<char>(c)) != std::string_view::npos;
    });
    if (header.empty() || !token) return refuse("security.forwarded_header", "'" + header + "' is not a header name");
    // RFC 7239 has another syntax: every request through a proxy would be refused.
    if (strcasecmp(header.c_str(), "Forwarded") == 0)
      refuse("security.forwarded_header", "must be a header that lists addresses, as X-Forwarded-For does");
  }

  void check_mcp() {
    const auto& tenants = c_.get("mcp.multi_tenant");
    if (tenants.set && tenants.boolean != cluster_mode_)
      refuse("mcp.multi_tenant",
             cluster_mode_ ? "can't be false in multi-tenant mode" : "can't be true outside multi-tenant mode");
    const auto& auth = c_.get("mcp.require_auth");
    const bool required = cluster_mode_ || c_.flag("auth.enabled");
    if (auth.set && auth.boolean != required)
      refuse("mcp.require_auth",
             required ? "can't be false with authentication" : "can't be true without auth.enabled");
  }

  void check_oauth() {
    if (c_.text("mcp.oauth.issuer").empty()) {
      for (const auto& key : config_keys())
        if (key.path.starts_with("mcp.oauth.") && key.path != "mcp.oauth.issuer" && !(c_.get(key.path) == default_value(key)))
          refuse(key.path, "needs mcp.oauth.issuer");
      return;
    }
    if (!cluster_mode_ && !c_.flag("auth.enabled")) refuse("mcp.oauth.issuer", "needs auth.enabled: true or multi-tenant mode");
    // OAuth clients sign nothing.
    if (c_.text("hub.signing.required") == "all") refuse("hub.signing.required", "can't be all with mcp.oauth.issuer");
    for (const auto* key : {"mcp.oauth.tenant_claim", "mcp.oauth.scope_claim"})
      if (c_.text(key).empty()) refuse(key, "must not be empty");
    check_oauth_url("mcp.oauth.issuer");
    const auto& resource = c_.text("mcp.oauth.resource");
    if (resource.empty()) return refuse("mcp.oauth.issuer", "needs mcp.oauth.resource, the URL at which clients reach /mcp");
    check_oauth_url("mcp.oauth.resource");
    if (const auto url = split_url(resource); url && !url->rest.ends_with("/mcp")) refuse("mcp.oauth.resource", "must end with /mcp");
  }

  /// Tokens travel to one, and the keys that they are checked with come from the other. Both are quoted in responses.
  void check_oauth_url(const char* key) {
    const auto& text = c_.text(key);
    const auto url = split_url(text);
    if (!url) return refuse(key, url.error().message);
    if (!url->tls && !loopback(url->host)) refuse(key, "needs https:// unless it is a loopback address");
    if (text.find_first_of("?#\"\\") != text.npos || std::ranges::any_of(text, [](unsigned char c) { return c > 127; }))
      refuse(key, "must be ASCII, without a query, a fragment, quotes or backslashes");
  }

  void check_audit() {
    if (c_.text("audit.dir").empty()) refuse("audit.dir", "must not be empty");
    const auto& key = c_.text("audit.signing_key_file");
    if (key.empty()) return;
    if (::access(key.c_str(), R_OK) != 0) refuse("audit.signing_key_file", "'" + key + "' can't be read");
    check_own("audit.signing_key_file");
  }

  /// Objects have tenants' data in them.
  void check_bucket(const std::string& s3) {
    const auto& url = c_.text(s3 + ".endpoint");
    const auto& bucket = c_.text(s3 + ".bucket");
    if (url.empty()) {
      if (!bucket.empty()) refuse(s3 + ".bucket", "needs " + s3 + ".endpoint");
      return;
    }
    const auto only = [](const std::string& text, std::string_view marks) {
      return std::ranges::all_of(text, [marks](unsigned char c) { return std::isalnum(c) || marks.find(static_cast<char>(c)) != marks.npos; });
    };
    const auto parts = split_url(url);
    if (!parts) refuse(s3 + ".endpoint", parts.error().message);
    if (parts && !parts->tls && !loopback(parts->host)) refuse(s3 + ".endpoint", "needs https:// unless it is a loopback address");
    if (bucket.empty()) refuse(s3 + ".endpoint", "needs " + s3 + ".bucket");
    if (!only(bucket, ".-")) refuse(s3 + ".bucket", "'" + bucket + "' is not the name of a bucket");
    if (const auto& file = c_.text(s3 + ".credentials_file"); !file.empty()) {
      if (const auto keys = read_s3_credentials(file, c_.text(s3 + ".profile")); !keys) refuse(s3 + ".credentials_file", keys.error().message);
    } else if (c_.text(s3 + ".access_key_id").empty() || !c_.get(s3 + ".secret_access_key").set) {
      refuse(s3 + ".endpoint", "needs " + s3 + ".access_key_id and " + s3 + ".secret_access_key, or " + s3 + ".credentials_file");
    }
    const auto& prefix = c_.text(s3 + ".prefix");
    if (!only(prefix, "._-/") || prefix.starts_with('/') || prefix.ends_with('/') || prefix.find("//") != prefix.npos)
      refuse(s3 + ".prefix", "'" + prefix + "' must be letters, digits, '.', '_', '-', with '/' between them");
    if (!only(c_.text(s3 + ".region"), "-") || c_.text(s3 + ".region").empty()) refuse(s3 + ".region", "must be a region, as eu-central-1");
  }

  void check_offload() {
    check_bucket("offload.s3");
    const bool has_bucket = !c_.text("offload.s3.endpoint").empty();
    if (!has_bucket && c_.number("offload.idle_seconds") != 0) refuse("offload.idle_seconds", "needs offload.s3.endpoint");
    if (has_bucket && !cluster_mode_) refuse("offload.s3.endpoint", "needs multi-tenant mode (cluster.enabled)");
  }

  void check_archive() {
    check_bucket("archive.s3");
    const auto& directory = c_.text("archive.dir");
    if (directory.empty()) return;
    if (!c_.text("archive.s3.endpoint").empty()) refuse("archive.dir", "can't be combined with archive.s3: a cluster has one archive");
    const auto whole = [](const std::string& path) { return (std::filesystem::current_path() / path / "").lexically_normal().string(); };
    if (whole(directory).starts_with(whole(c_.text("data_dir")))) refuse("archive.dir", "must be outside data_dir, on storage that survives the node");
  }

  const config& c_;
  std::vector<config_problem>& problems_;
  bool cluster_mode_ = false;
};
}  // namespace

std::vector<std::string_view> keys_that_exclude_sdk(const config& merged) {
  std::vector<std::string_view> keys;
  for (const std::string_view key : {"hub.paths.validate_key", "hub.paths.get_user", "hub.paths.get_quota",
                                     "hub.paths.check_quota", "hub.paths.report_usage", "hub.paths.manage_keys"})
    if (merged.text(key) != find_config_key(key)->fallback) keys.push_back(key);
  if (const auto& service = merged.text("hub.service_name"); service != "vectorizer" && service != "nexus")
    keys.emplace_back("hub.service_name");
  return keys;
}

void check_config_rules(const config& merged, std::vector<config_problem>& problems) {
  rule_checker(merged, problems).run();
}

}  // namespace waggle
