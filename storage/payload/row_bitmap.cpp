// The door to CRoaring.
#include "storage/payload/row_bitmap.hpp"

#include <roaring/roaring.h>

#include <algorithm>
#include <cassert>
#include <new>

namespace waggle {

row_bitmap::row_bitmap(std::span<const std::uint32_t> rows) : rows_(roaring_bitmap_of_ptr(rows.size(), rows.data()), roaring_bitmap_free) {
  if (!rows_) throw std::bad_alloc();
  roaring_bitmap_run_optimize(rows_.get());
  roaring_bitmap_shrink_to_fit(rows_.get());
}

// Version 0.2 has no roaring_bitmap_to_bitset, and its iterators take a step for each row where a word has 64.
void row_bitmap::select(row_bits& out) const {
  const auto& parts = rows_->high_low_container;
  for (std::int32_t i = 0; i < parts.size; ++i) {
    const std::uint32_t first = std::uint32_t{parts.keys[i]} << 16;
    if (parts.typecodes[i] == BITSET_CONTAINER_TYPE_CODE) {
      const auto* words = static_cast<const bitset_container_t*>(parts.containers[i])->array;
      const auto count = std::min<std::size_t>(BITSET_CONTAINER_SIZE_IN_WORDS, out.size() - first / 64);
      unite(std::span(out).subspan(first / 64, count), {words, count});
    } else if (parts.typecodes[i] == RUN_CONTAINER_TYPE_CODE) {
      const auto* runs = static_cast<const run_container_t*>(parts.containers[i]);
      for (const auto run : std::span(runs->runs, static_cast<std::size_t>(runs->n_runs)))
        bitset_set_range(out.data(), first + run.value, first + run.value + run.length + 1);
    } else {
      assert(parts.typecodes[i] == ARRAY_CONTAINER_TYPE_CODE);
      const auto* few = static_cast<const array_container_t*>(parts.containers[i]);
      for (const auto low : std::span(few->array, static_cast<std::size_t>(few->cardinality))) set_bit(out, first + low);
    }
  }
}

std::size_t row_bitmap::size() const { return roaring_bitmap_get_cardinality(rows_.get()); }

std::vector<std::uint32_t> row_bitmap::rows() const {
  std::vector<std::uint32_t> all(size());
  roaring_bitmap_to_uint32_array(rows_.get(), all.data());
  return all;
}

std::size_t row_bitmap::bytes() const { return sizeof *rows_ + roaring_bitmap_portable_size_in_bytes(rows_.get()); }

}  // namespace waggle
