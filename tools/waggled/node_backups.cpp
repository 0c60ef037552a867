// Backups and copies of the node's tenants.
#include "tools/waggled/node.hpp"

namespace waggle {
namespace {
constexpr std::uint32_t keeps_backups = 4;  ///< peer_wire::speaks

boost::asio::awaitable<result<std::string>> refuse_question() { co_return failure(ec::bad_request); }
}

void node::open_backups() {
  services_->all_speak = [this](std::uint32_t speaks) { return !membership_ || membership_->who_lacks(speaks) == 0; };
  if (config_.cluster.enabled) {
    auto write_down = [this](const copy_job& job) {
      if (audit_) audit_->record_done("TENANT_COPIED", "tenant.migrate", job.from, outcome_of(job));
    };
    tenant_copies_ = std::make_unique<tenant_copies>(tenant_copies::parts{*services_, *ledger_, *records_, *overridden_, standings_, *ended_, metrics_,
                                                                   std::filesystem::absolute(config_.tenancy.export_dir), std::move(write_down)});
    tenants_->copies = tenant_copies_.get();
  }
  const auto& config = config_.backup;
  constexpr std::uint32_t keeps_history = 5;  // peer_wire::speaks
  history_ = std::make_unique<history_upkeep>(*services_, *ledger_, kept_.past, [this] { return services_->all_speak(keeps_history); });
  if (!config.enabled) return;
  if (lines_) {
    const backup_folder folder(config.directory);
    if (!config.shared) backup_copies_ = std::make_unique<backup_copies>(*runtime_, *lines_, members_, folder);
    backup_replicas_ = std::make_unique<backup_replicas>(*services_, *lines_, members_, *groups_, folder);
    backup_replicas_->write_by([this](backup_order order, std::shared_ptr<const kv_snapshot> at, std::shared_ptr<backup_replicas::errand> mine) {
      return backups_->write_for(std::move(order), std::move(at), std::move(mine));
    });
    peer_door_->answer_about_backups([this](std::uint64_t from, std::string question) -> boost::asio::awaitable<result<std::string>> {
      if (backup_replicas::is_asked(question)) return backup_replicas_->answer(from, std::move(question));
      if (backup_copies_) return backup_copies_->answer(from, std::move(question));
      return refuse_question();
    });
  }
  archive_reader::bounds bounds;
  bounds.unpacked_bytes_max = config.unpacked_bytes_max;
  bounds.payload_bytes_max = config_.limits.payload_bytes_max;
  bounds.defaults = config_.collections;
  open_cluster_backups(bounds);
  auto all_understand = [this] { return services_->all_speak(keeps_backups); };
  auto when_removed = [this](const tenant_id& user, const std::string& backup) {
    rest::count_backup_operation(metrics_, "expire", true);
    if (audit_) audit_->record_retirement(user, backup);
  };
  auto when_retired = [when_removed](const backup_record& backup) { when_removed(backup.user, backup.id); };
  if (!kept_.bucket.endpoint.empty())
    backup_bucket_ = std::make_unique<remote_copies>(*runtime_, kept_.bucket, clock_, metrics_, backup_folder(config.directory));
  backups_ = std::make_unique<backup_keeper>(backup_keeper::parts{*services_, *ledger_, *records_, *overridden_, config, std::move(bounds),
                                                                  backup_copies_.get(), metrics_, std::move(all_understand), std::move(when_retired),
                                                                  backup_bucket_.get(), backup_replicas_.get()});
  tenants_->backups = backups_.get();
  if (backup_bucket_) state_.bucket_failing = [this] { return backups_->bucket_failures() > 0; };
  auto when_run = [this](const backup_schedule& schedule) {
    const auto& last = schedule.last;
    if (audit_) audit_->record_done("BACKUP_SCHEDULED", "backup.create", schedule.user, last.backup_id.empty() ? "failed: " + last.error_code : "made: " + last.backup_id);
  };
  schedules_ = std::make_unique<backup_schedules>(
      backup_schedules::parts{*services_, *ledger_, *records_, *backups_, metrics_, std::move(when_run), std::move(when_removed),
                              [this] { return restoring_.on(); }});
  backups_->take_schedules(*schedules_);
  keeper_->end_backups_by([this](tenant_id tenant, bool delete_them) -> boost::asio::awaitable<result<std::shared_ptr<void>>> {
    // First, so that it begins nothing new.
    if (const auto gone = co_await schedules_->remove(tenant); !gone) co_return gone.error();
    co_return co_await backups_->end_all(tenant, delete_them);
  });
  keeper_->sweep_backups_by([this](tenant_id tenant, std::int64_t unix_ms) { return backups_->sweep(tenant, unix_ms); });
}

void node::open_cluster_backups(archive_reader::bounds bounds) {
  if (const auto records = records_->read(cluster_backups_space)) restoring_.take(*records);
  auto all_understand = [this] { return services_->all_speak(keeps_backups); };
  cluster_keeper_ = std::make_unique<cluster_keeper>(
      cluster_keeper::parts{*services_, *ledger_, *records_, *roll_, lines_.get(), members_, kept_.cluster, std::move(bounds),
                            state_.node_id, metrics_, std::move(all_understand), restoring_});
  tenants_->cluster_backups = cluster_keeper_.get();
  if (lines_) peer_door_->answer_about_cluster_backups([this](std::uint64_t, std::string question) { return cluster_keeper_->answer(std::move(question)); });
}

}  // namespace waggle
