#include "storage/shard/seal_policy.hpp"

#include <algorithm>
#include <span>

namespace waggle {
namespace {

struct backlog_size {
  std::size_t rows = 0, live = 0;
  std::size_t dead_in_graphs = 0;
};

backlog_size backlog_of(std::span<const planned_run> runs) {
  backlog_size backlog;
  for (const auto& run : runs) {
    if (run.linked) backlog.dead_in_graphs += run.rows - run.live;
    if (run.sealed) continue;
    backlog.rows += run.rows;
    backlog.live += run.live;
  }
  return backlog;
}

bool defers_builds(const backlog_size& backlog, const build_bounds& bounds, write_pace pace) {
  // Rows that overwrite each other would fill the heap without ever filling a spill file.
  if (backlog.rows > 2 * backlog.live) return false;
  const auto step = std::min(bounds.step_rows, bounds.segment_rows_max);
  if (pace == write_pace::importing) return backlog.live < step;
  // Updated rows may get their old links in a merge soon. Searches scan them meanwhile, so only a few runs wait.
  constexpr std::size_t updated_runs_max = 4;
  return pace == write_pace::bulk && backlog.live != 0 && backlog.dead_in_graphs >= backlog.live &&
         backlog.live < std::min(step, updated_runs_max * bounds.seal_rows);
}

build_bounds bounds_at(write_pace pace, build_bounds bounds, const backlog_size& backlog) {
  constexpr std::size_t join_ratio_while_written = 3;
  const bool ends_import = pace == write_pace::trickle && backlog.live >= bounds.seal_rows;
  if (pace == write_pace::forced) return bounds;
  if (pace != write_pace::low_disk) bounds.absorbed_rows = bounds.graph_rows_min;
  if (pace != write_pace::idle && !ends_import)
    bounds.join_ratio_max = std::min(bounds.join_ratio_max, join_ratio_while_written);
  return bounds;
}

bool seals_active(const shard_outline& shard, write_pace pace) {
  const auto rows = shard.runs.back().live;
  if (pace == write_pace::idle) return is_worth_a_file(rows, rows * shard.row_bytes, shard.bounds);
  return pace == write_pace::trickle && rows >= shard.bounds.graph_rows_min;
}

}  // namespace

bool is_worth_a_file(std::uint64_t rows, std::uint64_t bytes, const build_bounds& bounds) {
  constexpr std::uint64_t rows_min = 1024, bytes_min = 2U << 20;
  return rows >= bounds.graph_rows_min || (rows >= rows_min && bytes >= bytes_min);
}

std::optional<planned_job> plan_job(const shard_outline& shard, write_pace pace) {
  const std::span all(shard.runs);
  const auto closed = all.first(all.size() - 1);
  if (shard.disk_full)
    if (const auto shrink = plan_shrink(closed, shard.bounds))
      return planned_job{*shrink, false, shard.bounds.graph_rows_min};
  if (const auto spill = plan_around_pinned(plan_spill, closed, shard.bounds); spill && shard.may_spill)
    return planned_job{*spill, true, shard.bounds.graph_rows_min};
  const auto backlog = backlog_of(closed);
  if (defers_builds(backlog, shard.bounds, pace)) return std::nullopt;

  const auto bounds = bounds_at(pace, shard.bounds, backlog);
  auto build = plan_around_pinned(plan_build, seals_active(shard, pace) ? all : closed, bounds);
  if (!build && (pace == write_pace::idle || pace == write_pace::forced))
    build = plan_around_pinned(plan_join, closed, bounds);
  if (!build) return std::nullopt;

  // The newest rows come along if no more are expected, or if the build would drop the links that they can take.
  const auto loses_links = [&bounds](const planned_run& run) { return lends_links(run, bounds); };
  const bool has_paused = pace == write_pace::trickle || pace == write_pace::idle;
  // A tiny file must not attract them: each update of its rows would cost a new one.
  std::size_t rows = 0;
  for (const auto& run : closed.subspan(build->first)) rows += run.rows;
  const bool takes_newest = has_paused && is_worth_a_file(rows, rows * shard.row_bytes, bounds);
  if (build->last == closed.size() && all.back().live != 0 &&
      (takes_newest || std::ranges::any_of(closed.subspan(build->first), loses_links)))
    if (const auto wider = plan_around_pinned(plan_build, all, bounds); wider && wider->first <= build->first)
      build = wider;
  // A graph pays from half the size. Small shards do without, which keeps their searches exact.
  const bool links_fewer =
      pace != write_pace::forced && std::ranges::any_of(all.first(build->first), &planned_run::linked);
  return planned_job{*build, false, bounds.graph_rows_min / (links_fewer ? 2 : 1)};
}

}  // namespace waggle
