#include "actors/backup/backup_catalog.hpp"

#include <algorithm>
#include <tuple>

#include "actors/backup/suspended_job.hpp"
#include "storage/log/operation.hpp"

namespace waggle {

backup_reply<std::vector<backup_record>> backup_catalog::list(tenant_id user) {
  auto read = [this, user]() -> result<std::vector<backup_record>> {
    const auto records = with_.records.read(backups_space(user));
    if (!records) return records.error();
    std::vector<backup_record> all;
    for (const auto& record : *records) {
      auto one = decode_backup(*record.value);
      if (!one) return one.error();
      one->version = record.version;
      all.push_back(std::move(*one));
    }
    return all;
  };
  auto all = co_await run_blocking(with_.node.rt, std::move(read));
  if (!all) co_return all;
  {
    const std::lock_guard guard(lock_);
    for (const auto& [id, one] : unwritten_)
      if (one.user == user && std::ranges::none_of(*all, [&id = id](const auto& there) { return there.id == id; }))
        all->push_back(one);
  }
  std::ranges::sort(
      *all, [](const auto& a, const auto& b) { return std::tie(b.created_ms, a.id) < std::tie(a.created_ms, b.id); });
  co_return all;
}

backup_reply<backup_record> backup_catalog::find(tenant_id user, std::string id) {
  // First: a suspended backup that starts again is listed before its fence changes.
  result<std::vector<record_change>> fences = std::vector<record_change>();
  if (with_.peers) fences = co_await with_.read(std::string(backup_jobs_space));
  if (!fences) co_return fences.error();
  auto all = co_await list(user);
  if (!all) co_return all.error();
  for (auto& one : *all)
    if (one.id == id) co_return std::move(one);
  for (const auto& fence : *fences) {
    const auto job = fence.key == to_string(user) ? decode_suspended_job(*fence.value) : std::nullopt;
    const auto* request = job && job->id == id ? std::get_if<backup_wish>(&job->request) : nullptr;
    if (!request) continue;
    backup_record waiting;
    waiting.id = id;
    waiting.user = user;
    waiting.name = request->name;
    waiting.description = request->description;
    waiting.native = request->kind.native;
    waiting.created_ms = job->begun_ms;
    waiting.status = backup_status::creating;
    co_return waiting;
  }
  co_return failure(ec::backup_not_found);
}

backup_reply<backup_record> backup_catalog::find_made(tenant_id user, std::string id) {
  auto made = co_await find(user, std::move(id));
  if (made && made->status == backup_status::failed) co_return failure(ec::backup_not_found);
  // Whoever asks again hears what was said the first time.
  if (made && made->remote == backup_remote::stored) made->remote = backup_remote::pending;
  co_return made;
}

backup_catalog::reservations& backup_catalog::reservations_of(const tenant_id& user) {
  const std::lock_guard guard(lock_);
  return reserved_[user];
}

std::string backup_catalog::running_job(const tenant_id& user) const {
  const auto job = with_.jobs.find(backup_slot(user));
  return job ? job->id : std::string();
}

backup_reply<std::uint64_t> backup_catalog::bytes_due(tenant_id user, reservations& of) {
  constexpr std::int64_t upload_pause_us_max = 3'600'000'000;
  std::uint64_t bytes = 0;
  if (!with_.backup.counts) co_return bytes;
  // Before the records are read: a job writes its record before it ends.
  if (of.job.id != running_job(user)) of.job.bytes = 0;
  if (with_.node.time.steady_us() - of.upload.renewed_us > upload_pause_us_max) of.upload.bytes = 0;
  const auto there = co_await list(user);
  if (!there) co_return there.error();
  for (const auto& one : *there) {
    bytes += one.bytes;
    if (one.version == 0) continue;  // it has no record yet
    if (one.id == of.job.id) of.job.bytes = 0;
    if (one.id == of.upload.id) of.upload.bytes = 0;
  }
  bytes += of.job.bytes + of.upload.bytes;
  co_return bytes;
}

backup_reply<void> backup_catalog::bill(tenant_id user, reservations& of, bool within_quota) {
  const auto bytes = co_await bytes_due(user, of);
  if (!bytes) co_return bytes.error();
  tenant_entries without_quotas(with_.node, with_.book, with_.stopping);
  auto& entries = within_quota ? with_.entries : without_quotas;
  auto held = co_await entries.hold(user, *bytes);
  if (!held && held.error().code == ec::quota_exceeded) {
    auto why = held.error();
    why.message = "Storage quota exceeded. Cannot create backup.";
    co_return why;
  }
  co_return held;
}

backup_reply<void> backup_catalog::hold(tenant_id user, std::uint64_t more, bool within_quota) {
  auto& of = reservations_of(user);
  const auto turn = co_await of.turn.acquire();
  of.job.id = running_job(user);
  of.job.bytes = more;
  if (of.upload.id == of.job.id) of.upload.bytes = 0;
  auto held = co_await bill(user, of, within_quota);
  if (!held) of.job.bytes = 0;
  co_return held;
}

backup_reply<void> backup_catalog::hold_upload(tenant_id user, const std::string& id, std::uint64_t bytes) {
  if (!with_.backup.counts) co_return result<void>();
  auto& of = reservations_of(user);
  const auto turn = co_await of.turn.acquire();
  if (bytes == 0 && of.upload.bytes == 0) co_return result<void>();
  const auto before = of.upload;
  of.upload.id = id;
  of.upload.bytes = bytes;
  of.upload.renewed_us = with_.node.time.steady_us();
  auto held = co_await bill(user, of, true);
  if (!held && bytes > 0) of.upload = before;
  co_return held;
}

backup_reply<void> backup_catalog::release_excess(tenant_id user, std::uint64_t billed) {
  auto& of = reservations_of(user);
  const auto turn = co_await of.turn.acquire();
  const auto bytes = co_await bytes_due(user, of);
  if (!bytes) co_return bytes.error();
  if (*bytes >= billed) co_return result<void>();
  co_return co_await with_.entries.hold(user, *bytes);
}

/// Not when it has been deleted meanwhile.
backup_reply<void> backup_catalog::write_down(backup_record backup) {
  put_record_op put{backups_space(backup.user), backup.id, encode_backup(backup), backup.version};
  co_return co_await with_.write(std::move(put));
}

void backup_catalog::add_pending(const backup_record& backup) {
  const std::lock_guard guard(lock_);
  unwritten_[backup.id] = backup;
}

void backup_catalog::end_pending(const std::string& id, bool failed) {
  const std::lock_guard guard(lock_);
  if (!failed) unwritten_.erase(id);
  if (const auto found = unwritten_.find(id); found != unwritten_.end()) found->second.status = backup_status::failed;
}

void backup_catalog::expire_failed(std::int64_t before_ms) {
  const std::lock_guard guard(lock_);
  std::erase_if(unwritten_, [&](const auto& one) {
    return one.second.status == backup_status::failed && one.second.created_ms < before_ms;
  });
}

}  // namespace waggle
