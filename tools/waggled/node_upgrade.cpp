// The node's part in an upgrade: the gate at each stage of the start, and the service that finalizes.
#include "storage/format_gate.hpp"
#include "tools/waggled/node.hpp"
#include "tools/waggled/older_peers.hpp"

namespace waggle {

result<void> node::read_format_version() {
  known_.upgrade = std::make_unique<upgrade_registry>(config_.data_dir, clock_.unix_ms());
  return upgrade_registry::check_supported();
}

/// Before anything is written, so that a refused node can return to its release.
result<void> node::check_older_peers() {
  return known_.upgrade->may_be_below_floor() ? check_cluster_is_stopped(config_) : result<void>();
}

/// Before the store is opened: after that, only the file can tell that the directory was new.
result<void> node::pin_format_version() {
  constexpr std::uint64_t founder = 1;
  if (card_ && card_->member != founder) known_.upgrade->follow_cluster();
  // Older data waits for the upgrade service, because its release may still hold the store.
  if (!known_.upgrade->may_be_below_floor()) known_.upgrade->save();
  return {};
}

result<void> node::load_upgrade_state() {
  services_->all_speak = [this](std::uint32_t version) {
    return format_gate::allows(version) && (!card_ || known_.members.first_below(version) == 0);
  };
  const auto stored = data_->records->read(upgrade_space);
  if (!stored) return stored.error();
  known_.upgrade->take(*stored);
  return upgrade_registry::check_supported();
}

result<void> node::open_upgrade_service() {
  if (auto supported = upgrade_registry::check_supported(); !supported) return supported;  // The log is replayed now.
  data_->upgrade = std::make_unique<upgrade_service>(
      upgrade_service::parts{*runtime_, clock_, *known_.upgrade, *data_->records, *groups_->control().status,
                             known_.members, cluster_->rpc.get(), 1000 * config_.upgrade.finalize_after_seconds});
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

}  // namespace waggle
