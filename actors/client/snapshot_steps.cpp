// Proposes large snapshots, restores and writes by filter as tasks, and drives their steps (ADR 0069). It runs where
// the points are: in the tenant's group, or in that of a distributed collection's shard.
#include "actors/client/database.hpp"
#include "actors/client/refusal.hpp"
#include "actors/data/collection_reader.hpp"
#include "actors/data/shard_loader.hpp"
#include "actors/protocol/services.hpp"
#include "actors/protocol/write_command.hpp"
#include "actors/runtime/spare_memory.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {
namespace {
constexpr std::chrono::milliseconds busy_collection_pause(100);
}  // namespace

bool database::bounds_entries() const { return node_.bounds_entries(); }

bool database::is_readable(const collection_record& record) const {
  return !record.restoring() || (record.writing() && held_snapshot_of(node_.kv, record.owner, record.id));
}

database::reply<void> database::finish_snapshot_task(call_context& scope, const std::string& name, int spare_ms) {
  const bool bounded = bounds_entries();
  const std::uint64_t steps_per_flush = bounded ? 128 : 16;
  const auto reader = co_await open_as_is(scope, name, false);
  if (!reader) co_return reader.error();
  // A fork mostly writes no vectors, and many small files would have to be compacted.
  const bool flushes = !node_.kv.has_tenant_databases() && !(*reader)->record().is_unfinished_fork();
  for (std::uint64_t step = 1; scope.deadline_ms() > spare_ms;) {
    pause_keeping_pages();
    auto command = std::make_shared<write_command>();
    command->ops.emplace_back(task_step((*reader)->record(), step, bounded));
    const auto done = co_await send_write(scope, name, std::move(command));
    // A 429 would tell the client that nothing is committed.
    if (!done && done.error().code == ec::queue_full) {
      co_await sleep_for(busy_collection_pause);
      continue;
    }
    if (!done) co_return done.error();
    if (done->code != ec::ok) co_return refusal_of(*done);
    // A lower number means no committed task, or a later one.
    if (done->items.empty() || done->items.front().seq.value < step) co_return result<void>();
    if (done->items.front().created && step % steps_per_flush == 0 && flushes) {
      // Steps write faster than the store flushes, and would fill all its memtables. A failed store refuses the next
      // step.
      auto flushing = [&kv = node_.kv] { return kv.flush_memtables(); };
      static_cast<void>(co_await run_blocking(rt_, flushing));
    }
    step = done->items.front().seq.value;
  }
  co_return failure(ec::deadline_exceeded,
                    "A snapshot, fork, restore or write by filter of the collection is still running; it continues in "
                    "the background");
}

database::reply<write_outcome> database::submit_when_free(call_context& scope, std::string name,
                                                          std::shared_ptr<write_command> command) {
  const auto* staged = std::get_if<filter_write_op>(&command->ops.back());
  const auto* fork = std::get_if<fork_collection_op>(&command->ops.back());
  while (true) {
    auto attempt = std::make_shared<write_command>(*command);
    auto done = co_await send_write(scope, name, std::move(attempt));
    if (!done) co_return done;
    const bool busy = done->reason == failure_reason::snapshot_task_running;
    if (staged && (busy || (done->code == ec::ok && staged->what == filter_write_op::action::commit))) {
      const auto finished = co_await finish_snapshot_task(scope, name, 0);
      if (!finished) co_return finished.error();
    }
    if (fork && done->code == ec::ok) {
      const auto finished = co_await finish_snapshot_task(scope, fork->new_name, 0);
      if (!finished && finished.error().code != ec::collection_not_found) co_return finished.error();
      // The fork of an earlier attempt may have been renamed or deleted since.
      if (!finished && !done->repeated)
        co_return failure(ec::conflict, "Another request has deleted or renamed the fork '" + fork->new_name + "'");
      // Only a loaded collection builds what its source had not sealed.
      auto unsealed = [this, &done]() -> result<std::uint64_t> {
        return unsealed_points(node_, *done->collection, done->inserted);
      };
      const auto rows = co_await run_blocking(rt_, unsealed);
      const collection_summary made{*done->collection};
      if (finished && rows && *rows >= limits::graph_rows_min) co_await resume_builds(scope, made);
    }
    if (!busy || scope.deadline_ms() <= 2 * busy_collection_pause.count()) co_return done;
    co_await sleep_for(busy_collection_pause);
  }
}

database::reply<write_outcome> database::submit_snapshot(call_context& scope, std::string name,
                                                         std::shared_ptr<write_command> command) {
  using action = snapshot_task_op::action;
  const auto asked = std::ranges::find_if(command->ops, holds_one_of<create_snapshot_op, restore_snapshot_op>);
  const auto* restore = std::get_if<restore_snapshot_op>(&*asked);
  snapshot_task_op wanted;
  wanted.what = restore ? action::restore : action::create;
  wanted.snapshot = restore ? restore->snapshot : std::get<create_snapshot_op>(*asked).snapshot;
  for (bool busy = false;; busy = true) {
    if (busy) {
      co_await sleep_for(busy_collection_pause);
      const auto finished = co_await finish_snapshot_task(scope, name, 0);
      if (!finished) co_return finished.error();
    }
    const auto reader = co_await open_as_is(scope, name, false);
    if (!reader && reader.error().code != ec::collection_not_found) co_return reader.error();
    if (!reader || (*reader)->record().spread) co_return co_await send_write(scope, name, std::move(command));
    // It may be this request's own task, from an earlier attempt.
    if ((*reader)->record().task && !(*reader)->record().has_staged_write()) continue;
    wanted.as_of_ms = node_.time.unix_ms();
    snapshot_planner plan(node_.kv, tenant_keyspace(scope.who()), (*reader)->record(), wanted);
    result<void> planned;
    while (planned && !plan.done()) {
      if (scope.deadline_ms() == 0) co_return failure(ec::deadline_exceeded);
      auto advance = [&plan] { return plan.advance(); };
      planned = co_await run_blocking(rt_, advance);
    }
    if (!planned && planned.error().reason == failure_reason::snapshot_task_running) continue;
    if (!planned) co_return planned.error();
    auto attempt = std::make_shared<write_command>(*command);
    if (plan.task()) attempt->ops[static_cast<std::size_t>(asked - command->ops.begin())] = *plan.task();
    auto done = co_await send_write(scope, name, std::move(attempt));
    if (done && done->reason == failure_reason::snapshot_task_running) continue;
    if (!done || done->code != ec::ok || !done->collection || !done->collection->task) co_return done;
    // A snapshot is durable from its first entry on, so its request need not see the copying end.
    const int spare_ms = restore ? 0 : scope.deadline_ms() / 2;
    const auto finished = co_await finish_snapshot_task(scope, name, spare_ms);
    if (!finished && restore) co_return finished.error();
    co_return done;
  }
}

database::reply<std::shared_ptr<const collection_reader>> database::open_restored(call_context& scope,
                                                                                  const std::string& name, bool views) {
  constexpr std::chrono::milliseconds pause(20);
  while (true) {
    auto reader = co_await open_as_is(scope, name, views);
    if (!reader || is_readable((*reader)->record())) co_return reader;
    // Loaded shards show the collection as it was before the restore.
    if (views && (*reader)->has_views() && !(*reader)->is_late()) co_return reader;
    if (scope.deadline_ms() <= 2 * pause.count() || rt_.stopping()) break;
    co_await sleep_for(pause);
  }
  failure why(ec::not_ready, failure_reason::snapshot_task_running);
  why.retry_after_seconds = 1;
  co_return why;
}

}  // namespace waggle
