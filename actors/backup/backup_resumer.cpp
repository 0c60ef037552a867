#include "actors/backup/backup_resumer.hpp"

#include <utility>

#include "actors/backup/backup_create.hpp"
#include "actors/backup/backup_restore.hpp"
#include "base/log.hpp"

namespace waggle {

bool backup_resumer::take(const tenant_id& tenant, const record_change& fence) {
  auto job = decode_suspended_job(*fence.value);
  if (!job) return false;
  const bool leaving = with_.groups.home_of(tenant).status->hands_over(with_.node.time.steady_us()) ||
                       with_.groups.door_of(tenant) != group_set::door::open;
  const std::lock_guard guard(lock_);
  if (const auto last = attempts_.find(tenant); last != attempts_.end() && last->second.version == fence.version)
    return !last->second.failed;
  if (leaving || with_.jobs.find(backup_slot(tenant))) return true;
  attempts_[tenant] = {fence.version};
  with_.tasks.spawn(resume(tenant, std::move(*job)));
  return true;
}

task_group::task backup_resumer::resume(tenant_id tenant, suspended_job job) {
  log_event(log_level::info, "backups", "a suspended job starts again",
            {{"tenant", to_string(tenant)}, {"job", job.id}});
  ec code = ec::ok;
  if (auto* backup = std::get_if<backup_wish>(&job.request)) {
    backup->resumed_id = job.id;
    const auto begun = co_await creator_.create(tenant, std::move(*backup), limits::ask_deadline_ms_max, true);
    if (!begun) code = begun.error().code;
  } else {
    auto starting =
        restorer_.start(tenant, std::get<restore_wish>(job.request), job.id, !job.awaited, limits::ask_deadline_ms_max);
    const auto begun = co_await std::move(starting);
    if (!begun) code = begun.error().code;
  }
  const std::lock_guard guard(lock_);
  if (code == ec::ok || code == ec::shutting_down || code == ec::no_quorum || code == ec::deadline_exceeded)
    attempts_.erase(tenant);  // the next scan tries again if it is still suspended
  else
    attempts_[tenant].failed = true;
}

}  // namespace waggle
