#pragma once
// What a shard builds at each pace of writes, and when its newest rows are sealed (ADR 0101). Pure; any thread.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "storage/shard/build_plan.hpp"
#include "storage/shard/write_pace.hpp"

namespace waggle {

/// Whether so many rows of so many bytes in all pay for a file, and for its transfer to followers.
bool is_worth_a_file(std::uint64_t rows, std::uint64_t bytes, const build_bounds& bounds = {});

struct shard_outline {
  std::vector<planned_run> runs;  ///< the last is the active one, even if it is empty
  build_bounds bounds;
  std::uint64_t row_bytes = 0;  ///< on average
  bool may_spill = true;
  bool disk_full = false;  ///< freeing space goes before keeping links
};

struct planned_job {
  planned_build runs;  ///< the active one has to be frozen if it is among them
  bool spills = false;
  std::size_t graph_rows_min = 0;
};

std::optional<planned_job> plan_job(const shard_outline& shard, write_pace pace);

}  // namespace waggle
