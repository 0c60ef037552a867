#pragma once
// Which neighbouring runs of a shard are built into one segment next. Pure; any thread.
#include <cstddef>
#include <optional>
#include <span>

#include "storage/shard/shard_config.hpp"

namespace waggle {

struct planned_run {
  bool sealed = false;  ///< else frozen in memory, or spilled
  std::size_t rows = 0;
  std::size_t live = 0;
  bool outdated = false;  ///< its graph was built with other parameters, or its file lacks codes
  bool linked = false;    ///< it has a graph with the present parameters
  std::size_t heap_bytes = 0;  ///< of a frozen one
  bool pinned = false;         ///< no planned build may take it
  bool updated = false;        ///< it has a payload file, and is pinned
};

/// Runs `first .. last-1`.
struct planned_build {
  std::size_t first = 0;
  std::size_t last = 0;
  bool operator==(const planned_build&) const = default;
};

/// In this order: a segment that `lends_links`, with all newer runs if some lack links;
/// rows in memory only (the leftmost stretch of frozen runs), a segment with too many dead rows, one that
/// is outdated, too many segments. What is chosen takes in neighbouring segments that are no larger than itself: so a row is rewritten
/// only into a segment at least twice as large as its last one, n rows cost O(n log n) in all, and few large graphs
/// remain. It also joins a much larger segment before it whose graph can be kept: those rows are copied, not linked again.
std::optional<planned_build> plan_build(std::span<const planned_run> runs, const build_bounds& bounds);

/// The segment with too many dead rows whose rewrite needs the least disk space.
std::optional<planned_build> plan_shrink(std::span<const planned_run> runs, const build_bounds& bounds);

/// Segments that `plan_build` has left apart under a smaller `join_ratio_max`.
std::optional<planned_build> plan_join(std::span<const planned_run> runs, const build_bounds& bounds);

/// Frozen runs that are large enough to leave the heap before the next graph is built, which needs memory too.
std::optional<planned_build> plan_spill(std::span<const planned_run> runs, const build_bounds& bounds);

/// The first build that one of those finds between the pinned runs.
std::optional<planned_build> plan_around_pinned(decltype(plan_build)& plan, std::span<const planned_run> runs, const build_bounds& bounds);

/// Whether an updated run is due for a rewrite, or for a merge with newer rows that have outgrown it.
bool needs_updated_runs(std::span<const planned_run> runs, const build_bounds& bounds);

/// It has a graph and too many dead rows. Newer rows may be their updates, which can take their links.
bool lends_links(const planned_run& run, const build_bounds& bounds);

}  // namespace waggle
