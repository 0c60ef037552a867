#include "actors/backup/backup_jobs.hpp"

#include <algorithm>
#include <tuple>

#include "actors/backup/abandoned_staging.hpp"
#include "base/uuid.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
constexpr std::size_t shown_max = 20;  ///< jobs of a tenant; older ones are forgotten

/// Its version is 0 when there is none.
result<record_change> record_of(const node_records& records, std::string_view space, const std::string& key) {
  const auto all = records.read(space);
  if (!all) return all.error();
  const auto one = std::ranges::find(*all, key, &record_change::key);
  return one == all->end() ? record_change() : *one;
}

/// By another node that led the user since somebody looked for it here. A backup that failed, or is gone, may be made again.
result<bool> is_done(const node_records& records, const backup_job& job, const record_change& known) {
  if (job.kind == backup_job_kind::backup) return records.has(backups_space(job.user), job.backup_id);
  if (known.version == 0) return false;
  const auto before = decode_job(*known.value);
  if (!before) return before.error();
  return before->state != job_state::running;
}

/// How often a job looks at each point.
std::uint64_t passes_of(backup_job_kind kind) { return kind == backup_job_kind::backup ? 2 : 3; }
}  // namespace

/// What is written down of a tenant's jobs besides `now`: whoever has the turn knows that no other one is at work.
backup_reply<std::vector<operation>> backup_jobs::job_changes(tenant_id user, const backup_job* now) {
  const auto space = jobs_space(user);
  std::vector<operation> changes;
  if (now) changes.emplace_back(put_record_op{space, now->id, encode_job(*now), std::nullopt});
  auto all = co_await jobs(user);
  if (!all) co_return all.error();
  std::size_t shown = now ? 1 : 0;
  for (auto& one : *all) {
    if (now && one.id == now->id) continue;
    if (++shown > shown_max) {
      changes.emplace_back(erase_record_op{space, one.id});
    } else if (one.state == job_state::running) {
      one.end_with(failure(ec::shutting_down, "Interrupted: the node that ran the job stopped or lost leadership; start the job again"), false, with_.node.time.unix_ms());
      changes.emplace_back(put_record_op{space, one.id, encode_job(one), std::nullopt});
    }
  }
  co_return changes;
}

/// A node that stood still does not know yet that another one has taken over.
boost::asio::awaitable<bool> backup_jobs::still_leads(tenant_id user) {
  if (!with_.peers) co_return true;
  const auto& home = *with_.groups.home_of(user).status;
  const auto asked_us = with_.node.time.steady_us();
  bool confirmed = false;
  const auto known = [&] { return (confirmed = home.may_answer(asked_us, with_.node.time.steady_us())) || !home.leads; };
  auto waiting = home.progressed.wait(known, std::chrono::seconds(5));
  co_await std::move(waiting);
  co_return confirmed;
}

backup_reply<void> backup_jobs::write_as(tenant_id user, backup_work& mine, std::vector<operation> changes, bool grows, bool ends) {
  const auto key = to_string(user);
  if (mine.sign.empty()) mine.sign = "{\"by\":\"" + new_uuid_v4() + "\"}";
  changes.insert(changes.begin(), put_record_op{std::string(backup_jobs_space), key, mine.sign, mine.claim});
  if (ends) changes.emplace_back(erase_record_op{std::string(backup_jobs_space), key});
  const auto written = co_await with_.records.write(std::move(changes), grows);
  if (!written && written.error().code == ec::conflict) co_return another_leads();
  if (!written || ends) co_return written;
  const auto now = co_await with_.read(std::string(backup_jobs_space));
  if (!now) co_return now.error();
  const auto own = std::ranges::find_if(*now, [&](const auto& one) { return one.key == key && one.value == mine.sign; });
  if (own == now->end()) co_return another_leads();
  mine.claim = own->version;
  co_return result<void>();
}

backup_reply<void> backup_jobs::begin_job(tenant_id user, const backup_job* job, backup_work& mine) {
  constexpr std::int64_t patience_us = 5'000'000;
  const auto until_us = with_.node.time.steady_us() + patience_us;
  while (true) {
    auto changes = co_await job_changes(user, job);
    if (!changes) co_return changes.error();
    std::uint64_t left = 0;                // on record by somebody who was interrupted
    std::vector<collection_record> aside;  // what that one was building; whoever leads next may build others
    auto look = [this, user, job, &mine, &left, &aside, &changes]() -> result<void> {
      const auto other = record_of(with_.records, backup_jobs_space, to_string(user));
      if (!other) return other.error();
      left = other->version;
      if (left > 0) {
        auto there = abandoned_staging(with_.node.kv, with_.records, mine.who);
        if (!there) return there.error();
        aside = std::move(*there);
      }
      if (!job) return {};
      const auto same = record_of(with_.records, jobs_space(user), job->id);
      if (!same) return same.error();
      std::get<put_record_op>(changes->front()).if_version = same->version;
      const auto done = is_done(with_.records, *job, *same);
      if (!done) return done.error();
      if (!*done) return {};
      failure known(ec::conflict, "Another node has already run this job; repeat the request to get its result");
      known.retry_after_seconds = 1;
      return known;
    };
    if (const auto seen = co_await run_blocking(with_.node.rt, std::move(look)); !seen) co_return seen.error();
    // Nobody else has led the user since that was read. Whoever does from now on changes it: then what is written here comes too late, and to nothing.
    if (const bool leads = co_await still_leads(user); !leads) co_return another_leads();
    mine.claim = left;
    auto begun = co_await write_as(user, mine, std::move(*changes), job != nullptr);
    if (!begun) mine.claim = 0;
    for (const auto& one : aside)
      if (begun) begun = co_await with_.entries.drop(one);
    // Somebody who led the user before may have written in between.
    if (begun || begun.error().code != ec::shutting_down || with_.stopping || with_.node.time.steady_us() >= until_us) co_return begun;
    co_await sleep_for(std::chrono::milliseconds(10));
  }
}

backup_reply<void> backup_jobs::end_job(tenant_id user, std::optional<backup_record> made, const backup_job* job, backup_work* mine) {
  auto changes = co_await job_changes(user, job);
  if (!changes) co_return changes.error();
  if (made) changes->emplace_back(put_record_op{backups_space(user), made->id, encode_backup(*made), std::nullopt});
  constexpr bool ends = true;
  if (mine) co_return co_await write_as(user, *mine, std::move(*changes), made.has_value(), ends);
  changes->emplace_back(erase_record_op{std::string(backup_jobs_space), to_string(user)});
  co_return co_await with_.records.write(std::move(*changes), made.has_value());
}

boost::asio::awaitable<bool> backup_jobs::leave_suspended(tenant_id user, backup_work& mine) {
  if (!mine.run.suspended() || mine.suspension.empty()) co_return false;
  if (!mine.part.empty()) static_cast<void>(co_await with_.drop(mine.part));
  operation change = put_record_op{std::string(backup_jobs_space), to_string(user), mine.suspension, mine.claim};
  const auto written = co_await with_.write(std::move(change));
  co_return written.has_value();
}

backup_reply<void> backup_jobs::forget_jobs(tenant_id user) {
  const auto all = co_await jobs(user);
  if (!all) co_return all.error();
  std::vector<operation> changes;
  for (const auto& one : *all) changes.emplace_back(erase_record_op{jobs_space(user), one.id});
  if (changes.empty()) co_return result<void>();
  co_return co_await with_.records.write(std::move(changes), false);
}

backup_reply<std::vector<backup_job>> backup_jobs::jobs(tenant_id user) {
  auto read = [this, user]() -> result<std::vector<backup_job>> {
    const auto records = with_.records.read(jobs_space(user));
    if (!records) return records.error();
    std::vector<backup_job> all;
    for (const auto& record : *records) {
      auto one = decode_job(*record.value);
      if (!one) return one.error();
      all.push_back(std::move(*one));
    }
    return all;
  };
  const auto now = with_.jobs.find(backup_slot(user));  // first: it may end while its record is read
  auto all = co_await run_blocking(with_.node.rt, std::move(read));
  if (!all) co_return all;
  std::ranges::sort(*all, [](const auto& a, const auto& b) { return std::tie(b.begun_ms, a.id) < std::tie(a.begun_ms, b.id); });
  if (now)
    for (auto& one : *all)
      if (one.id == now->id && one.state == job_state::running) one.points_done = now->done / passes_of(one.kind);
  co_return all;
}

backup_reply<backup_job> backup_jobs::find_job(tenant_id user, std::string id) {
  auto all = co_await jobs(user);
  if (!all) co_return all.error();
  for (auto& one : *all)
    if (one.id == id) co_return std::move(one);
  co_return failure(ec::job_not_found);
}

backup_reply<backup_job> backup_jobs::cancel(tenant_id user, std::string id, int deadline_ms) {
  constexpr std::chrono::milliseconds look_again{20};
  const auto until_us = with_.node.time.steady_us() + std::int64_t{1000} * deadline_ms;
  while (true) {
    auto job = co_await find_job(user, id);
    if (!job || job->state != job_state::running || with_.node.time.steady_us() >= until_us) co_return job;
    if (const auto now = with_.jobs.find(backup_slot(user)); now && now->id == id) {
      now->cancel();
      co_await now->wait(wait_time(until_us - with_.node.time.steady_us()));
    } else {
      co_await sleep_for(look_again);  // it was abandoned, and recovery is about to end it
    }
  }
}

}  // namespace waggle
