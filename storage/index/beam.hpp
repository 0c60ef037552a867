#pragma once
// The rows that a walk keeps in sight, nearest first, equally near ones by row. A sorted array: for the widths that people use it beats two heaps. One
// walk at a time uses one; `reset` keeps the memory.
#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <limits>

#include "storage/index/kernels.hpp"
#include "storage/index/top_k.hpp"

namespace waggle {

class beam {
 public:
  /// A row below 2^31 and its distance as one number that orders them, with a last bit that says whether the row was expanded.
  static std::int64_t key_of(float distance, std::uint32_t row) {
    return std::int64_t{ordered(std::bit_cast<std::int32_t>(distance))} << 32 | row << 1;
  }
  static std::uint32_t row_of(std::int64_t key) { return static_cast<std::uint32_t>(key) >> 1; }

  /// Empty, with room for `width` >= 1 rows.
  void reset(std::size_t width) {
    width_ = width;
    size_ = open_ = 0;
    if (keys_.size() < width + 2 * key_margin) keys_.resize(width + 2 * key_margin);
    std::fill_n(keys_.begin(), key_margin, std::numeric_limits<std::int64_t>::min());
  }
  std::size_t size() const { return size_; }
  bool full() const { return size_ == width_; }
  neighbor operator[](std::size_t i) const {
    const auto key = keys_[key_margin + i];
    return {std::bit_cast<float>(ordered(static_cast<std::int32_t>(key >> 32))), row_of(key)};
  }
  /// Nothing farther can enter.
  float bound() const { return full() ? (*this)[size_ - 1].distance : std::numeric_limits<float>::infinity(); }

  /// Of rows that it does not have; the farthest fall out.
  void insert(const std::int64_t* keys, std::size_t count) {
    if (count == 0) return;
    open_ = std::min(open_, insert_(keys_.data() + key_margin, size_, width_, keys, count));
    size_ = std::min(size_ + count, width_);
  }
  /// Lets go of most rows that are farther: an insert moves all behind it.
  void drop_behind(float distance) {
    while (size_ > key_margin && (*this)[size_ - key_margin].distance > distance) size_ -= key_margin;
    open_ = std::min(open_, size_);
  }
  /// The place of the nearest row that was not expanded; `size()`: all were.
  std::size_t first_open() {
    while (open_ < size_ && (keys_[key_margin + open_] & 1)) ++open_;
    return open_;
  }
  void mark_expanded(std::size_t i) { keys_[key_margin + i] |= 1; }
  /// For another level: no row was expanded there.
  void reopen() {
    for (std::size_t i = 0; i < size_; ++i) keys_[key_margin + i] &= ~std::int64_t{1};
    open_ = 0;
  }

 private:
  /// The bits of a float as an integer that is ordered as floats are, and back.
  static std::int32_t ordered(std::int32_t bits) { return bits ^ (bits >> 31 & 0x7fffffff); }

  kernels::insert_fn insert_ = best_kernels().insert_keys;
  aligned_array<std::int64_t> keys_;
  std::size_t width_ = 0, size_ = 0;
  std::size_t open_ = 0;  ///< all before it are expanded
};

}  // namespace waggle
