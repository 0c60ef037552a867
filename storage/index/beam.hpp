#pragma once
// The rows that a walk or a scan keeps in sight, nearest first, equally near ones by row. A sorted array: for the widths that people use it beats heaps. One
// search at a time uses one; `reset` keeps the memory.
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
  /// A row below 2^31 and its distance as one number that orders them, with a bit that says whether the row was expanded. A float's bits are the upper
  /// half of a finite double of the same order, and of doubles all processors find the lesser in one step. Below zero more bits mean less.
  static double key_of(float distance, std::uint32_t row) {
    const auto bits = std::bit_cast<std::uint32_t>(distance);
    return std::bit_cast<double>(std::uint64_t{bits} << 32 | (row ^ sign_of(bits)) << 1);
  }
  static std::uint32_t row_of(double key) { return (static_cast<std::uint32_t>(bits_of(key)) ^ sign_of(upper_half(key))) >> 1; }

  /// Empty, with room for `width` >= 1 rows.
  void reset(std::size_t width) {
    width_ = width;
    size_ = open_ = 0;
    if (keys_.size() < width + 2 * key_margin) keys_.resize(width + 2 * key_margin);
    std::fill_n(keys_.begin(), key_margin, std::numeric_limits<double>::lowest());
  }
  std::size_t size() const { return size_; }
  bool full() const { return size_ == width_; }
  neighbor operator[](std::size_t i) const {
    const auto key = keys_[key_margin + i];
    return {std::bit_cast<float>(upper_half(key)), row_of(key)};
  }
  /// Nothing farther can enter.
  float bound() const { return full() ? (*this)[size_ - 1].distance : std::numeric_limits<float>::infinity(); }

  /// `keys` become those of the rows that are no farther than `most`; returns how many. All three lists have `key_margin` places more than `count`.
  std::size_t keys_within(float most, const float* distances, const std::uint32_t* rows, std::size_t count, double* keys) const {
    return kernels_.keys_within(distances, rows, count, most, keys);
  }
  /// Of rows that it does not have, which it may put in another order; the farthest fall out.
  void insert(double* keys, std::size_t count) {
    if (count == 0) return;
    open_ = std::min(open_, size_ > short_size ? insert_each(keys, count) : kernels_.insert_keys(keys_.data() + key_margin, size_, width_, keys, count));
    size_ = std::min(size_ + count, width_);
  }
  /// Lets go of most rows that are farther: an insert moves all behind it.
  void drop_behind(float distance) {
    while (size_ > key_margin && (*this)[size_ - key_margin].distance > distance) size_ -= key_margin;
    open_ = std::min(open_, size_);
  }
  /// The place of the nearest row that was not expanded; `size()`: all were.
  std::size_t first_open() {
    while (open_ < size_ && (bits_of(keys_[key_margin + open_]) & 1)) ++open_;
    return open_;
  }
  void mark_expanded(std::size_t i) { mark(keys_[key_margin + i], true); }
  /// For another level: no row was expanded there.
  void reopen() {
    for (std::size_t i = 0; i < size_; ++i) mark(keys_[key_margin + i], false);
    open_ = 0;
  }

 private:
  /// Up to here a pass over all for each four keys is the fastest.
  static constexpr std::size_t short_size = 512;

  /// Moves each of its keys once at most. Returns the first place that has changed.
  std::size_t insert_each(double* keys, std::size_t count) {
    keys_.resize(std::max(keys_.size(), key_margin + size_ + count));
    std::sort(keys, keys + count);
    double *const first = keys_.data() + key_margin, *end = first + size_;
    while (count-- > 0) {
      double* const at = std::lower_bound(first, end, keys[count]);
      std::move_backward(at, end, end + count + 1);
      at[count] = keys[count];
      end = at;
    }
    return static_cast<std::size_t>(end - first);
  }
  static std::uint64_t bits_of(double key) { return std::bit_cast<std::uint64_t>(key); }
  static std::uint32_t upper_half(double key) { return static_cast<std::uint32_t>(bits_of(key) >> 32); }
  /// All bits like the first.
  static std::uint32_t sign_of(std::uint32_t bits) { return 0 - (bits >> 31); }
  static void mark(double& key, bool expanded) { key = std::bit_cast<double>((bits_of(key) & ~std::uint64_t{1}) | expanded); }

  const kernels& kernels_ = best_kernels();
  aligned_array<double> keys_;
  std::size_t width_ = 0, size_ = 0;
  std::size_t open_ = 0;  ///< all before it are expanded
};

}  // namespace waggle
