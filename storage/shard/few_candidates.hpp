#pragma once
// Lets a selective filter drive a text or sparse search. Any thread.
#include "storage/payload/read_counters.hpp"
#include "storage/shard/ranking.hpp"

namespace waggle {

/// The selected rows, ascending, if they are at most one in `one_in` of the part.
inline std::optional<std::vector<std::uint32_t>> few_candidates(const searched_part& part, std::size_t one_in) {
  if (!part.selected || part.selected->count * one_in > part.count()) return std::nullopt;
  count_rows_read(part.selected->count);
  std::vector<std::uint32_t> rows;
  rows.reserve(part.selected->count);
  part.selected->for_each([&rows](std::uint32_t row) { rows.push_back(row); });
  return rows;
}

}  // namespace waggle
