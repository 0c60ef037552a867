// How many searches may share one pass over a shard's rows.
#include <algorithm>

#include "storage/shard/row_run.hpp"
#include "storage/shard/shard_view.hpp"

namespace waggle {

std::size_t shard_view::together_max(views shards) {
  // So many floats are compared in well below a millisecond, after which a job counts as a long one.
  constexpr std::size_t searches_max = 8, floats_max = 8'000'000;
  if (line_of(shards) != nullptr) return 1;
  std::size_t floats = 1;
  for (const auto& view : shards) {
    for (const auto& part : view->parts()) {
      if (!part.rows->has_default_column()) return 1;
      if (const auto* file = part.rows->file(); file != nullptr && file->graph() != nullptr) return 1;
      floats += part.count * view->dimension();
    }
  }
  return std::clamp<std::size_t>(floats_max / floats, 1, searches_max);
}

}  // namespace waggle
