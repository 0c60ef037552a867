#pragma once
// Many rows of a segment as a Roaring bitmap (Lemire et al., arXiv 1709.07821): between a bit and two bytes for each. Immutable; any thread.
#include <cstdint>
#include <memory>
#include <span>

#include "storage/payload/row_bits.hpp"

struct roaring_bitmap_s;

namespace waggle {

class row_bitmap {
 public:
  explicit row_bitmap(std::span<const std::uint32_t> rows);
  /// Sets their bits; `out` has room for them.
  void select(row_bits& out) const;
  std::size_t size() const;
  /// Ascending.
  std::vector<std::uint32_t> rows() const;
  std::size_t bytes() const;

 private:
  std::unique_ptr<roaring_bitmap_s, void (*)(const roaring_bitmap_s*)> rows_;
};

}  // namespace waggle
