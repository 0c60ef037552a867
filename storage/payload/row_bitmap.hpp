#pragma once
// Many rows of a segment as a Roaring bitmap (Lemire et al., arXiv 1709.07821): between a bit and two bytes for each. Immutable; any thread.
#include <cstdint>
#include <memory>
#include <span>
#include <vector>

struct roaring_bitmap_s;

namespace waggle {

/// Bit r%64 of word r/64 stands for row r: the form in which a search asks about one row after the other.
using row_bits = std::vector<std::uint64_t>;

inline void set_bit(row_bits& bits, std::uint32_t row) { bits[row / 64] |= std::uint64_t{1} << (row % 64); }

class row_bitmap {
 public:
  explicit row_bitmap(std::span<const std::uint32_t> rows);
  /// Sets their bits; `out` has room for them.
  void select(row_bits& out) const;
  std::size_t bytes() const;

 private:
  std::unique_ptr<roaring_bitmap_s, void (*)(const roaring_bitmap_s*)> rows_;
};

}  // namespace waggle
