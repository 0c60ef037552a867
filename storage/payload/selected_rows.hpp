#pragma once
// Sets of a segment's rows. Few rows are a list, so that a selective filter costs by its matches. More are a bit per
// row, which is the form that graph search and the scan kernels read.
#include <algorithm>
#include <bit>
#include <mutex>

#include "storage/payload/row_bitmap.hpp"

namespace waggle {

/// A set under construction. One thread.
class row_collector {
 public:
  /// Empty, for rows below `universe`.
  explicit row_collector(std::uint32_t universe) : universe_(universe) {}
  static row_collector all(std::uint32_t universe);

  /// In any order; rows may repeat.
  void add(std::span<const std::uint32_t> rows);
  void add(const row_bitmap& rows);
  void add_bits(std::span<const std::uint64_t> bits);
  /// `other` has no larger universe.
  void add(const row_collector& other);
  /// For these two, `other` has the same universe.
  void retain(row_collector other);
  void remove(row_collector other);
  /// Drops the rows at and above a smaller universe.
  void resize(std::uint32_t universe);

  std::uint32_t universe() const { return universe_; }
  /// An upper bound of its size, in constant time.
  std::size_t size_bound() const { return is_list() ? list_.size() : universe_; }

 private:
  friend class selected_rows;
  bool is_list() const { return bits_.empty(); }
  /// Sorting more rows would take longer than a few passes over the bits.
  std::size_t list_max() const { return universe_ / 512; }
  /// A list must be sorted.
  bool has(std::uint32_t row) const {
    return is_list() ? std::binary_search(list_.begin(), list_.end(), row) : (bits_[row / 64] >> (row % 64) & 1) != 0;
  }
  void sort_list();
  void switch_to_bits();

  std::uint32_t universe_;
  std::vector<std::uint32_t> list_;
  row_bits bits_;
};

/// The rows that a filter may accept, deleted ones included. Immutable once shared; any thread.
class selected_rows {
 public:
  selected_rows(row_collector rows, bool is_exact);

  bool has(std::uint32_t row) const { return rows_.has(row); }
  /// Calls f(row), ascending.
  template <class F>
  void for_each(F&& f) const {
    for (const auto row : rows_.list_) f(row);
    for (std::size_t word = 0; word < rows_.bits_.size(); ++word)
      for (auto left = rows_.bits_[word]; left != 0; left &= left - 1)
        f(static_cast<std::uint32_t>(word * 64 + static_cast<unsigned>(std::countr_zero(left))));
  }
  bool is_list() const { return rows_.is_list(); }
  /// Ascending. Requires `is_list`.
  std::span<const std::uint32_t> list() const { return rows_.list_; }
  /// A list computes them on the first call, in time proportional to the segment.
  const row_bits& bits() const;
  const row_collector& rows() const { return rows_; }
  /// Includes the bits that a list may compute later.
  std::size_t bytes() const { return rows_.universe_ / 8 + rows_.list_.capacity() * sizeof(std::uint32_t); }

  std::size_t count = 0;
  bool exact;  ///< false: the filter must be evaluated on each of them, and accepts no other

 private:
  row_collector rows_;
  mutable std::once_flag expanded_;
  mutable row_bits bits_of_list_;
};

}  // namespace waggle
