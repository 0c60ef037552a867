#pragma once
// A scan that reads a sketch first, and has only those rows measured that may be among the nearest. It begins with those that promise most, so that it knows
// early how near the others would have to be: in the order of memory more than twice as many would be measured. One search; one thread.
#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>

#include "storage/index/row_sketch.hpp"

namespace waggle {

struct sketched_rows {
  const row_sketch& sketch;                 ///< the query's, or an excerpt of that
  std::size_t count;                        ///< of its first rows
  const std::uint64_t* selected = nullptr;  ///< a bit for each; null: all
};

inline constexpr std::size_t measured_at_once = 256;

/// measure(rows) gets each row once at most, up to `measured_at_once` at a time. It returns the distance within which it has seen
/// `wanted` rows so far, or infinity. Calls `work_limit::check`. Keeps up to 512 KiB for the thread.
void scan_sketch(const sketch_query& query, const sketched_rows& rows, std::size_t wanted, const std::function<float(std::span<const std::uint32_t>)>& measure);

}  // namespace waggle
