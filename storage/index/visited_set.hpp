#pragma once
// The rows that a graph search has seen. With a bit for each, the set of a million rows stays in the processor's cache,
// which saves more than clearing it costs. One thread; it keeps the memory of the largest graph.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "storage/index/code_rows.hpp"
#include "storage/index/graph_view.hpp"

namespace waggle {

class visited_set {
 public:
  void begin(std::size_t rows) {
    words_.assign((rows / 64) + 1, 0);
    rows_ = static_cast<std::uint32_t>(rows);
    insert(rows_);
  }

  /// Whether `row` is new. Anything outside the graph counts as seen: `no_row`, or a damaged link (ADR 0091).
  bool insert(std::uint32_t row) { return set_bit(words_.data(), std::min(row, rows_)); }

  /// Inserts a list that is padded to `slots` with `no_row`. Writes the new rows to `out`, which has `slots` places,
  /// and returns their number.
  std::size_t insert_all(const std::uint32_t* list, std::size_t slots, std::uint32_t* out) {
    // A branch on whether a row is new, or is the last, would often be mispredicted.
    constexpr std::size_t at_once = 8;
    std::uint64_t* const words = words_.data();
    const std::uint32_t rows = rows_;
    std::size_t count = 0, slot = 0;
    const auto visit = [&](std::uint32_t link) {
      out[count] = link;
      count += static_cast<std::size_t>(set_bit(words, std::min(link, rows)));
    };
    for (; slot + at_once <= slots; slot += at_once) {
      if (list[slot] == no_row) return count;
      WAGGLE_EACH_ROW(i, at_once) visit(list[slot + i]);
    }
    for (; slot < slots; ++slot) visit(list[slot]);
    return count;
  }

 private:
  static bool set_bit(std::uint64_t* words, std::uint32_t bit) {
    const std::uint64_t before = words[bit / 64], after = before | (std::uint64_t{1} << (bit % 64));
    words[bit / 64] = after;
    return before < after;
  }

  std::vector<std::uint64_t> words_;
  std::uint32_t rows_ = 0;
};

}  // namespace waggle
