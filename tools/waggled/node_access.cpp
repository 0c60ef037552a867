// Chooses the authenticator, and connects HiveHub.
#include <filesystem>
#include <fstream>

#include "base/log.hpp"
#include "base/uuid.hpp"
#include "cluster/control/peer_card.hpp"
#include "net/identity/hub_authenticator.hpp"
#include "net/identity/local_authenticator.hpp"
#include "net/identity/sdk_authenticator.hpp"
#include "tools/waggled/node.hpp"

namespace waggle {
namespace {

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

/// HiveHub's SDK validates no keys, so a tenant needs the gateway or a local account.
void warn_if_nobody_can_enter(const settings& config) {
  const auto& inbound = config.inbound;
  const bool has_gateway = !inbound.secrets.empty() || !inbound.signing_secrets.empty() || inbound.allow_literal_true;
  if (config.hub.sdk && !config.auth.enabled && !has_gateway)
    log_event(log_level::error, "hub",
              "No credential can enter this node. For HiveHub's gateway set hub.inbound.secrets, or "
              "hub.inbound.allow_literal_true with hub.inbound.allowed_peers; for keys set auth.enabled");
}

}  // namespace

result<void> node::open_door() {
  std::unique_ptr<local_authenticator> local;
  if (access_->identity) local = std::make_unique<local_authenticator>(*access_->identity, config_, clock_);
  if (!config_.hub.enabled) {
    if (local)
      access_->door = std::move(local);
    else
      access_->door = std::make_unique<open_loopback>();
    log_event(log_level::info, "hub", "Hub integration disabled");
    return {};
  }
  warn_if_nobody_can_enter(config_);
  auto hub = hub_door();
  if (!hub) return hub.error();
  if (local && config_.hub.sdk)
    access_->door = std::make_unique<sdk_authenticator>(std::move(local), std::move(*hub), *access_->hub);
  else if (local)
    access_->door = std::make_unique<local_beside_hub>(std::move(local), std::move(*hub));
  else
    access_->door = std::move(*hub);
  return {};
}

result<std::unique_ptr<authenticator>> node::hub_door() {
  if (auto opened = known_.inactive.open(*runtime_, *data_->records); !opened) return opened.error();
  auto hub = hub_client::make(config_.hub, clock_, known_.inactive, metrics_);
  if (!hub) return hub.error();
  access_->hub = std::move(*hub);
  auto door = hub_authenticator::make(*access_->hub, config_, clock_, metrics_);
  if (!door) return door.error();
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
