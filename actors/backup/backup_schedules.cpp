#include "actors/backup/backup_schedules.hpp"

#include <algorithm>

#include "actors/runtime/jobs.hpp"
#include "base/log.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/apply/records.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
constexpr std::chrono::seconds beat_every{5}, ask_again{1};
constexpr std::size_t at_work_max = 4;
constexpr std::int64_t patience_us = 3'600'000'000;  ///< so long a run waits for others' work, and for a node that can write
constexpr int first_wait_ms = 10'000;
constexpr int writes_max = 3;

bool may_pass(std::string_view code) {
  constexpr ec passing[] = {ec::conflict, ec::not_ready, ec::no_quorum, ec::shutting_down};
  return std::ranges::any_of(passing, [code](ec one) { return info(one).name == code; });
}
}  // namespace

backup_schedules::backup_schedules(backup_context& with, backup_catalog& catalog, backup_jobs& journal, backup_creator& creator,
                                   backup_retention& retention)
    : with_(with), catalog_(catalog), journal_(journal), creator_(creator), retention_(retention),
      runs_(with_.metrics.family(metric_kind::counter, "waggle_backup_schedule_runs_total", "Scheduled backup runs", {"outcome"})) {
  for (const auto outcome : {"made", "failed"}) runs_.counter({outcome});
}

// ---- on record --------------------------------------------------------------------------------------------------------

backup_reply<std::optional<backup_schedule>> backup_schedules::find(tenant_id user) {
  auto look = [this, user]() -> result<std::optional<backup_schedule>> {
    // All of the space may be many thousands.
    std::string bytes;
    const auto there = with_.node.kv.get(kv_family::meta, tenant_keyspace::node_record(schedules_space, to_string(user)), bytes);
    if (!there) return there.error();
    if (!*there) return std::optional<backup_schedule>();
    const auto record = decode_node_record(bytes);
    if (!record) return record.error();
    auto one = decode_schedule(record->value);
    if (!one) return one.error();
    one->version = record->version;
    return std::optional(std::move(*one));
  };
  co_return co_await run_blocking(with_.node.rt, std::move(look));
}

backup_reply<void> backup_schedules::write_down(backup_schedule one) {
  put_record_op put{std::string(schedules_space), to_string(one.user), encode_schedule(one), one.version};
  co_return co_await with_.write(std::move(put));
}

backup_reply<backup_schedule> backup_schedules::set(backup_schedule fresh) {
  fresh.set_ms = with_.node.time.unix_ms();
  result<void> written = failure(ec::conflict);
  // It may have come to its time just now, which changes its record.
  for (int n = 0; n < writes_max && !written && written.error().code == ec::conflict; ++n) {
    const auto before = co_await find(fresh.user);
    if (!before) co_return before.error();
    if (const auto& old = *before) {
      fresh.last = old->last;
      fresh.made = old->made;
      fresh.since_full = old->since_full;
      fresh.has_full = old->has_full && fresh.incremental;
    }
    fresh.version = *before ? (*before)->version : 0;
    written = co_await write_down(fresh);
  }
  if (!written) co_return written.error();
  co_return fresh;
}

backup_reply<void> backup_schedules::remove(tenant_id user) {
  const auto there = co_await find(user);
  if (!there) co_return there.error();
  if (!*there) co_return result<void>();
  erase_record_op erase{std::string(schedules_space), to_string(user)};
  co_return co_await with_.write(std::move(erase));
}

// ---- at its time ------------------------------------------------------------------------------------------------------

void backup_schedules::start() {
  with_.tasks.supervise([this]() -> task_group::task {
    for (bool running = true; running;) {
      co_await look();
      running = co_await with_.tasks.sleep(beat_every);
    }
  });
}

boost::asio::awaitable<void> backup_schedules::look() {
  if (with_.paused()) co_return;
  auto read = [this]() -> result<std::vector<backup_schedule>> {
    const auto records = with_.records.read(schedules_space);
    if (!records) return records.error();
    const auto now_ms = with_.node.time.unix_ms();
    std::vector<backup_schedule> due;
    std::map<std::string, idle> still;
    for (const auto& record : *records) {
      const auto known = idle_.find(record.key);
      if (known != idle_.end() && known->second.version == record.version && known->second.until_ms > now_ms) {
        still.insert(*known);
        continue;
      }
      auto one = decode_schedule(*record.value);
      if (!one) continue;
      one->version = record.version;
      if (!one->due(now_ms))
        still[record.key] = {record.version, one->next_ms(now_ms)};
      else if (with_.book.groups().leads(one->user))
        due.push_back(std::move(*one));
    }
    idle_ = std::move(still);
    return due;
  };
  auto due = co_await run_blocking(with_.node.rt, std::move(read));
  if (!due) co_return;
  const auto now_ms = with_.node.time.unix_ms();
  // Those who can't have theirs now are not always the first.
  if (!due->empty()) std::ranges::rotate(*due, due->begin() + static_cast<std::ptrdiff_t>(looks_++ % due->size()));
  for (auto& one : *due) {
    if (at_work_.size() >= at_work_max) break;
    if (at_work_.insert(one.user).second) with_.tasks.supervise([this, one, at_ms = *one.due(now_ms)] { return run(one, at_ms); });
  }
}

boost::asio::awaitable<void> backup_schedules::run(backup_schedule one, std::int64_t due_ms) {
  const auto user = one.user;
  const auto ended = co_await make(one, due_ms);
  result<void> written = failure(ec::conflict);
  for (int n = 0; ended && n < writes_max && !written && written.error().code == ec::conflict; ++n) {
    auto now = co_await find(user);
    if (!now || !*now) break;  // it was deleted meanwhile
    one = std::move(**now);
    one.take(ended->how, ended->full);
    written = co_await write_down(one);
  }
  if (written) {
    const bool made = !one.last.backup_id.empty();
    runs_.counter({made ? "made" : "failed"}).add();
    with_.when_run(one);
    if (!made)
      log_event(log_level::warn, "backups", "a scheduled backup was not made", {{"tenant", to_string(user)}, {"code", one.last.error_code}, {"why", one.last.error}});
    co_await thin_out(user);
  }
  at_work_.erase(user);
}

boost::asio::awaitable<std::optional<backup_schedules::ending>> backup_schedules::make(const backup_schedule& one, std::int64_t due_ms) {
  backup_wish wish;
  wish.name = "scheduled " + format_rfc3339(due_ms);
  wish.collections = one.collections;
  wish.request_key = "schedule " + std::to_string(due_ms);  // whoever leads then makes the same one
  wish.kind.native = one.native;
  wish.kind.incremental = !one.next_is_full();
  const auto id = job_id_of(one.user, wish.request_key);
  auto made = co_await creator_.create(one.user, std::move(wish), first_wait_ms);
  while (made && made->status == backup_status::creating && !with_.tasks.cancelled()) {
    co_await with_.tasks.sleep(ask_again);
    made = co_await catalog_.find(one.user, id);
  }
  if (with_.tasks.cancelled() || !with_.groups.leads(one.user)) co_return std::nullopt;  // the next leader records the run
  ending out;
  out.how.due_ms = due_ms;
  out.how.ended_ms = with_.node.time.unix_ms();
  if (made && made->status != backup_status::failed) {
    out.how.backup_id = id;
    out.full = made->base_id.empty();
    put_off_us_.erase(one.user);
    co_return out;
  }
  const auto job = co_await journal_.find_job(one.user, id);
  const bool cancelled = job && job->state == job_state::cancelled;
  const auto why = told(made ? failure(ec::backup_create_error) : made.error(), ec::backup_create_error);
  const bool job_knows = job && !job->error_code.empty();
  out.how.error_code = job_knows ? job->error_code : std::string(info(why.code).name);
  out.how.error = job_knows ? job->error : why.message;
  const auto now_us = with_.node.time.steady_us();
  const auto since = put_off_us_.try_emplace(one.user, now_us).first;
  if (now_us - since->second > 2 * patience_us) since->second = now_us;  // of an earlier time, which another node has served
  if (!cancelled && may_pass(out.how.error_code) && now_us - since->second < patience_us) co_return std::nullopt;
  put_off_us_.erase(since);
  co_return out;
}

/// Those beyond `keep` go, but for the last backup of a collection; one that others add to goes with them. What is gone is forgotten.
boost::asio::awaitable<void> backup_schedules::thin_out(tenant_id user) {
  auto one = co_await find(user);
  if (!one || !*one) co_return;
  auto& schedule = **one;
  const auto all = co_await catalog_.list(user);
  if (!all) co_return;
  std::vector<std::string> left;
  for (const auto& id : schedule.made) {
    if (std::ranges::find(*all, id, &backup_record::id) == all->end()) continue;
    if (schedule.keep > 0 && left.size() >= schedule.keep) {
      const auto gone = co_await retention_.remove(user, id, true);
      if (gone) {
        with_.when_removed(user, id);
        continue;
      }
    }
    if (left.size() < backup_schedule::made_max) left.push_back(id);
  }
  if (left == schedule.made) co_return;
  schedule.made = std::move(left);
  static_cast<void>(co_await write_down(std::move(schedule)));  // otherwise the next run does it
}

}  // namespace waggle
