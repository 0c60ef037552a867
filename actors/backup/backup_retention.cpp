#include "actors/backup/backup_retention.hpp"

#include <algorithm>

#include "base/log.hpp"
#include "storage/log/operation.hpp"

namespace waggle {

backup_reply<void> backup_retention::forget(const backup_record& backup) {
  erase_record_op erase{backups_space(backup.user), backup.id};
  std::vector<operation> changes{std::move(erase)};
  if (with_.remote || backup.remote != backup_remote::none)
    changes.emplace_back(put_record_op{std::string(bucket_leftovers_prefix) + to_string(backup.user), backup.id,
                                       encode_backup(backup), std::nullopt});
  if (const auto erased = co_await with_.records.write(std::move(changes), false); !erased) co_return erased;
  offsite_.send_soon(backup.user);
  files_.doubt(backup);
  catalog_.end_pending(backup.id, false);
  auto remove = [this, &backup] { return with_.folder.remove(backup.user, backup.id); };
  // A file that can't be removed now is one that nobody knows, and goes with those.
  if (const auto removed = co_await run_blocking(with_.node.rt, std::move(remove)); !removed)
    log_event(log_level::warn, "backups", "the file of a deleted backup is still there",
              {{"backup", backup.id}, {"why", removed.error().log_text}});
  if (with_.others) co_await with_.others->forget(backup);
  co_return result<void>();
}

backup_reply<void> backup_retention::remove(tenant_id user, std::string id) {
  const auto mine = co_await with_.jobs.claim(backup_slot(user), backup_slot_patience / 2);
  if (!mine) co_return backup_slot_taken();
  const auto backup = co_await catalog_.find(user, std::move(id));
  if (!backup) co_return backup.error();
  const auto all = co_await catalog_.list(backup->user);
  if (!all) co_return all.error();
  const auto above = std::ranges::find(*all, backup->id, &backup_record::base_id);
  if (above != all->end())
    co_return failure(ec::conflict,
                      "Backup " + above->id + " is an incremental backup based on this one; delete it first");
  if (const auto gone = co_await forget(*backup); !gone) co_return gone;
  co_return co_await catalog_.hold(user, 0);
}

backup_reply<void> backup_retention::check_room(tenant_id user, const spared_backups& spared) {
  if (spared.empty() || with_.backup.per_user_max == 0) co_return result<void>();
  const auto all = co_await catalog_.list(user);
  if (!all) co_return all.error();
  std::size_t place = 1;  // the new one's
  for (const auto& one : *all)
    if (one.status != backup_status::failed && ++place > with_.backup.per_user_max && spared.contains(one.id))
      co_return failure(ec::forbidden,
                        "backup.max_backups_per_user is reached, and this key may not delete the backup that would be "
                        "replaced; use a key that may");
  co_return result<void>();
}

/// Those that are too many or too old, but never the newest one, nor the newest that is whole.
boost::asio::awaitable<void> backup_retention::retire(tenant_id user, std::string but) {
  const auto all = co_await catalog_.list(user);
  if (!all) co_return;
  const auto oldest_ms =
      with_.backup.age_hours_max == 0 ? 0 : with_.node.time.unix_ms() - with_.backup.age_hours_max * 3'600'000;
  std::multiset<std::string> needed;  // by others that add to them; those are newer, and go first
  for (const auto& one : *all) needed.insert(one.base_id);
  std::size_t kept = but.empty() ? 0 : 1;
  const auto whole = std::ranges::find(*all, backup_status::active, &backup_record::status);
  // It may have the only copy of vectors that the later ones left out.
  const auto complete = std::ranges::find_if(
      *all, [](const backup_record& one) { return one.status == backup_status::active && one.lost_points.empty(); });
  if (complete != all->end()) needed.insert(complete->id);
  bool forgotten = false;
  for (const auto& one : *all) {
    if (one.id == but || one.status == backup_status::failed) continue;
    const bool too_many = with_.backup.per_user_max > 0 && kept >= with_.backup.per_user_max;
    if (kept == 0 || (whole != all->end() && one.id == whole->id) || needed.contains(one.id) ||
        (!too_many && one.created_ms >= oldest_ms)) {
      ++kept;
      continue;
    }
    if (const auto gone = co_await forget(one); !gone) continue;
    forgotten = true;
    needed.erase(needed.find(one.base_id));
    with_.when_removed(user, one.id);
    log_event(log_level::info, "backups", "an old backup was deleted",
              {{"tenant", to_string(user)}, {"backup", one.id}});
  }
  if (forgotten) static_cast<void>(co_await catalog_.hold(user, 0));
}

}  // namespace waggle
