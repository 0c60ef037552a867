#pragma once
// A row's floats, also of a block that has to be read through its reader. May wait for the disk; any thread.
#include <array>
#include <vector>

#include "storage/index/vector_block.hpp"

namespace waggle {

inline constexpr std::size_t readable_rows_max = 4;

/// A copy stays valid until this thread has asked for `readable_rows_max` more rows.
inline const float* readable_row(const vector_block& block, std::size_t row) {
  if (block.reader == nullptr) [[likely]]
    return block.row(row);
  static thread_local std::array<std::vector<float>, readable_rows_max> copies;
  static thread_local std::size_t next = 0;
  return block.read_row(static_cast<std::uint32_t>(row), copies[next++ % readable_rows_max]);
}

}  // namespace waggle
