// What is done without being asked: clearing away what was interrupted, old backups, files that nobody knows, looking for damage.
#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "actors/backup/backup_keeper.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/log.hpp"

namespace waggle {
namespace {
constexpr std::chrono::seconds beat_every{1};
constexpr std::int64_t hour_us = 3'600'000'000;
constexpr std::chrono::hours young{1};  ///< a file that may still get its record

/// Users with a directory here, and the ids of all files in them but the youngest. `drop` is given parts, which a crash may have left.
std::map<tenant_id, std::set<std::string>> files_in(const std::filesystem::path& root,
                                                    const std::function<void(const std::filesystem::path& part, const std::string& id)>& drop) {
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
        drop(file.path(), id);
      else
        ids.insert(id);
    }
  }
  return all;
}
}  // namespace

void backup_keeper::start() {
  boost::asio::co_spawn(with_.node.rt.context(0), beat(), boost::asio::detached);
  if (with_.remote) boost::asio::co_spawn(with_.node.rt.context(0), send_away(), boost::asio::detached);
}

boost::asio::awaitable<void> backup_keeper::beat() {
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);
  auto looked_us = with_.node.time.steady_us();
  while (!stopping_) {
    co_await clear_up();
    if (with_.node.time.steady_us() - looked_us > hour_us) {
      looked_us = with_.node.time.steady_us();
      co_await look_after_files();
    }
    timer.expires_after(beat_every);
    co_await timer.async_wait(boost::asio::use_awaitable);
  }
}

/// Jobs on record that nobody works on: the node that did has died, or lost the lead.
boost::asio::awaitable<void> backup_keeper::clear_up() {
  auto read = [this] { return with_.records.read(backup_jobs_space); };
  const auto jobs = co_await run_blocking(with_.node.rt, std::move(read));
  if (!jobs) co_return;
  for (const auto& job : *jobs) {
    tenant_id user;
    if (!parse_uuid(job.key, user.bytes) || !with_.book.groups().leads(user)) continue;
    const auto mine = co_await take_turn(user, 0);
    if (!mine) continue;
    // It may have come to its end just now.
    auto again = [this] { return with_.records.read(backup_jobs_space); };
    const auto left = co_await run_blocking(with_.node.rt, std::move(again));
    if (!left || std::ranges::none_of(*left, [&job](const auto& one) { return one.key == job.key; })) continue;
    auto done = co_await begin_job(user, nullptr, *mine);
    if (done) done = co_await hold(user, 0);
    if (done) done = co_await end_job(user, std::nullopt, nullptr, mine.get());
    if (done)
      log_event(log_level::info, "backups", "what an interrupted backup or restore left was cleared away", {{"tenant", job.key}});
  }
}

boost::asio::awaitable<void> backup_keeper::look_after_files() {
  auto drop = [this](const std::filesystem::path& part, const std::string& id) {
    const std::lock_guard guard(busy_->lock);
    // What has waited long for its turn has an old file, too.
    const bool at_work = std::ranges::any_of(busy_->at_work, [&id](const auto& one) { return one.second->job == id; });
    if (at_work || std::ranges::any_of(busy_->uploads, [&id](const auto& one) { return one.second.busy && one.second.id == id; })) return;
    backup_folder::drop(part);
  };
  auto look = [this, &drop] { return files_in(folder_.root(), drop); };
  auto users = co_await run_blocking(with_.node.rt, std::move(look));
  if (!users) co_return;
  // Whoever leads a user looks after the backups, also when their files are elsewhere.
  auto read = [this] { return with_.records.spaces(backups_space_prefix); };
  const auto spaces = co_await run_blocking(with_.node.rt, std::move(read));
  if (!spaces) co_return;
  for (const auto& space : *spaces)
    if (tenant_id user; parse_uuid(space.substr(backups_space_prefix.size()), user.bytes)) users->try_emplace(user);
  {
    const auto hour_ago_ms = with_.node.time.unix_ms() - hour_us / 1000;
    const std::lock_guard guard(lock_);
    std::erase_if(unwritten_, [&](const auto& one) { return one.second.status == backup_status::failed && one.second.created_ms < hour_ago_ms; });
  }
  for (const auto& [user, files] : *users) {
    if (stopping_) co_return;
    co_await look_after(user, files);
  }
}

boost::asio::awaitable<void> backup_keeper::look_after(tenant_id user, const std::set<std::string>& files) {
  const bool leads = with_.book.groups().leads(user);
  const std::string none;
  if (leads)
    if (const auto mine = co_await take_turn(user, 0)) co_await retire(user, none);
  const auto known = co_await list(user);
  if (!known) co_return;
  auto strays = files;
  for (const auto& one : *known) {
    strays.erase(one.id);
    const auto scrub_us = with_.backup.scrub_interval_hours * hour_us;
    bool due = false;
    {
      const std::lock_guard guard(lock_);
      const auto [last, first] = scrubbed_us_.try_emplace(one.id, with_.node.time.steady_us());
      due = scrub_us > 0 && !first && with_.node.time.steady_us() - last->second > scrub_us;
      if (due) last->second = with_.node.time.steady_us();
    }
    if (due && leads && one.status == backup_status::active) static_cast<void>(co_await verify(one));
    if (leads) co_await have_two(one);
  }
  // In a directory of all nodes the others' files are no strays: who leads knows them.
  if (with_.backup.shared && !leads) co_return;
  auto remove = [this, user, &strays]() -> result<void> {
    for (const auto& id : strays)
      if (auto gone = folder_.remove(user, id); !gone) return gone;
    return {};
  };
  static_cast<void>(co_await run_blocking(with_.node.rt, std::move(remove)));
}

boost::asio::awaitable<result<void>> backup_keeper::sweep(tenant_id user, std::int64_t unix_ms) {
  if (with_.backup.shared) co_return result<void>();
  auto look = [this, user, unix_ms] {
    const std::chrono::system_clock::time_point before{std::chrono::milliseconds(unix_ms)};
    std::vector<std::filesystem::path> old;
    std::error_code none;
    for (const auto& file : std::filesystem::directory_iterator(folder_.of(user), none))
      if (file.is_regular_file(none) && std::chrono::file_clock::to_sys(file.last_write_time(none)) < before) old.push_back(file.path());
    return old;
  };
  const auto old = co_await run_blocking(with_.node.rt, std::move(look));
  if (!old) co_return old.error();
  for (const auto& file : *old) {
    // That time is of another node's clock. A backup made since is a job before it has a file, and has its record when the job ends.
    const auto id = file.filename().string().substr(0, 36);
    const auto job = co_await find_job(user, id);
    const auto backup = co_await find(user, id);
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

/// Whoever calls has the turn.
backup_keeper::reply<void> backup_keeper::check_room(tenant_id user, const spared_backups& spared) {
  if (spared.empty() || with_.backup.per_user_max == 0) co_return result<void>();
  const auto all = co_await list(user);
  if (!all) co_return all.error();
  std::size_t place = 1;  // the new one's
  for (const auto& one : *all)
    if (one.status != backup_status::failed && ++place > with_.backup.per_user_max && spared.contains(one.id))
      co_return failure(ec::forbidden, "There are backup.max_backups_per_user backups, and this key has no right to the one that would go");
  co_return result<void>();
}

/// Those that are too many or too old, but never the newest one, nor the newest that is whole. Whoever calls has the turn.
boost::asio::awaitable<void> backup_keeper::retire(tenant_id user, std::string but) {
  const auto all = co_await list(user);
  if (!all) co_return;
  const auto oldest_ms = with_.backup.age_hours_max == 0 ? 0 : with_.node.time.unix_ms() - with_.backup.age_hours_max * 3'600'000;
  std::multiset<std::string> needed;  // by others that add to them; those are newer, and go first
  for (const auto& one : *all) needed.insert(one.base_id);
  std::size_t kept = but.empty() ? 0 : 1;
  const auto whole = std::ranges::find(*all, backup_status::active, &backup_record::status);
  bool forgotten = false;
  for (const auto& one : *all) {
    if (one.id == but || one.status == backup_status::failed) continue;
    const bool too_many = with_.backup.per_user_max > 0 && kept >= with_.backup.per_user_max;
    if (kept == 0 || (whole != all->end() && one.id == whole->id) || needed.contains(one.id) || (!too_many && one.created_ms >= oldest_ms)) {
      ++kept;
      continue;
    }
    if (const auto gone = co_await forget(one); !gone) continue;
    forgotten = true;
    needed.erase(needed.find(one.base_id));
    with_.when_retired(one);
    log_event(log_level::info, "backups", "an old backup was deleted", {{"tenant", to_string(user)}, {"backup", one.id}});
  }
  if (forgotten) static_cast<void>(co_await hold(user, 0));
}

/// A node that kept it may have left, or was away when it was made.
boost::asio::awaitable<void> backup_keeper::have_two(backup_record backup) {
  if (!with_.others || backup.status != backup_status::active) co_return;
  std::erase_if(backup.nodes, [this](std::uint64_t node) { return !with_.others->is_member(node); });
  if (backup.nodes.size() > 1 || !with_.others->has_taker(backup)) co_return;
  if (const auto whole = co_await have_whole(backup); !whole) co_return;
  if (std::ranges::find(backup.nodes, with_.others->self()) == backup.nodes.end()) backup.nodes.push_back(with_.others->self());
  if (backup.nodes.size() < 2)
    if (const auto second = co_await with_.others->give(backup); second > 0) backup.nodes.push_back(second);
  static_cast<void>(co_await write_down(std::move(backup)));
}

}  // namespace waggle
