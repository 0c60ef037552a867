// Chooses the authenticator, and connects HiveHub.
#include <filesystem>
#include <fstream>

#include "actors/identity/account_scopes.hpp"
#include "base/log.hpp"
#include "base/uuid.hpp"
#include "cluster/control/peer_card.hpp"
#include "net/identity/hub_authenticator.hpp"
#include "net/identity/local_authenticator.hpp"
#include "net/identity/sdk_authenticator.hpp"
#include "tools/waggled/learned_protocol.hpp"
#include "tools/waggled/node.hpp"

namespace waggle {
namespace {

/// An erased tenant keeps its record and account, and exists again only with a name, data or a credential.
boost::asio::awaitable<result<bool>> local_tenant_exists(const control_records& records, tenant_roll& roll,
                                                         account_board& accounts, tenant_id tenant) {
  const auto found = records.standings.find(tenant);
  const bool erased = found.standing.state == tenant_state::deleted && found.standing.name.empty();
  if (!erased && (found.version > 0 || accounts.bytes_of(tenant).value_or(0) > 0)) co_return true;
  if (has_records_of(*records.identities, tenant)) co_return true;
  const auto account = co_await roll.account(tenant);
  if (!account) co_return account.error();
  co_return account->has_value() && (!erased || (*account)->now.has_data());
}

/// Names this data in usage reports, for as long as it lives.
result<std::string> cluster_id_of(const std::string& data_dir) {
  const auto path = std::filesystem::path(data_dir) / "_node" / "cluster_id";
  std::string id;
  std::ifstream(path) >> id;
  std::array<std::uint8_t, 16> bytes;
  if (parse_uuid(id, bytes)) return id;
  id = new_uuid_v4();
  if (auto written = write_file(path, id + '\n'); !written) return written.error();
  return id;
}

/// Without a proof, anyone could send the gateway's headers. HiveHub's SDK validates no keys, so there a tenant needs
/// the gateway or a local account.
void warn_of_refused_credentials(const settings& config, hub_protocol protocol) {
  const auto& inbound = config.inbound;
  if (!inbound.secrets.empty() || !inbound.signing_secrets.empty() || inbound.allow_literal_true) return;
  const std::string remedy =
      "For HiveHub's gateway set hub.inbound.secrets, or "
      "hub.inbound.allow_literal_true with hub.inbound.allowed_peers";
  if (protocol == hub_protocol::sdk && !config.auth.enabled && config.mcp.oauth.issuer.empty())
    log_event(log_level::error, "hub", "No credential can enter this node. " + remedy + "; for keys set auth.enabled");
  else
    log_event(log_level::warn, "hub", "Service requests are refused. " + remedy);
}

}  // namespace

hub_detector& node::open_detector() {
  auto adopt = [this](hub_protocol protocol) {
    keep_learned_protocol(config_, protocol);
    log_event(log_level::info, "hub", "HiveHub's protocol is known", {{"protocol", name_of(protocol)}});
    warn_of_refused_credentials(config_, protocol);
  };
  access_->detector = std::make_unique<hub_detector>(*runtime_, config_.hub, clock_, adopt);
  return *access_->detector;
}

result<void> node::open_door() {
  std::unique_ptr<local_authenticator> local;
  const auto exists = [this](tenant_id tenant) { return local_tenant_exists(known_, *data_->roll, accounts_, tenant); };
  const auto awaits_keys = [this] { return tenancy_->archive->lacks_keys(); };
  if (access_->identity)
    local = std::make_unique<local_authenticator>(*access_->identity, config_, clock_, exists, awaits_keys);
  if (!config_.hub.enabled) {
    if (local)
      access_->door = std::move(local);
    else
      access_->door = std::make_unique<open_loopback>();
    log_event(log_level::info, "hub", "Hub integration disabled");
    return {};
  }
  auto hub = hub_door();
  if (!hub) return hub.error();
  if (local)
    access_->door = std::make_unique<sdk_authenticator>(std::move(local), std::move(*hub), *access_->hub);
  else
    access_->door = std::move(*hub);
  return {};
}

result<std::unique_ptr<authenticator>> node::hub_door() {
  if (auto opened = known_.inactive.open(*runtime_, *data_->records); !opened) return opened.error();
  auto hub = hub_client::make(config_.hub, *access_->detector, clock_, known_.inactive, metrics_);
  if (!hub) return hub.error();
  access_->hub = std::move(*hub);
  if (auto opened = known_.plans.open(*runtime_, *data_->records); !opened) return opened.error();
  access_->hub->tell_plans_to(known_.plans);
  auto door = hub_authenticator::make(*access_->hub, config_, clock_, metrics_);
  if (!door) return door.error();
  if (auto started = access_->detector->start(read_learned_protocol(config_)); !started) return started.error();
  state_.hub_protocol_name = [this] { return std::string(name_of(access_->hub->protocol())); };
  state_.hub_fault = [this] { return std::string(access_->hub->fault()); };
  state_.hub_connection = [this] { return std::string(access_->hub->reachable() ? "connected" : "disconnected"); };
  log_event(log_level::info, "hub", "HiveHub integration initialized", {{"url", config_.hub.api_url}});
  log_event(log_level::warn, "hub",
            "compatibility with the live HiveHub is unproven: all of it is tested against mock-hub");
  auto cluster_id = cluster_id_of(config_.data_dir);
  if (!cluster_id) return cluster_id.error();
  auto erased = [this](const tenant_id& tenant) {
    if (known_.restoring.on()) return erasure::going_on;  // HiveHub was told all that comes back
    const auto state = known_.standings.state_of(tenant);
    return state == tenant_state::deleting  ? erasure::going_on
           : state == tenant_state::deleted ? erasure::done
                                            : erasure::none;
  };
  const bool stable_name = !card_ && !config_.cluster.node_id.empty();  // a container's host name changes
  data_->usage->connect(*access_->hub, {*cluster_id, state_.node_id, config_.hub.service_name, stable_name}, erased);
  state_.usage_fault = [this] { return data_->usage->unacked->fault(); };
  return std::unique_ptr<authenticator>(std::move(*door));
}

}  // namespace waggle
