#pragma once
// The links of a graph's level 0 with as many bits for each as its rows need: about half the memory of the lists in a file, which may stay on
// disk then (ADR 0048). Immutable once made; any thread.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "storage/index/aligned_array.hpp"

namespace waggle {

struct graph_view;

class packed_links {
 public:
  /// Reads level 0 of `graph`; keeps nothing of it.
  explicit packed_links(const graph_view& graph);
  /// Does not read it. None if the bytes have the wrong size for this graph.
  static std::optional<packed_links> from_stored(const graph_view& graph, std::string_view stored);
  std::string_view stored() const { return {reinterpret_cast<const char*>(lists_.data()), lists_.size()}; }

  /// Writes what `graph_view::level0_list` has: `stride` slots.
  void unpack(std::uint32_t row, std::uint32_t* out) const;
  void prefetch(std::uint32_t row) const;
  std::size_t bytes() const { return lists_.size(); }

 private:
  packed_links(std::size_t rows, std::size_t slots);
  std::size_t slots_, slot_bits_, list_bytes_;
  aligned_array<std::uint8_t> lists_;  ///< a slot holds row + 1, so that 0 stands for `no_row`
};

}  // namespace waggle
