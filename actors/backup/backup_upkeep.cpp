#include "actors/backup/backup_upkeep.hpp"

#include <algorithm>

#include "actors/backup/snapshot_backups.hpp"
#include "base/log.hpp"
#include "storage/apply/account.hpp"

namespace waggle {
namespace {
constexpr std::chrono::seconds beat_every{1};
constexpr std::int64_t hour_us = 3'600'000'000;
constexpr std::chrono::hours young{1};  ///< a file that may still get its record

/// Users with a directory here, and the ids of all files in them but the youngest. `drop` is given parts, which a crash may have left.
std::map<tenant_id, std::set<std::string>> files_in(const std::filesystem::path& root,
                                                    const std::function<void(const tenant_id&, const std::filesystem::path& part, const std::string& id)>& drop) {
  std::map<tenant_id, std::set<std::string>> all;
  std::error_code ignored;
  for (const auto& directory : std::filesystem::directory_iterator(root, ignored)) {
    tenant_id user;
    if (!parse_uuid(directory.path().filename().string(), user.bytes)) continue;
    auto& ids = all[user];
    for (const auto& file : std::filesystem::directory_iterator(directory.path(), ignored)) {
      const auto id = file.path().filename().string().substr(0, 36);
      std::array<std::uint8_t, 16> parsed;
      const auto written = std::filesystem::last_write_time(file.path(), ignored);
      if (!parse_uuid(id, parsed) || std::filesystem::file_time_type::clock::now() - written < young) continue;
      if (file.path().extension() == ".part")
        drop(user, file.path(), id);
      else
        ids.insert(id);
    }
  }
  return all;
}
}  // namespace

void backup_upkeep::start() {
  with_.jobs.resume(job_class::backup, beat_every, [this] { return find_unfinished(); }, [this](durable_job& job) { return clear_up(job); });
  looked_us_ = with_.node.time.steady_us();
  with_.tasks.every(beat_every, [this] { return look_after_files(); });
}

boost::asio::awaitable<std::vector<tenant_id>> backup_upkeep::find_unfinished() {
  std::vector<tenant_id> users;
  if (const auto jobs = co_await with_.read(std::string(backup_jobs_space)))
    for (const auto& job : *jobs)
      if (tenant_id user; parse_uuid(job.key, user.bytes) && with_.groups.leads(user) && !resumer_.take(user, job)) users.push_back(user);
  co_return users;
}

/// A job on record that nobody works on: the node that did has died, or lost the lead.
backup_reply<void> backup_upkeep::clear_up(durable_job& job) {
  const auto user = job.slot.owner;
  // It may have come to its end just now.
  if (const auto left = co_await find_unfinished(); std::ranges::count(left, user) == 0) co_return result<void>();
  const auto who = co_await with_.grants.grant(user);
  if (!who) co_return who.error();
  backup_work mine{job, *who};
  auto done = co_await journal_.begin_job(user, nullptr, mine);
  if (done) done = co_await catalog_.hold(user, 0);
  if (done) done = co_await journal_.end_job(user, std::nullopt, nullptr, &mine);
  if (done)
    log_event(log_level::info, "backups", "what an interrupted backup or restore left was cleared away", {{"tenant", to_string(user)}});
  co_return done;
}

/// Only the accounts show an upload that was abandoned on another node.
boost::asio::awaitable<void> backup_upkeep::release_reservations() {
  std::map<tenant_id, std::uint64_t> billed;
  auto read = [this, &billed] {
    return visit_accounts(with_.node.kv, std::nullopt, [&billed](const tenant_id& user, const tenant_record& account) {
      if (account.backup_bytes > 0) billed.emplace(user, account.backup_bytes);
      return true;
    });
  };
  static_cast<void>(co_await run_blocking(with_.node.rt, std::move(read)));
  for (const auto& one : billed) {
    if (with_.stopping) co_return;
    if (with_.groups.leads(one.first)) static_cast<void>(co_await catalog_.release_excess(one.first, one.second));
  }
}

boost::asio::awaitable<void> backup_upkeep::look_after_files() {
  if (with_.node.time.steady_us() - looked_us_ <= hour_us) co_return;
  looked_us_ = with_.node.time.steady_us();
  auto drop = [this](const tenant_id& user, const std::filesystem::path& part, const std::string& id) {
    // What has waited long for its turn has an old file, too.
    const auto no_upload = uploads_.try_lock(user);
    const auto job = with_.jobs.find(backup_slot(user));
    if (no_upload && (!job || job->id != id)) backup_folder::drop(part);
  };
  auto look = [this, &drop] { return files_in(with_.folder.root(), drop); };
  auto users = co_await run_blocking(with_.node.rt, std::move(look));
  co_await release_reservations();
  if (!users) co_return;
  // Whoever leads a user looks after the backups, also when their files are elsewhere.
  auto read = [this] { return with_.records.spaces(backups_space_prefix); };
  const auto spaces = co_await run_blocking(with_.node.rt, std::move(read));
  if (!spaces) co_return;
  for (const auto& space : *spaces)
    if (tenant_id user; parse_uuid(space.substr(backups_space_prefix.size()), user.bytes)) users->try_emplace(user);
  catalog_.expire_failed(with_.node.time.unix_ms() - hour_us / 1000);
  std::erase_if(scrubbed_ms_, [&users](const auto& one) { return !users->contains(one.first); });
  for (const auto& [user, files] : *users) {
    if (with_.stopping) co_return;
    co_await look_after(user, files);
  }
}

boost::asio::awaitable<void> backup_upkeep::look_after(tenant_id user, const std::set<std::string>& files) {
  const bool leads = with_.groups.leads(user);
  const std::string none;
  if (leads)
    if (const auto mine = co_await with_.jobs.claim(backup_slot(user), wait_time(0))) co_await retention_.retire(user, none);
  const auto known = co_await catalog_.list(user);
  if (!known) co_return;
  auto strays = files;
  auto scrubbed = std::exchange(scrubbed_ms_[user], {});
  for (const auto& one : *known) {
    strays.erase(one.id);
    // A start forgets what was verified, so it counts from the backup's creation again.
    const auto scrub_ms = with_.backup.scrub_interval_hours * (hour_us / 1000), now_ms = with_.node.time.unix_ms();
    auto& last_ms = scrubbed_ms_[user][one.id] = std::min(now_ms, scrubbed.try_emplace(one.id, one.created_ms).first->second);
    if (leads && scrub_ms > 0 && last_ms < now_ms - scrub_ms && one.status == backup_status::active) {
      last_ms = now_ms;
      static_cast<void>(co_await files_.verify(one));
    }
    if (leads) co_await files_.have_two(one);
  }
  // In a directory of all nodes the others' files are no strays: who leads knows them.
  if (with_.backup.shared && !leads) co_return;
  auto remove = [this, user, &strays]() -> result<void> {
    for (const auto& id : strays)
      if (auto gone = with_.folder.remove(user, id); !gone) return gone;
    return {};
  };
  static_cast<void>(co_await run_blocking(with_.node.rt, std::move(remove)));
}

boost::asio::awaitable<result<void>> backup_upkeep::sweep(tenant_id user, std::int64_t unix_ms) {
  if (with_.backup.shared) co_return result<void>();
  auto look = [this, user, unix_ms] {
    const std::chrono::system_clock::time_point before{std::chrono::milliseconds(unix_ms)};
    std::vector<std::filesystem::path> old;
    std::error_code none;
    for (const auto& file : std::filesystem::directory_iterator(with_.folder.of(user), none))
      if (file.is_regular_file(none) && std::chrono::file_clock::to_sys(file.last_write_time(none)) < before) old.push_back(file.path());
    return old;
  };
  const auto old = co_await run_blocking(with_.node.rt, std::move(look));
  if (!old) co_return old.error();
  for (const auto& file : *old) {
    // That time is of another node's clock. A backup made since is a job before it has a file, and has its record when the job ends.
    const auto id = file.filename().string().substr(0, 36);
    const auto job = co_await journal_.find_job(user, id);
    const auto backup = co_await catalog_.find(user, id);
    if (backup || (job && job->state == job_state::running)) continue;
    if (backup.error().code != ec::backup_not_found) co_return backup.error();
    auto remove = [&file]() -> result<void> {
      backup_folder::drop(file);
      return std::filesystem::exists(file) ? failure::internal(file.string() + " can't be removed") : result<void>();
    };
    if (const auto gone = co_await run_blocking(with_.node.rt, std::move(remove)); !gone) co_return gone;
  }
  co_return result<void>();
}

backup_reply<std::shared_ptr<void>> backup_upkeep::end_all(tenant_context who, bool delete_them, const count_recorder& record) {
  const auto user = who.tenant();
  // Nothing can be done to a database that is damaged, and nothing need be: it goes as a whole.
  const auto done = [](const result<void>& what) { return what || what.error().code == ec::tenant_unavailable; };
  auto mine = co_await with_.jobs.preempt(backup_slot(user), backup_slot_patience);
  if (!mine) co_return failure(ec::conflict, "A backup or restore of this tenant did not stop in time; retry");
  if (const bool leads = co_await journal_.still_leads(user); !leads) co_return another_leads();
  if (auto dropped = co_await with_.entries.drop_all_aside(who); !done(dropped)) co_return dropped.error();
  auto clear = [this, user] { return with_.folder.remove_parts(user); };
  if (const auto cleared = co_await run_blocking(with_.node.rt, std::move(clear)); !cleared) co_return cleared.error();
  const std::string no_upload;
  if (const auto freed = co_await catalog_.hold_upload(user, no_upload, 0); !done(freed)) co_return freed.error();
  if (const auto ended = co_await journal_.end_job(user, std::nullopt, nullptr, nullptr); !ended) co_return ended.error();
  if (const auto forgotten = co_await journal_.forget_jobs(user); !forgotten) co_return forgotten.error();
  auto all = co_await catalog_.list(user);
  if (!all) co_return all.error();
  if (!delete_them) std::erase_if(*all, [](const backup_record& one) { return !is_snapshot_backup(one); });
  if (!delete_them && all->empty()) co_return mine;
  if (delete_them && !all->empty())
    if (const auto recorded = co_await record(all->size()); !recorded) co_return recorded.error();
  if (const bool leads = co_await journal_.still_leads(user); !leads) co_return another_leads();  // else these may have been made since
  for (const auto& one : *all)
    if (const auto gone = co_await retention_.forget(one); !gone) co_return gone.error();
  if (const auto held = co_await catalog_.hold(user, 0); !done(held)) co_return held.error();
  co_return mine;
}

}  // namespace waggle
