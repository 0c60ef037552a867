#pragma once
// Scans over those rows of a run that are visible and selected: by their floats, or by a file's codes, whose sketch may leave most out.
// One search; one thread. They stop at the thread's work limit.
#include <cstdint>
#include <span>
#include <vector>

#include "base/function_ref.hpp"
#include "storage/index/coded_bounds.hpp"
#include "storage/shard/ranking.hpp"
#include "storage/shard/sketch_excerpts.hpp"

namespace waggle {

/// found(rows, distances) for all of them, some at a time. Returns how many distances it computed, as the next one does.
std::size_t scan_matches(const searched_part& part, const prepared_query& query,
                         function_ref<void(std::span<const std::uint32_t>, const float*)> found);

/// What a scan by codes need not look at.
struct scan_shortcut {
  const sketch_query* sketch = nullptr;     ///< null: it looks at all
  std::size_t wanted = 1;                   ///< only so many of the nearest matter, at least one
  const sketch_excerpt* excerpt = nullptr;  ///< of the selected rows; null: the whole sketch is read
};
/// `by_codes` becomes the nearest `most` of them, nearest first.
std::size_t scan_codes(const searched_part& part, const row_distances& codes, const scan_shortcut& shortcut, std::size_t most, std::vector<neighbor>& by_codes);

/// Null for short vectors, and for a file with a graph.
const coded_bounds* coded_bounds_of(const searched_part& part, const row_run::stretch& s);

bool has_four_bits(const row_codes& codes);
/// As `scan_codes` without a sketch, but most rows are read as 4-bit codes only. `by_codes` stays empty where there are none, or where they are
/// too coarse to tell the `wanted` nearest.
std::size_t scan_four_bits(const searched_part& part, const row_distances& codes, std::size_t wanted, std::size_t most, std::vector<neighbor>& by_codes);

}  // namespace waggle
