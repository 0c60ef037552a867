// What operators and HiveHub have decided about tenants, and who has a part in an erasure.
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

}  // namespace waggle
