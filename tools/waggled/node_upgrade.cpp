// The node's part in an upgrade: the gate at each stage of the start, and the service that finalizes.
#include "base/log.hpp"
#include "cluster/control/identity_copies.hpp"
#include "cluster/control/node_secrets.hpp"
#include "storage/format_gate.hpp"
#include "tools/waggled/node.hpp"

namespace waggle {

result<void> node::read_format_version() {
  known_.upgrade = std::make_unique<upgrade_registry>(config_.data_dir, clock_.unix_ms());
  return upgrade_registry::check_supported();
}

/// Before the store is opened: after that, only the file can tell where the data came from.
result<void> node::pin_format_version() {
  constexpr std::uint64_t founder = 1;
  if (card_ && card_->member != founder) known_.upgrade->follow_cluster();
  known_.upgrade->save();
  started_finalized_ = format_gate::allows(format_gate::newest);
  return {};
}

result<void> node::load_upgrade_state() {
  services_->all_speak = [this](std::uint32_t version) {
    return format_gate::allows(version) && (!card_ || known_.members.first_below(version) == 0);
  };
  const auto stored = data_->records->read(upgrade_space);
  if (!stored) return stored.error();
  known_.upgrade->load(*stored);
  return upgrade_registry::check_supported();
}

result<void> node::open_upgrade_service() {
  if (auto supported = upgrade_registry::check_supported(); !supported) return supported;  // The log is replayed now.
  data_->upgrade = std::make_unique<upgrade_service>(
      upgrade_service::parts{*runtime_, clock_, *known_.upgrade, *data_->records, *groups_->control().status,
                             known_.members, cluster_->rpc.get(), 1000 * config_.upgrade.finalize_after_seconds,
                             [this] { on_finalized(); }},
      started_finalized_);
  const auto gauge = [this](std::string_view name, std::string_view help, auto read) {
    metrics_.family(metric_kind::gauge, name, help).sampled({}, [this, read] {
      return static_cast<double>(read(data_->upgrade->status()));
    });
  };
  gauge("waggle_upgrade_finalized", "1 if the node may write its release's formats, 0 while it can be rolled back",
        [](const upgrade_status& status) { return status.active >= format_gate::newest; });
  gauge("waggle_upgrade_held", "1 if an operator has turned automatic finalization off",
        [](const upgrade_status& status) { return status.held; });
  gauge("waggle_upgrade_finalize_timestamp_seconds", "Unix time of the automatic finalization; 0 if none is scheduled",
        [](const upgrade_status& status) { return status.due_ms / 1000; });
  return {};
}

/// On the blocking pool, once the gate opens in a running node.
void node::on_finalized() {
  if (const auto encrypted = encrypt_node_secrets(config_.data_dir); !encrypted)
    log_event(log_level::error, "upgrade", "the node's secrets stay plaintext until its next start",
              {{"why", encrypted.error().log_text}});
  log_event(log_level::info, "upgrade", "the formats of this release are in use",
            {{"active_protocol", format_gate::newest}});
  copy_identity_files(std::filesystem::path(config_.data_dir) / "_node");
}

}  // namespace waggle
