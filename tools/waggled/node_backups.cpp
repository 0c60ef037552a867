// Backups and copies of the node's tenants.
#include "actors/backup/key_rotation.hpp"
#include "tools/waggled/node.hpp"

namespace waggle {

result<void> node::open_backups() {
  tenancy_->exports = std::make_unique<export_files>(*runtime_, std::filesystem::absolute(config_.tenancy.export_dir), cluster_->rpc.get());
  if (card_) cluster_->listener->answer_about_exports([this](std::uint64_t, std::string question) { return tenancy_->exports->answer(std::move(question)); });
  if (config_.cluster.enabled) {
    auto write_down = [this](const copy_job& job) {
      if (access_->audit) access_->audit->record_done("TENANT_COPIED", "tenant.migrate", job.from, outcome_of(job));
    };
    tenancy_->copies = std::make_unique<tenant_copies>(tenant_copies::parts{*services_, *data_->entries, *data_->records, data_->usage->limits, known_.standings, *tenancy_->expiry, metrics_,
                                                                   std::filesystem::absolute(config_.tenancy.export_dir), std::move(write_down), *data_->jobs, *data_->grants});
  }
  const auto& config = config_.backup;
  tenancy_->history = std::make_unique<history_upkeep>(*services_, *data_->entries, kept_.past);
  tenancy_->old_graphs = std::make_unique<graph_migration>(*services_, *data_->entries, *data_->db, request_settings(config_));
  tenancy_->keeper->publish_key_links_by([this]() -> boost::asio::awaitable<result<void>> {
    const auto archived = co_await tenancy_->archive->publish_key_links();
    const auto beside_backups = co_await publish_key_links(*runtime_, kept_.cluster.directory, tenancy_->s3.get());
    co_return archived ? beside_backups : archived;
  });
  if (!config.enabled) return {};
  archive_reader::bounds bounds;
  bounds.unpacked_bytes_max = config.unpacked_bytes_max;
  bounds.payload_bytes_max = config_.limits.payload_bytes_max;
  bounds.defaults = config_.collections;
  open_cluster_backups(bounds);
  auto when_removed = [this](const tenant_id& user, const std::string& backup) {
    rest::count_backup_operation(metrics_, "expire", true);
    if (access_->audit) access_->audit->record_retirement(user, backup);
  };
  auto when_run = [this](const backup_schedule& schedule) {
    const auto& last = schedule.last;
    if (access_->audit) access_->audit->record_done("BACKUP_SCHEDULED", "backup.create", schedule.user, last.backup_id.empty() ? "failed: " + last.error_code : "made: " + last.backup_id);
  };
  if (!kept_.bucket.endpoint.empty()) tenancy_->s3 = std::make_unique<bucket>(*runtime_, kept_.bucket, clock_, metrics_);
  tenancy_->backups = std::make_unique<backup_service>(backup_dependencies{
      *services_, *data_->entries, *data_->records, data_->usage->limits, *data_->grants, *data_->jobs, metrics_, known_.members,
      cluster_->rpc.get(), tenancy_->s3.get(), config, bounds, when_removed, when_run, [this] { return known_.restoring.on(); },
      std::bind_front(&ended_points::spare, tenancy_->expiry.get()), std::bind_front(&archive_service::view, tenancy_->archive.get())});
  auto* backups = tenancy_->backups.get();
  data_->db->archive_snapshots_in(backups->archive);
  tenancy_->migration->archive_snapshots_in(backups->archive);
  if (tenancy_->copies) tenancy_->copies->archive_snapshots_in(backups->archive);
  if (card_) cluster_->listener->answer_about_backups(std::bind_front(&backup_service::answer, backups));
  if (tenancy_->s3) state_.bucket_failing = [backups] { return backups->offsite.bucket_failures() > 0; };
  tenancy_->keeper->end_backups_by(std::bind_front(&backup_service::end_all, backups));
  tenancy_->keeper->sweep_backups_by(std::bind_front(&backup_upkeep::sweep, &backups->upkeep));
  return {};
}

void node::open_cluster_backups(archive_reader::bounds bounds) {
  tenancy_->cluster_backups = std::make_unique<cluster_keeper>(
      cluster_keeper::parts{*services_, *data_->entries, *data_->records, *data_->roll, cluster_->rpc.get(), known_.members, kept_.cluster, std::move(bounds),
                            state_.node_id, metrics_, known_.restoring, *data_->jobs, *data_->grants});
  if (cluster_->rpc) cluster_->listener->answer_about_cluster_backups([this](std::uint64_t, std::string question) { return tenancy_->cluster_backups->answer(std::move(question)); });
}

}  // namespace waggle
