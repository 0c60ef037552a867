// What operators and HiveHub have decided about tenants, who has a part in an erasure, and where it is written down.
#include "tools/waggled/node.hpp"

namespace waggle {

result<void> node::open_tenants() {
  tenancy_->migration = std::make_unique<tenant_migration>(*services_, *data_->entries, *data_->records, data_->usage->limits, known_.standings,
                                                           *data_->jobs, *data_->grants);
  auto suspended = [this](const tenant_id& tenant) { return access_->door->suspended(tenant); };
  auto may_embed = [this, suspended](const tenant_id& tenant) {
    const auto state = known_.standings.state_of(tenant);  // an erased tenant may begin again
    return state != tenant_state::suspended && state != tenant_state::deleting && !suspended(tenant) && !known_.restoring.on();
  };
  tenancy_->embedding = std::make_unique<embedding_jobs>(embedding_jobs::parts{*services_, *groups_, *data_->db, *data_->grants, *data_->jobs, may_embed});
  tenancy_->census = std::make_unique<rest::tenant_census>(*runtime_, *data_->roll, *tenancy_->keeper, suspended, clock_);
  tenancy_->keeper->when_erased([this](const tenant_id& tenant, const tenant_standing& standing) {
    if (access_->hub) access_->hub->forget_keys_of(tenant);
    if (access_->audit) access_->audit->record_done("TENANT_ERASED", "tenant.cleanup", tenant, standing.receipt);
  });
  if (!kept_.offload_bucket.endpoint.empty()) tenancy_->offload_s3 = std::make_unique<bucket>(*runtime_, kept_.offload_bucket, clock_, metrics_);
  auto erased_ms = [this](const tenant_id& tenant) -> std::int64_t {
    const auto standing = known_.standings.find(tenant).standing;
    return standing.state == tenant_state::deleted ? standing.since_ms : 0;
  };
  tenancy_->offloads = std::make_unique<offload_service>(offload_service::parts{
      *services_, *data_->entries, *data_->db, *data_->grants, *data_->jobs, metrics_, tenancy_->offload_s3.get(), kept_.offload_idle_ms, kept_.offload_retention_ms,
      [this] { return known_.restoring.on(); }, erased_ms});
  tenancy_->keeper->delete_objects_by(std::bind_front(&offload_service::delete_garbage, tenancy_->offloads.get()));
  tenancy_->keeper->forget_by([this](const tenant_id& tenant) {
    front_->tenants->slow.forget(tenant);
    known_.plans.forget(tenant);
  });
  if (access_->identity) tenancy_->keeper->end_access_by([this](tenant_id tenant) { return access_->identity->erase_all_of(tenant); });
  if (auto opened = tenancy_->keeper->open(); !opened || !access_->hub) return opened;
  tenancy_->events = std::make_unique<hub_events>(*access_->hub, *tenancy_->keeper, *data_->records, known_.events, clock_, config_.tenancy.delete_grace_seconds);
  return tenancy_->events->open();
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
  auto log = audit_log::open(std::move(options), *kv_, clock_, metrics_);
  if (!log) return log.error();
  access_->log = std::move(*log);
  const bool blocks = config_.cluster.enabled && config_.audit.on_failure == "block";
  access_->audit = std::make_unique<rest::audit_trail>(*access_->log, clock_, blocks);
  access_->audit_records = std::make_unique<cluster_audit>(*runtime_, *groups_, cluster_->rpc.get(), *access_->log, config_.audit.dir);
  if (card_)
    access_->witness.reset(new audit_witness({*runtime_, *data_->records, known_.audit_ends, clock_, card_->member, config_.audit.dir,
                                              config_.audit.retain_days, [log = access_->log.get()] { return log->last(); }}, metrics_));
  return {};
}

}  // namespace waggle
