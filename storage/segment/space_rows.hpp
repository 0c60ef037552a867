#pragma once
// Sorts the vectors of a build's rows by vector space. Private to storage/segment; one background thread.
#include "storage/segment/segment_writer.hpp"

namespace waggle {

struct space_rows {
  struct entry {
    std::uint64_t seq = 0;
    const row_source* source = nullptr;
    std::span<const float> values;  ///< for its `read_floats`
    std::span<const std::uint32_t> indices;
  };
  vector_space space;  ///< with the settings of the plan, if that has it
  bool has_graph = false;
  std::vector<entry> entries;  ///< by seq
};

/// In the order of their first rows. `with_default`: the default vector is one of them.
std::vector<space_rows> rows_by_space(const segment_plan& plan, std::span<const picked_row> rows, bool with_default);

}  // namespace waggle
