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

std::optional<planned_build> mostly_dead(std::span<const planned_run> runs, const build_bounds& bounds) {
  for (std::size_t i = 0; i < runs.size(); ++i)
    if ((runs[i].rows - runs[i].live) * 100 > runs[i].rows * bounds.dead_percent_max) return planned_build{i, i + 1};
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

bool can_keep_graph(const planned_run& run) { return run.linked && 2 * run.live > run.rows; }

}  // namespace

std::optional<planned_build> plan_build(std::span<const planned_run> runs, const build_bounds& bounds) {
  auto build = frozen_stretch(runs, bounds);
  if (!build) build = mostly_dead(runs, bounds);
  if (!build) build = outdated(runs);
  if (!build) build = surplus(runs, bounds);
  if (!build) return std::nullopt;
  std::size_t live = 0;
  for (auto i = build->first; i < build->last; ++i) live += runs[i].live;
  const auto takes = [&](const planned_run& r) {
    if (!r.sealed || r.live > live || live + r.live > bounds.segment_rows_max) return false;
    live += r.live;
    return true;
  };
  for (bool grown = true; grown;) {
    grown = false;
    if (build->first > 0 && takes(runs[build->first - 1])) --build->first, grown = true;
    if (build->last < runs.size() && takes(runs[build->last])) ++build->last, grown = true;
  }
  for (; build->first > 0; --build->first) {
    const auto& before = runs[build->first - 1];
    if (!can_keep_graph(before) || before.live > bounds.join_ratio_max * live || live + before.live > bounds.segment_rows_max) break;
    live += before.live;
  }
  return build;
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

std::optional<std::size_t> graph_to_keep(std::span<const planned_run> runs, const planned_build& build) {
  std::optional<std::size_t> best;
  for (auto i = build.first; i < build.last; ++i)
    if (can_keep_graph(runs[i]) && (!best || runs[i].live > runs[*best].live)) best = i;
  return best;
}

std::optional<planned_build> plan_around_pinned(decltype(plan_build)& plan, std::span<const planned_run> runs, const build_bounds& bounds) {
  for (std::size_t first = 0, last = 0; first < runs.size(); first = ++last) {
    while (last < runs.size() && !runs[last].pinned) ++last;
    if (const auto found = plan(runs.subspan(first, last - first), bounds)) return planned_build{first + found->first, first + found->last};
  }
  return std::nullopt;
}

}  // namespace waggle
