#include "storage/shard/build_plan.hpp"

#include <algorithm>

namespace waggle {
namespace {

std::optional<planned_build> frozen_stretch(std::span<const planned_run> runs, const build_bounds& bounds) {
  const auto begin = std::find_if(runs.begin(), runs.end(), [](const auto& r) { return !r.sealed; });
  if (begin == runs.end()) return std::nullopt;
  // A backlog is built in steps, so that a restart repeats only one. Each is large enough to join the graph before it.
  const std::size_t before = begin == runs.begin() ? 0 : (begin - 1)->live;
  auto most = std::max(bounds.step_rows, before / 4);
  // A small remainder would stay a segment of its own, and every search would visit both.
  std::size_t backlog = 0;
  for (auto r = begin; r != runs.end() && !r->sealed; ++r) backlog += r->live;
  most = std::min(bounds.segment_rows_max, backlog < 2 * most ? backlog : most);
  auto end = begin + 1;
  for (auto live = begin->live; end != runs.end() && !end->sealed && live + end->live <= most; ++end)
    live += end->live;
  return planned_build{static_cast<std::size_t>(begin - runs.begin()), static_cast<std::size_t>(end - runs.begin())};
}

bool is_mostly_dead(const planned_run& run, const build_bounds& bounds) {
  return (run.rows - run.live) * 100 > run.rows * bounds.dead_percent_max;
}

std::optional<planned_build> lender_with_successors(std::span<const planned_run> runs, const build_bounds& bounds) {
  std::optional<planned_build> oldest;
  std::size_t live = 0, newer_sealed = 0, newer_unlinked = 0;
  for (auto i = runs.size(); i-- > 0;) {
    live += runs[i].live;
    if (live > bounds.segment_rows_max) break;
    // A small segment is no reason to rewrite larger ones.
    if (lends_links(runs[i], bounds) && newer_unlinked != 0 && newer_sealed <= runs[i].rows) oldest = planned_build{i, runs.size()};
    if (runs[i].sealed) newer_sealed += runs[i].live;
    if (!runs[i].linked) newer_unlinked += runs[i].live;
  }
  return oldest;
}

std::optional<planned_build> mostly_dead(std::span<const planned_run> runs, const build_bounds& bounds) {
  for (std::size_t i = 0; i < runs.size(); ++i)
    if (is_mostly_dead(runs[i], bounds)) return planned_build{i, i + 1};
  return std::nullopt;
}

std::optional<planned_build> outdated(std::span<const planned_run> runs) {
  const auto found = std::find_if(runs.begin(), runs.end(), [](const auto& r) { return r.outdated; });
  if (found == runs.end()) return std::nullopt;
  const auto at = static_cast<std::size_t>(found - runs.begin());
  return planned_build{at, at + 1};
}

/// The two neighbours that are cheapest to join.
std::optional<planned_build> surplus(std::span<const planned_run> runs, const build_bounds& bounds) {
  if (runs.size() < 2 || runs.size() <= bounds.segments_max) return std::nullopt;
  std::optional<planned_build> best;
  std::size_t best_live = bounds.segment_rows_max;
  for (std::size_t i = 0; i + 1 < runs.size(); ++i) {
    const auto live = runs[i].live + runs[i + 1].live;
    if (live > best_live || (best && live == best_live)) continue;
    best = planned_build{i, i + 2};
    best_live = live;
  }
  return best;
}

bool can_join(const planned_run& run, std::size_t newer_rows, const build_bounds& bounds) {
  return run.linked && 2 * run.live > run.rows && run.live <= bounds.join_ratio_max * newer_rows &&
         run.live + newer_rows <= bounds.segment_rows_max;
}

planned_build with_neighbours(planned_build build, std::span<const planned_run> runs, const build_bounds& bounds) {
  std::size_t live = 0;
  for (auto i = build.first; i < build.last; ++i) live += runs[i].live;
  const bool leaves_backlog = !std::ranges::all_of(runs.subspan(build.last), &planned_run::sealed);
  const auto must_stay = [&](const planned_run& r) { return leaves_backlog && lends_links(r, bounds); };
  const auto takes = [&](const planned_run& r) {
    const bool is_small = r.live <= live || (live != 0 && r.live < bounds.absorbed_rows);
    if (!r.sealed || !is_small || must_stay(r) || live + r.live > bounds.segment_rows_max) return false;
    live += r.live;
    return true;
  };
  for (bool grown = true; grown;) {
    grown = false;
    if (build.first > 0 && takes(runs[build.first - 1])) --build.first, grown = true;
    if (build.last < runs.size() && takes(runs[build.last])) ++build.last, grown = true;
  }
  for (; build.first > 0; --build.first) {
    const auto& before = runs[build.first - 1];
    if (!can_join(before, live, bounds) || must_stay(before)) break;
    live += before.live;
  }
  return build;
}

}  // namespace

bool lends_links(const planned_run& run, const build_bounds& bounds) { return run.linked && is_mostly_dead(run, bounds); }

bool needs_updated_runs(std::span<const planned_run> runs, const build_bounds& bounds) {
  std::size_t updated = 0, newer = 0;
  for (const auto& run : runs) {
    if (run.updated && (run.outdated || is_mostly_dead(run, bounds))) return true;
    if (run.updated) updated += run.live;
    if (updated != 0 && run.sealed && !run.pinned) newer += run.live;
  }
  return updated != 0 && newer >= updated;
}

std::optional<planned_build> plan_build(std::span<const planned_run> runs, const build_bounds& bounds) {
  auto build = lender_with_successors(runs, bounds);
  if (!build) build = frozen_stretch(runs, bounds);
  if (!build) build = mostly_dead(runs, bounds);
  if (!build) build = outdated(runs);
  if (!build) build = surplus(runs, bounds);
  if (!build) return std::nullopt;
  return with_neighbours(*build, runs, bounds);
}

std::optional<planned_build> plan_shrink(std::span<const planned_run> runs, const build_bounds& bounds) {
  std::optional<planned_build> best;
  for (std::size_t i = 0; i < runs.size(); ++i)
    if (runs[i].sealed && !runs[i].pinned && is_mostly_dead(runs[i], bounds) && (!best || runs[i].live < runs[best->first].live)) best = planned_build{i, i + 1};
  return best;
}

std::optional<planned_build> plan_join(std::span<const planned_run> runs, const build_bounds& bounds) {
  for (auto last = runs.size(); last >= 2; --last) {
    const auto& older = runs[last - 2];
    const auto& newer = runs[last - 1];
    if (newer.live <= older.live && can_join(older, newer.live, bounds)) return with_neighbours({last - 2, last}, runs, bounds);
  }
  return std::nullopt;
}

std::optional<planned_build> plan_spill(std::span<const planned_run> runs, const build_bounds& bounds) {
  const auto file_bytes = 2 * bounds.seal_bytes;
  planned_build stretch{0, 0};
  for (std::size_t bytes = 0, live = 0; const auto& run : runs) {
    ++stretch.last;
    bytes += run.heap_bytes;
    live += run.live;
    if (run.heap_bytes == 0) stretch.first = stretch.last, bytes = live = 0;
    if (bytes >= file_bytes && live >= bounds.graph_rows_min && live <= bounds.segment_rows_max) return stretch;
  }
  return std::nullopt;
}

std::optional<planned_build> plan_around_pinned(decltype(plan_build)& plan, std::span<const planned_run> runs, const build_bounds& bounds) {
  for (std::size_t first = 0, last = 0; first < runs.size(); first = ++last) {
    while (last < runs.size() && !runs[last].pinned) ++last;
    if (const auto found = plan(runs.subspan(first, last - first), bounds)) return planned_build{first + found->first, first + found->last};
  }
  return std::nullopt;
}

}  // namespace waggle
