#include "actors/backup/snapshot_backups.hpp"

#include "actors/backup/snapshot_listing.hpp"
#include "actors/runtime/async_event.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/write_overlay.hpp"

namespace waggle {
namespace {
constexpr std::string_view snapshot_name_prefix = "snapshot ";

/// A client's request key has no line breaks.
std::string snapshot_backup_id(const backup_record& of) {
  return job_id_of(of.user, of.name + '\n' + std::to_string(of.created_ms) + '\n' + of.collections.front());
}

class backup_file_download final : public snapshot_download {
 public:
  backup_file_download(backup_files& files, backup_record backup) : files_(files), backup_(std::move(backup)) {}

  backup_reply<std::string> next_piece() override {
    constexpr std::uint64_t piece_bytes = 1U << 20;
    const auto length = std::min(piece_bytes, backup_.bytes - offset_);
    auto piece = co_await files_.read(backup_, offset_, length);
    if (piece) offset_ += length;
    co_return piece;
  }
  bool finished() const override { return offset_ == backup_.bytes; }

 private:
  backup_files& files_;
  const backup_record backup_;
  std::uint64_t offset_ = 0;
};

}  // namespace

bool is_snapshot_backup(const backup_record& backup) {
  return backup.name.starts_with(snapshot_name_prefix) && backup.collections.size() == 1 &&
         backup.id == snapshot_backup_id(backup);
}

backup_reply<precondition_op> snapshot_backups::save_all(tenant_context who, std::string collection, tenant_id keeper,
                                                         int deadline_ms) {
  const auto until_us = with_.node.time.steady_us() + std::int64_t{1000} * deadline_ms;
  auto read = [this, &who, &collection] { return list_stored_snapshots(with_.node, who, collection); };
  const auto stored = co_await with_.threads.run(who.tenant(), 0, read, with_.stopping);
  if (!stored) co_return stored.error();
  for (const auto& snapshot : stored->snapshots) {
    const auto saved = co_await save(who, keeper, *stored->seen.record, snapshot, until_us);
    if (!saved) co_return saved.error();
  }
  precondition_op unchanged;
  unchanged.snapshots = stored->seen.unchanged.snapshots;
  co_return unchanged;
}

backup_reply<void> snapshot_backups::save(tenant_context who, tenant_id keeper, collection_record of,
                                          snapshot_record snapshot, std::int64_t until_us) {
  constexpr std::chrono::milliseconds pause(100);
  const auto left_ms = [this, until_us] { return static_cast<int>((until_us - with_.node.time.steady_us()) / 1000); };
  backup_record about;
  about.user = keeper;
  about.name = std::string(snapshot_name_prefix) + snapshot.id;
  about.created_ms = snapshot.created_ms;
  about.collections.push_back(of.config.name);
  about.vectors = snapshot.points;
  about.native = true;
  about.id = snapshot_backup_id(about);
  auto made = co_await parts_.catalog.find_made(about.user, about.id);
  if (!made) {
    if (left_ms() <= 0) co_return failure(ec::deadline_exceeded);
    if (const auto room = co_await check_quota(about.user); !room) co_return room;
    making how = [this, who, of, snapshot](backup_record what, backup_work& mine, const begun_answer&) {
      return make(std::move(what), parts_.snapshots.download(who, of, snapshot), mine);
    };
    spared_backups nothing;
    made = co_await parts_.publisher.begin_making(about, std::move(how), std::move(nothing), std::nullopt, true,
                                                  left_ms(), false);
  }
  while (made && made->status == backup_status::creating) {
    if (left_ms() <= pause.count()) co_return failure(ec::deadline_exceeded);
    co_await sleep_for(pause);
    made = co_await parts_.catalog.find(about.user, about.id);
  }
  if (!made) co_return made.error();
  if (made->status == backup_status::active) co_return result<void>();
  co_return failure(ec::conflict, "backup " + made->id + " is " + std::string(name_of(made->status)));
}

/// A snapshot counts twice until its collection is gone, and a tenant at its quota must be able to delete.
backup_reply<void> snapshot_backups::check_quota(tenant_id owner) {
  const auto quota = co_await with_.entries.quota_of(owner);
  auto read = [this, owner] { return load_account(write_overlay(with_.node.kv), owner); };
  const auto account = co_await run_blocking(with_.node.rt, read);
  if (!account) co_return account.error();
  if (!quota.bytes || !*account || (*account)->now.bytes / 2 <= *quota.bytes) co_return result<void>();
  co_return failure(ec::conflict, "the tenant uses more than twice its storage quota");
}

backup_reply<backup_record> snapshot_backups::make(backup_record about, std::unique_ptr<snapshot_download> file,
                                                   backup_work& mine) {
  backup_job job;
  job.id = job.backup_id = about.id;
  job.user = about.user;
  job.collections = about.collections;
  job.begun_ms = with_.node.time.unix_ms();
  job.points = about.vectors;
  mine.part = with_.folder.own_part(about.user, about.id);
  if (const auto begun = co_await parts_.journal.begin_job(about.user, &job, mine); !begun) co_return begun.error();
  auto facts = co_await write_file(*file, mine);
  co_return co_await parts_.publisher.finish_job(std::move(about), std::move(facts), mine, job);
}

backup_reply<file_facts> snapshot_backups::write_file(snapshot_download& from, backup_work& mine) {
  constexpr int uncompressed = 0;
  const auto owner = mine.who.tenant();
  auto create = [this, owner, &mine]() -> result<std::unique_ptr<packed_output>> {
    if (auto made = with_.folder.prepare(owner); !made) return made.error();
    return packed_output::create(mine.part, uncompressed);
  };
  const auto out = co_await with_.threads.run(owner, 0, create, mine.stop);
  if (!out) co_return out.error();
  while (!from.finished()) {
    if (mine.stop) co_return failure(ec::shutting_down);
    const auto piece = co_await from.next_piece();
    if (!piece) co_return piece.error();
    auto write = [&out, &piece] { return (*out)->write(*piece); };
    if (const auto written = co_await with_.threads.run(owner, 0, write, mine.stop); !written)
      co_return written.error();
  }
  auto finish = [&out] { return (*out)->finish(); };
  co_return co_await with_.threads.run(owner, 0, finish, mine.stop);
}

backup_reply<std::vector<archived_snapshot>> snapshot_backups::list(tenant_id owner, std::string collection) {
  const auto all = co_await parts_.catalog.list(owner);
  if (!all) co_return all.error();
  std::vector<archived_snapshot> found;
  for (const auto& one : *all) {
    if (one.checksum.empty() || !is_snapshot_backup(one) || one.collections.front() != collection) continue;
    found.push_back({{one.name.substr(snapshot_name_prefix.size()), one.created_ms, one.vectors, one.bytes}, one});
  }
  co_return found;
}

backup_reply<void> snapshot_backups::restore(archived_snapshot saved, int deadline_ms) {
  restore_wish wish;
  wish.backup_id = saved.file.id;
  wish.overwrite = true;
  const auto report = co_await parts_.restorer.restore(saved.file.user, std::move(wish), deadline_ms);
  if (!report) co_return told(report.error(), ec::backup_restore_error);
  if (report->errors.empty()) co_return result<void>();
  co_return failure(ec::conflict, "Snapshot " + saved.snapshot.id + " was not restored: " + report->errors.front());
}

backup_reply<void> snapshot_backups::remove(archived_snapshot saved) {
  return parts_.retention.remove(saved.file.user, saved.file.id);
}

std::unique_ptr<snapshot_download> snapshot_backups::download(archived_snapshot saved) {
  return std::make_unique<backup_file_download>(parts_.files, std::move(saved.file));
}

}  // namespace waggle
