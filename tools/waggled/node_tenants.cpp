// What operators and HiveHub have decided about tenants, who has a part in an erasure, and where it is written down.
#include "tools/waggled/node.hpp"

namespace waggle {

result<void> node::open_tenants() {
  limits_source& limits = hub_limits_ ? static_cast<limits_source&>(*hub_limits_) : *limits_;
  overridden_ = std::make_unique<overridden_limits>(limits, standings_, clock_);
  migration_ = std::make_unique<tenant_migration>(*services_, *ledger_, *records_, *overridden_, standings_);
  keeper_->when_erased([this](const tenant_id& tenant, const tenant_standing& standing) {
    if (hub_) hub_->forget_keys_of(tenant);
    if (audit_) audit_->record_done("TENANT_ERASED", "tenant.cleanup", tenant, standing.receipt);
  });
  keeper_->forget_by([this](const tenant_id& tenant) { tenants_->slow.forget(tenant); });
  if (identity_) keeper_->end_access_by([this](tenant_id tenant) { return identity_->erase_all_of(tenant); });
  if (auto opened = keeper_->open(); !opened || !hub_) return opened;
  hub_events_ = std::make_unique<hub_events>(*hub_, *keeper_, *records_, events_seen_, clock_, config_.tenancy.delete_grace_seconds);
  return hub_events_->open();
}

/// Who was let in to what is written down.
result<void> node::open_audit() {
  if (!config_.audit.enabled) return {};
  audit_file_options options{config_.audit.dir, state_.node_id, config_.audit.retain_days};
  if (const auto& file = config_.audit.signing_key_file; !file.empty()) {
    auto key = audit_key::load_private(file);
    if (!key) return key.error();
    options.key = std::move(*key);
  }
  auto log = audit_log::open(std::move(options), clock_, metrics_);
  if (!log) return log.error();
  audit_log_ = std::move(*log);
  const bool blocks = config_.cluster.enabled && config_.audit.on_failure == "block";
  audit_ = std::make_unique<rest::audit_trail>(*audit_log_, clock_, blocks);
  return {};
}

}  // namespace waggle
