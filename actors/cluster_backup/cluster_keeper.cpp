// What there is, what is at work, and who does it when.
#include "actors/cluster_backup/cluster_keeper.hpp"

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "actors/runtime/jobs.hpp"
#include "actors/runtime/lanes.hpp"
#include "base/log.hpp"
#include "base/uuid.hpp"

namespace waggle {
namespace {
constexpr std::int64_t hour_ms = 3'600'000;
constexpr std::int64_t patience_us = 120'000'000;  ///< for somebody to lead a tenant
constexpr std::chrono::milliseconds look_again{20};

bool passes(ec code) {
  return code == ec::not_ready || code == ec::no_quorum || code == ec::shutting_down || code == ec::deadline_exceeded || code == ec::queue_full;
}

failure at_work(const cluster_job& other) {
  failure why(ec::conflict, "A " + std::string(name_of(other.kind)) + " of the cluster is at work");
  why.retry_after_seconds = 5;
  return why;
}
}  // namespace

cluster_keeper::cluster_keeper(parts with)
    : with_(std::move(with)),
      folder_(with_.config.directory),
      packer_({with_.node, with_.book, with_.roll, with_.bounds}),
      calls_(with_.node.rt, with_.lines, packer_, folder_),
      started_ms_(with_.node.time.unix_ms()) {
  const auto gauge = [this](std::string_view name, std::string_view help, std::function<double()> now) {
    with_.metrics.family(metric_kind::gauge, std::string(name), std::string(help)).sampled({}, std::move(now));
  };
  gauge("waggle_cluster_backup_success_timestamp_seconds", "When a backup of the whole cluster was last made; 0: never",
        [this] { return static_cast<double>(succeeded_ms_) / 1000; });
  gauge("waggle_cluster_backup_failed", "The last backup of the whole cluster failed", [this] { return failed_ ? 1.0 : 0.0; });
  gauge("waggle_cluster_backup_tenants_missing", "Tenants that the last backup of the whole cluster has not, for they can't be read",
        [this] { return static_cast<double>(missing_); });
  gauge("waggle_cluster_backup_overdue", "By backup.cluster_every_hours there should be a newer one", [this] { return overdue() ? 1.0 : 0.0; });
}

bool cluster_keeper::overdue() const {
  const auto every = with_.config.every_hours;
  return every > 0 && with_.node.time.unix_ms() - std::max<std::int64_t>(succeeded_ms_, started_ms_) > (every + 1) * hour_ms;
}

// ---- jobs -------------------------------------------------------------------------------------------------------------

cluster_keeper::reply<std::vector<cluster_job>> cluster_keeper::jobs() {
  auto read = [this]() -> result<std::vector<cluster_job>> {
    const auto records = with_.records.read(cluster_backups_space);
    if (!records) return records.error();
    std::vector<cluster_job> all;
    for (const auto& record : *records) {
      if (record.key == restoring_key || record.key == identity_key) continue;
      auto job = decode_cluster_job(*record.value);
      if (!job) return job.error();
      all.push_back(std::move(*job));
    }
    return all;
  };
  auto all = co_await run_blocking(with_.node.rt, std::move(read));
  if (!all) co_return all;
  const std::lock_guard guard(lock_);
  for (auto& job : *all)
    if (now_ && now_->job.id == job.id && job.state == job_state::running) {
      job.tenants = now_->tenants;
      job.tenants_done = now_->done;
    }
  co_return all;
}

/// Also when it did not last: whoever looks next says so.
cluster_keeper::reply<void> cluster_keeper::keep(const cluster_job& job) {
  std::vector<operation> changes{put_cluster_job(job)};
  co_return co_await with_.records.write(std::move(changes), false);
}

cluster_keeper::reply<cluster_job> cluster_keeper::begin(cluster_job_kind kind, std::string backup, std::uint64_t source, cluster_manifest manifest) {
  if (!with_.all_understand()) co_return failure(ec::conflict, "A node of an earlier version is in the cluster, which can't help with that");
  const auto others = co_await jobs();
  if (!others) co_return others.error();
  auto mine = std::make_shared<running>();
  auto& job = mine->job;
  for (const auto& other : *others) {
    if (other.state == job_state::running) co_return at_work(other);
    if (other.kind == kind) job.succeeded_ms = other.succeeded_ms;
  }
  job.id = kind == cluster_job_kind::backup ? backup : new_uuid_v4();
  job.kind = kind;
  job.backup = std::move(backup);
  job.node = calls_.self();
  job.begun_ms = with_.node.time.unix_ms();
  mine->source = source;
  mine->manifest = std::move(manifest);
  mine->tenants = job.tenants = mine->manifest.tenants.size();
  if (const auto other = co_await take_turn(mine)) co_return at_work(*other);
  const auto kept = co_await keep(job);
  if (!kept) {
    const std::lock_guard guard(lock_);
    now_ = nullptr;
    co_return kept.error();
  }
  boost::asio::co_spawn(with_.node.rt.context(0), run(mine), boost::asio::detached);
  co_return job;
}

/// None: it is `mine` now. Work that has ended on record may take a moment to leave.
boost::asio::awaitable<std::optional<cluster_job>> cluster_keeper::take_turn(turn mine) {
  constexpr int looks_max = 50;
  boost::asio::steady_timer pause(co_await boost::asio::this_coro::executor);
  std::optional<cluster_job> other;
  for (int look = 0; look < looks_max; ++look) {
    {
      const std::lock_guard guard(lock_);
      if (!now_) {
        now_ = mine;
        co_return std::nullopt;
      }
      other = now_->job;
    }
    pause.expires_after(look_again);
    co_await pause.async_wait(boost::asio::use_awaitable);
  }
  co_return other;
}

boost::asio::awaitable<void> cluster_keeper::run(turn mine) {
  auto job = mine->job;
  result<void> outcome;
  if (job.kind == cluster_job_kind::backup)
    outcome = co_await make(*mine);
  else if (job.kind == cluster_job_kind::verify)
    outcome = co_await check_all(*mine);
  else
    outcome = co_await bring_back(*mine);
  job.tenants = mine->tenants;
  job.tenants_done = mine->done;
  job.missing = mine->manifest.missing();
  job.end_with(outcome, !outcome && mine->stop && !stopping_, with_.node.time.unix_ms());
  const std::string_view what = name_of(job.kind);
  if (outcome)
    log_event(log_level::info, "backups", "work on a backup of the cluster is done", {{"kind", what}, {"backup", job.backup}, {"tenants", job.tenants}});
  else
    log_event(log_level::error, "backups", "work on a backup of the cluster did not succeed",
              {{"kind", what}, {"backup", job.backup}, {"why", job.error}, {"detail", outcome.error().log_text}});
  boost::asio::steady_timer pause(co_await boost::asio::this_coro::executor);
  auto kept = co_await keep(job);
  while (!kept && !stopping_) {
    pause.expires_after(std::chrono::seconds(1));
    co_await pause.async_wait(boost::asio::use_awaitable);
    kept = co_await keep(job);
  }
  const std::lock_guard guard(lock_);
  now_ = nullptr;
}

cluster_keeper::reply<cluster_job> cluster_keeper::cancel() {
  constexpr std::int64_t wait_us = 10'000'000;
  turn mine;
  {
    const std::lock_guard guard(lock_);
    mine = now_;
  }
  if (!mine) {
    auto all = co_await jobs();
    if (!all) co_return all.error();
    const auto last = std::ranges::max_element(*all, {}, &cluster_job::begun_ms);
    if (last == all->end()) co_return failure(ec::job_not_found);
    if (last->state == job_state::running) co_return at_work(*last);  // on a node that leads no more
    co_return std::move(*last);
  }
  mine->stop = true;
  const auto until_us = with_.node.time.steady_us() + wait_us;
  boost::asio::steady_timer pause(co_await boost::asio::this_coro::executor);
  while (true) {
    auto all = co_await jobs();
    if (!all) co_return all.error();
    const auto job = std::ranges::find(*all, mine->job.id, &cluster_job::id);
    if (job == all->end()) co_return failure(ec::job_not_found);
    if (job->state != job_state::running || with_.node.time.steady_us() > until_us) co_return std::move(*job);
    pause.expires_after(look_again);
    co_await pause.async_wait(boost::asio::use_awaitable);
  }
}

// ---- what there is ----------------------------------------------------------------------------------------------------

std::vector<std::uint64_t> cluster_keeper::nodes() const {
  std::vector<std::uint64_t> all{calls_.self()};
  if (with_.lines)
    for (const auto& member : with_.members.all())
      if (!member.removed && member.id != calls_.self()) all.push_back(member.id);
  return all;
}

cluster_keeper::reply<cluster_keeper::overview> cluster_keeper::list() {
  overview out;
  for (const auto node : nodes()) {
    auto some = co_await calls_.list(node);
    if (!some && node == calls_.self()) co_return some.error();
    if (!some) {
      out.silent.push_back(node);
      continue;
    }
    // Nodes that share a directory have the same ones.
    for (auto& one : *some)
      if (std::ranges::find(out.backups, one.id, &cluster_summary::id) == out.backups.end()) out.backups.push_back(std::move(one));
  }
  std::ranges::sort(out.backups, std::ranges::greater(), &cluster_summary::created_ms);
  co_return out;
}

cluster_keeper::reply<cluster_keeper::found> cluster_keeper::find(std::string backup) {
  std::array<std::uint8_t, 16> id;
  if (!parse_uuid(backup, id)) co_return failure(ec::backup_not_found);
  result<found> damaged = failure(ec::backup_not_found, "No node that answers has this backup in its backup.cluster_dir");
  for (const auto node : nodes()) {
    const cluster_file file{backup, cluster_file_kind::manifest};
    const auto first = co_await calls_.read(node, file, 0);
    if (!first) continue;
    const auto text = co_await calls_.read_all(node, file, nullptr);
    if (!text) co_return text.error();
    auto manifest = decode_manifest(*text);
    if (manifest && manifest->id == backup) co_return found{std::move(*manifest), node};
    damaged = manifest ? damaged_file(file.name()) : manifest.error();
  }
  co_return damaged;
}

cluster_keeper::reply<void> cluster_keeper::remove(std::string backup) {
  const auto all = co_await list();
  if (!all) co_return all.error();
  const auto there = std::ranges::find(all->backups, backup, &cluster_summary::id);
  if (there == all->backups.end()) co_return failure(ec::backup_not_found);
  const auto works = co_await jobs();
  if (!works) co_return works.error();
  for (const auto& job : *works)
    if (job.state == job_state::running && job.backup == backup) co_return at_work(job);
  co_return co_await calls_.remove(there->node, std::move(backup), false);
}

// ---- tenants ----------------------------------------------------------------------------------------------------------

std::optional<std::uint64_t> cluster_keeper::leader_of(const tenant_id& tenant) const {
  const auto& groups = with_.book.groups();
  const auto& home = groups.home_of(tenant);
  if (groups.leads(home)) return calls_.self();
  const std::uint64_t leader = home.status->leader;
  return leader == 0 || leader == calls_.self() ? std::nullopt : std::optional(leader);
}

cluster_keeper::reply<void> cluster_keeper::where_led(running& mine, tenant_id tenant, std::function<reply<void>(std::uint64_t)> what) {
  const auto until_us = with_.node.time.steady_us() + patience_us;
  boost::asio::steady_timer pause(co_await boost::asio::this_coro::executor);
  result<void> done = failure(ec::not_ready, "No node leads the tenant now");
  while (!mine.stop) {
    const auto leader = leader_of(tenant);
    if (leader) done = co_await what(*leader);
    if (done) co_return done;
    if (!passes(done.error().code) || with_.node.time.steady_us() > until_us) {
      auto why = done.error();
      why.message = "Tenant " + to_string(tenant) + ": " + why.message;
      co_return why;
    }
    pause.expires_after(std::chrono::milliseconds(200));
    co_await pause.async_wait(boost::asio::use_awaitable);
  }
  co_return failure(ec::shutting_down);
}

cluster_keeper::reply<void> cluster_keeper::for_each_tenant(running& mine, std::size_t lanes, std::function<reply<void>(std::size_t)> what) {
  mine.next = 0;
  mine.outcome = {};
  auto lane = [this, &mine, &what] { return take_next(mine, what); };
  co_await run_lanes(std::min(lanes, mine.manifest.tenants.size()), std::move(lane));
  if (mine.stop) co_return failure(ec::shutting_down);
  co_return mine.outcome;
}

boost::asio::awaitable<void> cluster_keeper::take_next(running& mine, const std::function<reply<void>(std::size_t)>& what) {
  while (mine.outcome && !mine.stop && mine.next < mine.manifest.tenants.size()) {
    const auto done = co_await what(mine.next++);
    if (!done && mine.outcome) mine.outcome = done;
    if (done) ++mine.done;
  }
}

// ---- by itself --------------------------------------------------------------------------------------------------------

void cluster_keeper::start() { boost::asio::co_spawn(with_.node.rt.context(0), beat(), boost::asio::detached); }

void cluster_keeper::stop() {
  stopping_ = true;
  packer_.stop();
  calls_.stop();
  const std::lock_guard guard(lock_);
  if (now_) now_->stop = true;
}

boost::asio::awaitable<void> cluster_keeper::beat() {
  constexpr std::chrono::seconds beat_every{2};
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);
  while (!stopping_) {
    co_await look_at_jobs();
    timer.expires_after(beat_every);
    co_await timer.async_wait(boost::asio::use_awaitable);
  }
}

/// Ends what nobody works on any more, and begins the backup that is due.
boost::asio::awaitable<void> cluster_keeper::look_at_jobs() {
  constexpr std::int64_t after_failure_ms = 600'000;
  const auto all = co_await jobs();
  if (!all) co_return;
  const auto& groups = with_.book.groups();
  const bool leads = groups.leads(groups.control());
  auto due_ms = started_ms_;
  bool busy = false;
  for (auto job : *all) {
    bool here = false;
    {
      const std::lock_guard guard(lock_);
      here = now_ && now_->job.id == job.id;
    }
    const bool lost = !here && (job.node == calls_.self() || (leads && with_.lines && !with_.lines->reaches(job.node)));
    if (job.state == job_state::running && lost) {
      // It may have ended just now.
      const auto again = co_await jobs();
      if (!again) co_return;
      const auto same = std::ranges::find(*again, job.id, &cluster_job::id);
      if (same == again->end() || same->state != job_state::running) co_return;
      const result<void> stopped = failure(ec::shutting_down, "Interrupted: the node that worked on it has stopped");
      job.end_with(stopped, false, with_.node.time.unix_ms());
      static_cast<void>(co_await keep(job));
    }
    busy = busy || job.state == job_state::running;
    if (job.kind != cluster_job_kind::backup) continue;
    succeeded_ms_ = job.succeeded_ms;
    failed_ = job.state == job_state::failed;
    missing_ = job.missing;
    due_ms = job.begun_ms + with_.config.every_hours * hour_ms;
    if (failed_) due_ms = std::min(due_ms, job.ended_ms + after_failure_ms);
  }
  if (with_.config.every_hours == 0 || !leads || busy || with_.restoring.on() || with_.node.time.unix_ms() < due_ms) co_return;
  const auto begun = co_await begin_backup("");
  if (!begun)
    log_event(log_level::warn, "backups", "the backup of the cluster that is due can't begin", {{"why", begun.error().message}});
}

}  // namespace waggle
