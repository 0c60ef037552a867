// Exports: files of all that a tenant has.
#include <algorithm>

#include "actors/transfer/long_steps.hpp"
#include "actors/transfer/tenant_copies.hpp"
#include "base/log.hpp"

namespace waggle {
namespace {
/// What the job is about, as it is in the view.
std::vector<const viewed_collection*> take_up(copy_job& job, const tenant_view& view) {
  std::vector<const viewed_collection*> what;
  for (auto& move : job.moves) {
    const auto found = std::ranges::find(view.collections(), move.source, [](const viewed_collection& one) { return one.record.id; });
    if (found == view.collections().end()) {
      move.status = move_status::skipped;
      move.error = text_of(failure(ec::collection_not_found, "The source collection was deleted"));
      continue;
    }
    move.points = found->points;
    what.push_back(&*found);
  }
  return what;
}
}  // namespace

/// All or nothing. What was interrupted begins anew, unless its files are there already.
tenant_copies::reply<void> tenant_copies::export_all(durable_job& attempt, tenant_context from, copy_job& job) {
  export_folder folder(with_.exports, job);
  auto look = [&folder] { return folder.is_there(); };
  const auto there = co_await run_patiently(with_.node.rt, attempt, look);
  result<void> done = there ? result<void>() : result<void>(there.error());
  if (there && !*there) done = co_await write_files(attempt, from, job, folder);
  if (!done) {
    auto discard = [&folder]() -> result<void> {
      folder.discard();
      return {};
    };
    static_cast<void>(co_await run_patiently(with_.node.rt, attempt, discard));
  }
  // Another node can do it, or this one when it runs again. A disk that takes nothing stays as it is.
  if (!done && done.error().code != ec::io_error && is_about_the_node(done.error().code)) co_return done;
  if (!done)
    log_event(log_level::warn, "tenants", "a tenant was not exported",
              {{"tenant", to_string(job.from)}, {"why", text_of(done.error())}, {"detail", done.error().log_text}});
  for (auto& move : job.moves) {
    if (done && move.status == move_status::skipped) continue;
    move.status = done ? move_status::completed : move_status::failed;
    move.error = done ? std::string() : text_of(done.error());
  }
  if (const auto written = co_await write_moves(job); !written) co_return written;
  co_return co_await finish(job);
}

tenant_copies::reply<void> tenant_copies::write_files(durable_job& attempt, tenant_context from, copy_job& job, export_folder& folder) {
  auto begin = [this, from, &folder]() -> result<tenant_view> {
    if (auto begun = folder.begin(); !begun) return begun.error();
    auto view = tenant_view::take_between_writes(with_.node.kv, from, with_.node.time.unix_ms());
    const auto pinned = view ? view->pin(with_.node.pin_shards) : result<void>();
    return pinned ? std::move(view) : pinned.error();
  };
  const auto view = co_await run_patiently(with_.node.rt, attempt, begin);
  if (!view) co_return view.error();
  const auto what = take_up(job, *view);
  if (const auto filled = co_await fill_folder(attempt, job, *view, what, folder); !filled) co_return filled;
  // Whoever goes on from here has only the files to look at.
  if (const auto written = co_await write_moves(job); !written) co_return written;
  auto publish = [&view, &folder] { return folder.publish(view->now_ms()); };
  co_return co_await run_patiently(with_.node.rt, attempt, publish);
}

tenant_copies::reply<void> tenant_copies::fill_folder(durable_job& attempt, const copy_job& job, const tenant_view& view,
                                                      const std::vector<const viewed_collection*>& what, export_folder& folder) {
  if (job.wish.format == export_format::backup) {
    auto write = [&attempt, &view, &what, &folder] { return folder.write_backup(view, what, attempt.stop_flag()); };
    const auto written = co_await run_patiently(with_.node.rt, attempt, write);
    if (!written) co_return written;
    co_return co_await write_to_the_end(attempt, job, folder);
  }
  for (const auto* one : what) {
    auto open = [&view, one, &folder] { return folder.open(view, *one); };
    const auto opened = co_await run_patiently(with_.node.rt, attempt, open);
    if (!opened) co_return opened;
    if (const auto written = co_await write_to_the_end(attempt, job, folder); !written) co_return written;
  }
  co_return result<void>();
}

/// Of what is open.
tenant_copies::reply<void> tenant_copies::write_to_the_end(durable_job& attempt, const copy_job& job, export_folder& folder) {
  auto write = [&folder] { return folder.write_more(); };
  while (true) {
    if (const auto may = may_go_on(attempt, job); !may) co_return may.error();
    const auto more = co_await run_patiently(with_.node.rt, attempt, write);
    if (!more) co_return more.error();
    if (!*more) co_return result<void>();
  }
}

}  // namespace waggle
