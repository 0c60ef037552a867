// The continuous archive, and the services that have a part in it.
#include "actors/archive/directory_store.hpp"
#include "tools/waggled/node.hpp"

namespace waggle {

result<void> node::open_archive() {
  const auto& config = kept_.archive;
  std::string location;
  if (!config.directory.empty()) {
    location = std::filesystem::absolute(config.directory).lexically_normal().string();
    tenancy_->archive_store = std::make_unique<directory_store>(*runtime_, location);
  } else if (!config.bucket.endpoint.empty()) {
    location = "s3://" + config.bucket.bucket + "/" + config.bucket.prefix;
    tenancy_->archive_store = std::make_unique<bucket>(*runtime_, config.bucket, clock_, metrics_);
  }
  std::optional<archived_audit_log> audit;
  if (const auto* log = access_->log.get())
    audit = {config_.audit.dir, config_.audit.retain_days, [log] { return log->last(); }};
  tenancy_->archive = std::make_unique<archive_service>(archive_dependencies{
      *services_, *data_->entries, *data_->records, *data_->roll, known_.standings, known_.archive, *data_->jobs,
      metrics_, tenancy_->archive_store.get(), std::move(location), config.interval_ms, config.retention_ms,
      config_.backup.shared, config_.cluster.enabled, std::move(audit)});
  auto* archive = tenancy_->archive.get();
  state_.archive = archive;
  state_.archive_fault = [archive] { return archive->fault(); };
  if (archive->is_configured()) tenancy_->keeper->erase_archived_by(std::bind_front(&archive_service::erase, archive));
  return {};
}

}  // namespace waggle
