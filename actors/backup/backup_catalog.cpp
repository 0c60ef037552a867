#include "actors/backup/backup_catalog.hpp"

#include <algorithm>
#include <tuple>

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
  auto all = co_await list(user);
  if (!all) co_return all.error();
  for (auto& one : *all)
    if (one.id == id) co_return std::move(one);
  co_return failure(ec::backup_not_found);
}

backup_reply<backup_record> backup_catalog::find_made(tenant_id user, std::string id) {
  auto made = co_await find(user, std::move(id));
  if (made && made->status == backup_status::failed) co_return failure(ec::backup_not_found);
  // Whoever asks again hears what was said the first time.
  if (made && made->remote == backup_remote::stored) made->remote = backup_remote::pending;
  co_return made;
}

/// Reserves what a backup will take, or says what all of them take.
backup_reply<void> backup_catalog::hold(tenant_id user, std::uint64_t more) {
  std::uint64_t bytes = 0;
  if (with_.backup.counts) {
    const auto there = co_await list(user);
    if (!there) co_return there.error();
    bytes = more;
    for (const auto& one : *there) bytes += one.bytes;
  }
  auto held = co_await with_.entries.hold(user, bytes);
  if (!held && held.error().code == ec::quota_exceeded) {
    auto why = held.error();
    why.message = "Storage quota exceeded. Cannot create backup.";
    co_return why;
  }
  co_return held;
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
