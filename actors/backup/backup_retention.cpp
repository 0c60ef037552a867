#include "actors/backup/backup_retention.hpp"

#include <algorithm>

#include "actors/backup/snapshot_backups.hpp"
#include "base/log.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/write_overlay.hpp"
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

backup_reply<void> backup_retention::remove(tenant_id user, std::string id, bool spare_last) {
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
  if (spare_last) {
    const auto now = co_await take_survey(user);
    if (!now) co_return now.error();
    if (plan_retention(now->backups, now->rules).last.contains(backup->id))
      co_return failure(ec::conflict, "Backup " + backup->id + " is the last backup of a collection");
  }
  if (const auto gone = co_await forget(*backup); !gone) co_return gone;
  co_return co_await catalog_.hold(user, 0);
}

backup_reply<backup_retention::survey> backup_retention::take_survey(tenant_id user) {
  auto all = co_await catalog_.list(user);
  if (!all) co_return all.error();
  survey now;
  now.backups = std::move(*all);
  std::erase_if(now.backups, [](const backup_record& one) {
    return one.status == backup_status::failed || is_snapshot_backup(one);
  });
  now.rules.count_max = with_.backup.per_user_max;
  if (with_.backup.age_hours_max != 0)
    now.rules.oldest_ms = with_.node.time.unix_ms() - with_.backup.age_hours_max * 3'600'000;
  if (now.backups.empty()) co_return now;
  const auto who = co_await with_.grants.grant(user);
  if (!who) co_return who.error();
  auto read = [this, &who] { return collections_of(write_overlay(with_.node.kv), tenant_keyspace(*who)); };
  const auto collections = co_await run_blocking(with_.node.rt, read);
  if (!collections) co_return collections.error();
  for (const auto& one : *collections) now.rules.collections.insert(one.config.name);
  co_return now;
}

backup_reply<void> backup_retention::check_room(tenant_id user, std::optional<std::vector<std::string>> collections,
                                                const spared_backups& spared) {
  if (with_.backup.per_user_max == 0) co_return result<void>();
  auto now = co_await take_survey(user);
  if (!now) co_return now.error();
  auto& [backups, rules] = *now;
  if (backups.size() < rules.count_max) co_return result<void>();
  backup_record coming;
  coming.id = "new";
  coming.collections = collections.value_or(std::vector(rules.collections.begin(), rules.collections.end()));
  backups.insert(backups.begin(), std::move(coming));
  const auto plan = plan_retention(backups, rules);
  // What an upload holds is not known yet, so the last backups among the older ones may cease to be that.
  const auto in_doubt =
      plan.expired.empty() ? rules.count_max : static_cast<std::size_t>(plan.expired.front() - backups.data());
  if (std::ranges::any_of(std::span(backups).subspan(in_doubt),
                          [&](const auto& one) { return spared.contains(one.id); }))
    co_return failure(ec::forbidden,
                      "backup.max_backups_per_user is reached, and this key may not delete the backup that would be "
                      "replaced; use a key that may");
  if (plan.last.size() > rules.count_max)
    co_return failure(ec::conflict,
                      "backup.max_backups_per_user (" + std::to_string(rules.count_max) +
                          ") is reached, and each backup is the last one of a collection; back up all collections "
                          "at once, or delete a backup");
  co_return result<void>();
}

boost::asio::awaitable<void> backup_retention::retire(tenant_id user, std::string but) {
  auto now = co_await take_survey(user);
  if (!now) co_return;
  const auto plan = plan_retention(now->backups, now->rules);
  bool forgotten = false;
  for (const auto* one : plan.expired) {
    if (one->id == but) continue;                               // a consolidated backup is as old as its contents
    if (const auto gone = co_await forget(*one); !gone) break;  // those that follow may be its bases
    forgotten = true;
    with_.when_removed(user, one->id);
    log_event(log_level::info, "backups", "an old backup was deleted",
              {{"tenant", to_string(user)}, {"backup", one->id}});
  }
  if (forgotten) static_cast<void>(co_await catalog_.hold(user, 0));
}

}  // namespace waggle
