#include "actors/backup/backup_publisher.hpp"

#include "actors/backup/snapshot_backups.hpp"
#include "actors/jobs/job_output.hpp"
#include "actors/runtime/lanes.hpp"
#include "base/log.hpp"
#include "storage/log/operation.hpp"

namespace waggle {

backup_reply<void> run_both(backup_reply<void> first, backup_reply<void> second) {
  std::vector<result<void>> outcomes(2, failure::internal("a step of a backup threw an exception"));
  std::size_t started = 0;
  const auto lane = [&]() -> task_group::task {
    auto& step = started == 0 ? first : second;
    auto& outcome = outcomes[started++];
    outcome = co_await std::move(step);
  };
  co_await run_lanes(2, lane);
  co_return outcomes[outcomes[0] ? 1 : 0];
}

/// Goes on when the deadline has passed, or when it has begun and that is enough. `may_be_there`: the same request may
/// have come before.
backup_reply<backup_record> backup_publisher::begin_making(backup_record about, making how, spared_backups spared,
                                                           std::optional<std::vector<std::string>> collections,
                                                           bool may_be_there, int deadline_ms, bool begun_is_enough) {
  if (may_be_there)
    if (auto made = co_await catalog_.find_made(about.user, about.id)) co_return made;
  const auto claimed =
      co_await with_.jobs.claim(backup_slot(about.user), std::chrono::milliseconds(deadline_ms / 2), about.id);
  if (!claimed) {
    auto busy = backup_slot_taken();
    busy.retry_after_seconds = 1;
    co_return busy;
  }
  if (may_be_there)
    if (auto made = co_await catalog_.find_made(about.user, about.id)) co_return made;
  if (!is_snapshot_backup(about)) {
    const auto room = co_await retention_.check_room(about.user, std::move(collections), spared);
    if (!room) co_return room.error();
  }
  const auto who = co_await with_.grants.grant(about.user);
  if (!who) co_return who.error();
  if (about.created_ms == 0) about.created_ms = with_.node.time.unix_ms();
  about.status = backup_status::creating;
  catalog_.add_pending(about);
  const auto waiting = std::make_shared<answers<backup_record>>(1);
  const auto begun = begun_is_enough ? waiting : nullptr;
  job_body attempt = [this, about, how = std::move(how), begun,
                      mine = backup_work{*claimed, *who}](durable_job& job) mutable -> backup_reply<void> {
    // An earlier attempt may have left a file. An uploaded one is the input of this attempt, too.
    if (!mine.part.empty() && mine.part != with_.folder.part(about.user, about.id))
      static_cast<void>(co_await with_.drop(mine.part));
    mine.claim = 0;
    auto made = co_await how(about, mine, begun);
    co_return set_output(job, std::move(made));
  };
  with_.tasks.spawn(report(about, with_.jobs.run(claimed, std::move(attempt)), waiting));
  co_await completion::wait(waiting, std::max(1, deadline_ms));
  const bool done = waiting->ready();
  auto made = waiting->take_one(ec::deadline_exceeded);
  if (!done && !made) co_return about;
  if (made) co_return made;
  catalog_.end_pending(about.id, false);  // whoever asked for it knows, and nobody else has heard of it
  co_return made.error();
}

task_group::task backup_publisher::report(backup_record about, job_handle job,
                                          std::shared_ptr<answers<backup_record>> waiting) {
  auto made = co_await output_of<backup_record>(job, no_timeout);
  catalog_.end_pending(about.id, made.has_error());
  if (!made)
    log_event(log_level::warn, "backups", "a backup was not made",
              {{"tenant", to_string(about.user)}, {"why", made.error().message}, {"detail", made.error().log_text}});
  waiting->put(0, std::move(made));
}

/// The part becomes a backup, or nothing is left of it. What can't be cleared away now stays on record, and is tried
/// again.
backup_reply<backup_record> backup_publisher::finish_job(backup_record about, result<file_facts> facts,
                                                         backup_work& mine, backup_job& job) {
  co_await mine.run.checkpoint();
  if (!facts && mine.run.interrupted()) co_return facts.error();
  if (!facts)
    if (const bool left = co_await journal_.leave_suspended(about.user, mine); left)
      co_return about;  // still `creating`
  std::string checksum;
  if (facts) {
    checksum = facts->sha256;
    auto kept = co_await keep_file(about, std::move(*facts), mine, job);
    if (kept) co_return kept;
    facts = kept.error();
  }
  const bool cancelled = !mine.run.commit_anyway() && mine.run.cancelled();
  if (cancelled) facts = failure(ec::conflict, "The backup was cancelled");
  catalog_.end_pending(about.id, !cancelled);  // before its job says so, too
  static_cast<void>(co_await with_.drop(mine.part));
  // Its own record may be there, although nobody heard of it: it must not outlive the file. But who leads the user by
  // now may be making the same backup, or have made it.
  erase_record_op erase{backups_space(about.user), about.id};
  std::vector<operation> changes{std::move(erase)};
  if (const auto forgotten = co_await journal_.write_as(about.user, mine, std::move(changes), false); !forgotten) {
    // Its end was written down after all, though the answer to that was lost.
    auto made = co_await catalog_.find(about.user, about.id);
    if (!made || checksum.empty() || made->checksum != checksum) co_return facts.error();
    offsite_.send_soon(about.user);
    co_await retention_.retire(about.user, about.id);
    co_return made;
  }
  auto remove = [this, &about] { return with_.folder.remove(about.user, about.id); };
  const auto removed = co_await run_blocking(with_.node.rt, std::move(remove));
  const auto held = co_await catalog_.hold(about.user, 0);
  job.end_with(facts.error(), cancelled, with_.node.time.unix_ms());
  if (removed && held) static_cast<void>(co_await journal_.end_job(about.user, std::nullopt, &job, &mine));
  co_return facts.error();
}

/// Its job ends with that, or is still open.
backup_reply<backup_record> backup_publisher::keep_file(backup_record about, file_facts facts, backup_work& mine,
                                                        backup_job& job) {
  if (!co_await journal_.still_leads(about.user)) co_return another_leads();
  about.bytes = facts.bytes;
  about.checksum = std::move(facts.sha256);
  about.status = backup_status::active;
  if (with_.remote) about.remote = backup_remote::pending;
  auto publish = [this, &about, &mine] { return with_.folder.publish(mine.part, about); };
  auto placing = run_both(run_blocking(with_.node.rt, publish),
                          catalog_.hold(about.user, about.bytes, !is_snapshot_backup(about)));
  if (const auto placed = co_await std::move(placing); !placed) co_return placed.error();
  if (with_.others) {
    about.nodes = {with_.others->self()};
    if (const auto second = co_await with_.others->give(about); second > 0) about.nodes.push_back(second);
  }
  if (!mine.run.commit_anyway()) {
    if (with_.others) co_await with_.others->forget(about);
    co_return failure(ec::shutting_down);
  }
  job.end_with(about, with_.node.time.unix_ms());
  std::optional<backup_record> made(about);
  if (const auto ended = co_await journal_.end_job(about.user, std::move(made), &job, &mine); !ended)
    co_return ended.error();
  offsite_.send_soon(about.user);
  co_await retention_.retire(about.user, about.id);
  co_return about;
}

}  // namespace waggle
