// What there is, what is at work, and who does it when.
#include "actors/cluster_backup/cluster_keeper.hpp"

#include <algorithm>
#include <stdexcept>

#include "actors/runtime/jobs.hpp"
#include "actors/runtime/lanes.hpp"
#include "base/log.hpp"
#include "base/uuid.hpp"
#include "storage/log/operation.hpp"
#include "storage/seal/portable_file.hpp"

namespace waggle {
namespace {
constexpr std::int64_t hour_ms = 3'600'000;
constexpr std::int64_t patience_us = 120'000'000;  ///< for somebody to lead a tenant
constexpr job_slot cluster_slot{job_class::cluster_backup};

bool passes(ec code) {
  return code == ec::not_ready || code == ec::no_quorum || code == ec::shutting_down || code == ec::deadline_exceeded || code == ec::queue_full;
}

failure at_work(const cluster_job& other) {
  failure why(ec::conflict, "A cluster " + std::string(name_of(other.kind)) + " job is running; wait for it, or cancel it");
  why.retry_after_seconds = 5;
  return why;
}
}  // namespace

cluster_keeper::cluster_keeper(parts with)
    : with_(std::move(with)),
      folder_(with_.config.directory),
      packer_({with_.node, with_.book, with_.roll, with_.bounds, with_.grants, with_.runners.stop_flag()}),
      calls_(with_.node.rt, with_.lines, packer_, folder_, with_.runners.stop_flag()),
      started_ms_(with_.node.time.unix_ms()) {
  const auto gauge = [this](std::string_view name, std::string_view help, std::function<double()> now) {
    with_.metrics.family(metric_kind::gauge, std::string(name), std::string(help)).sampled({}, std::move(now));
  };
  gauge("waggle_cluster_backup_success_timestamp_seconds", "Unix time of the last successful cluster backup; 0 if there is none",
        [this] { return static_cast<double>(succeeded_ms_) / 1000; });
  gauge("waggle_cluster_backup_failed", "1 if the last cluster backup failed", [this] { return failed_ ? 1.0 : 0.0; });
  gauge("waggle_cluster_backup_tenants_missing", "Unreadable tenants omitted from the last cluster backup",
        [this] { return static_cast<double>(missing_); });
  gauge("waggle_cluster_backup_overdue", "1 if a cluster backup is overdue by backup.cluster_every_hours", [this] { return overdue() ? 1.0 : 0.0; });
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
  const auto now = with_.runners.find(cluster_slot);
  for (auto& job : *all)
    if (now && now->id == job.id && job.state == job_state::running) {
      job.tenants = now->total;
      job.tenants_done = now->done;
    }
  co_return all;
}

/// Also when it did not last: whoever looks next says so.
cluster_keeper::reply<void> cluster_keeper::keep(const cluster_job& job) {
  std::vector<operation> changes{put_cluster_job(job)};
  co_return co_await with_.records.write(std::move(changes), false);
}

cluster_keeper::reply<cluster_job> cluster_keeper::begin(cluster_job_kind kind, std::string backup, std::uint64_t source, cluster_manifest manifest) {
  const auto others = co_await jobs();
  if (!others) co_return others.error();
  cluster_job job;
  for (const auto& other : *others) {
    if (other.state == job_state::running) co_return at_work(other);
    if (other.kind == kind) job.succeeded_ms = other.succeeded_ms;
  }
  job.id = kind == cluster_job_kind::backup ? backup : new_uuid_v4();
  job.kind = kind;
  job.backup = std::move(backup);
  job.node = calls_.self();
  job.begun_ms = with_.node.time.unix_ms();
  job.tenants = manifest.tenants.size();
  // Work that has ended on record may take a moment to leave.
  auto claiming = with_.runners.claim(cluster_slot, std::chrono::seconds(1), job.id);
  const auto claim = co_await std::move(claiming);
  if (!claim) {
    const auto all = co_await jobs();
    const auto& other = all && !all->empty() ? *std::ranges::max_element(*all, {}, &cluster_job::begun_ms) : job;
    co_return at_work(other);
  }
  claim->total = job.tenants;
  if (const auto kept = co_await keep(job); !kept) co_return kept.error();
  with_.runners.run(claim, [this, job, source, manifest = std::move(manifest)](durable_job& attempt) { return run({job, attempt, source, manifest}); });
  co_return job;
}

cluster_keeper::reply<void> cluster_keeper::run(running mine) {
  auto job = mine.job;
  result<void> outcome;
  if (job.kind == cluster_job_kind::backup)
    outcome = co_await make(mine);
  else if (job.kind == cluster_job_kind::verify)
    outcome = co_await check_all(mine);
  else
    outcome = co_await bring_back(mine);
  if (!outcome && mine.attempt.interrupted()) co_return outcome;
  job.tenants = mine.attempt.total;
  job.tenants_done = mine.attempt.done;
  job.missing = mine.manifest.missing();
  job.end_with(outcome, !outcome && mine.attempt.cancelled(), with_.node.time.unix_ms());
  const std::string_view what = name_of(job.kind);
  if (outcome)
    log_event(log_level::info, "backups", "work on a backup of the cluster is done", {{"kind", what}, {"backup", job.backup}, {"tenants", job.tenants}});
  else
    log_event(log_level::error, "backups", "work on a backup of the cluster did not succeed",
              {{"kind", what}, {"backup", job.backup}, {"why", job.error}, {"detail", outcome.error().log_text}});
  // Neither a cancellation nor a fault ends this wait, and no outcome is an error of the attempt: the job must not run again.
  auto kept = co_await keep(job);
  while (!kept && !with_.runners.stop_flag()) {
    co_await sleep_for(std::chrono::seconds(1));
    kept = co_await keep(job);
  }
  co_return result<void>();
}

cluster_keeper::reply<cluster_job> cluster_keeper::cancel() {
  const auto mine = with_.runners.find(cluster_slot);
  if (mine) {
    mine->cancel();
    static_cast<void>(co_await mine->wait(std::chrono::seconds(10)));
  }
  auto all = co_await jobs();
  if (!all) co_return all.error();
  for (const auto& job : *all)
    if (mine && job.id == mine->id) co_return job;
  const auto last = std::ranges::max_element(*all, {}, &cluster_job::begun_ms);
  if (last == all->end()) co_return failure(ec::job_not_found);
  if (last->state == job_state::running) co_return at_work(*last);  // on a node that leads no more
  co_return std::move(*last);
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
  result<found> damaged = failure(ec::backup_not_found, "No reachable node has cluster backup " + backup + " in its backup.cluster_dir");
  for (const auto node : nodes()) {
    const cluster_file file{backup, cluster_file_kind::manifest};
    const auto first = co_await calls_.read(node, file, 0);
    if (!first && first.error().reason == failure_reason::wrong_backup_key) damaged = first.error();
    if (!first && first.error().code == ec::backup_corrupt) damaged = damaged_file(file.name());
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
  result<void> done = failure(ec::not_ready, "The tenant's replication group has no leader");
  while (!mine.attempt.stopped()) {
    const auto leader = leader_of(tenant);
    if (leader) done = co_await what(*leader);
    if (done) co_return done;
    if (!passes(done.error().code) || with_.node.time.steady_us() > until_us) {
      auto why = done.error();
      why.message = "Tenant " + to_string(tenant) + ": " + why.message;
      co_return why;
    }
    co_await mine.attempt.sleep(std::chrono::milliseconds(200));
  }
  co_return failure(ec::shutting_down);
}

cluster_keeper::reply<void> cluster_keeper::for_each_tenant(running& mine, std::size_t lanes, std::function<reply<void>(std::size_t)> what) {
  mine.next = 0;
  mine.outcome = {};
  auto lane = [this, &mine, &what] { return take_next(mine, what); };
  co_await run_lanes(std::min(lanes, mine.manifest.tenants.size()), std::move(lane));
  if (mine.attempt.stopped()) co_return failure(ec::shutting_down);
  // `run_lanes` only logs a lane's exception. The runner has to repeat the job.
  if (mine.outcome && mine.attempt.done != mine.manifest.tenants.size()) throw std::runtime_error("an exception ended the work on a tenant");
  co_return mine.outcome;
}

boost::asio::awaitable<void> cluster_keeper::take_next(running& mine, const std::function<reply<void>(std::size_t)>& what) {
  while (mine.outcome && !mine.attempt.stopped() && mine.next < mine.manifest.tenants.size()) {
    const auto done = co_await what(mine.next++);
    if (!done && mine.outcome) mine.outcome = done;
    if (done) ++mine.attempt.done;
  }
}

// ---- by itself --------------------------------------------------------------------------------------------------------

void cluster_keeper::start() {
  with_.runners.resume(cluster_slot.type, std::chrono::seconds(2), [this] { return look_at_jobs(); }, [this](durable_job&) { return fail_lost_jobs(); });
}

bool cluster_keeper::may_be_lost(const cluster_job& job) const {
  const auto& groups = with_.book.groups();
  return job.state == job_state::running && (job.node == calls_.self() || (groups.leads(groups.control()) && with_.lines && !with_.lines->reaches(job.node)));
}

/// Runs in the cluster's slot, so no other job runs on this node.
cluster_keeper::reply<void> cluster_keeper::fail_lost_jobs() {
  auto all = co_await jobs();
  if (!all) co_return all.error();
  for (auto& job : *all) {
    if (!may_be_lost(job)) continue;
    const result<void> stopped = failure(ec::shutting_down, "Interrupted: the node that ran the job stopped; start the job again");
    job.end_with(stopped, false, with_.node.time.unix_ms());
    if (job.kind == cluster_job_kind::backup) failed_ = true;
    if (const auto kept = co_await keep(job); !kept) co_return kept;
  }
  co_return result<void>();
}

/// Finds what nobody works on any more, and begins the backup that is due.
boost::asio::awaitable<std::vector<tenant_id>> cluster_keeper::look_at_jobs() {
  constexpr std::int64_t after_failure_ms = 600'000;
  const auto all = co_await jobs();
  std::vector<tenant_id> lost;
  if (!all) co_return lost;
  const auto& groups = with_.book.groups();
  const bool leads = groups.leads(groups.control());
  auto due_ms = started_ms_;
  bool busy = false;
  for (const auto& job : *all) {
    if (may_be_lost(job)) lost.assign(1, cluster_slot.owner);
    busy = busy || job.state == job_state::running;
    if (job.kind != cluster_job_kind::backup) continue;
    succeeded_ms_ = job.succeeded_ms;
    failed_ = job.state == job_state::failed;
    missing_ = job.missing;
    due_ms = job.begun_ms + with_.config.every_hours * hour_ms;
    if (failed_) due_ms = std::min(due_ms, job.ended_ms + after_failure_ms);
  }
  if (with_.config.every_hours == 0 || !leads || busy || with_.restoring.on() || with_.node.time.unix_ms() < due_ms) co_return lost;
  const auto begun = co_await begin_backup("");
  if (!begun)
    log_event(log_level::warn, "backups", "the backup of the cluster that is due can't begin", {{"why", begun.error().message}});
  co_return lost;
}

}  // namespace waggle
