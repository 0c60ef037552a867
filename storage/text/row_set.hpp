#pragma once
// A set of row numbers, a bit each. Filled by one thread, then read by any.
#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "storage/text/count_memo.hpp"

namespace waggle {

class row_set {
 public:
  /// For rows 0 .. rows-1.
  explicit row_set(std::size_t rows) : words_((rows + 63) / 64) {}
  /// With those of another set to begin with, for at least as many rows as that one.
  row_set(const row_set& before, std::size_t rows) : words_(before.words_), size_(before.size_) {
    words_.resize(std::max(words_.size(), (rows + 63) / 64));
  }

  void insert(std::uint32_t row) {
    auto& word = words_[row / 64];
    const auto bit = std::uint64_t{1} << (row % 64);
    size_ += (word & bit) == 0;
    word |= bit;
  }
  bool has(std::uint32_t row) const { return row / 64 < words_.size() && (words_[row / 64] >> (row % 64) & 1) != 0; }
  std::size_t size() const { return size_; }
  std::span<const std::uint64_t> words() const { return words_; }
  /// How many of its rows have their bit set.
  std::size_t count_in(std::span<const std::uint64_t> bits) const {
    std::size_t n = 0;
    for (std::size_t i = 0; i < std::min(words_.size(), bits.size()); ++i) n += static_cast<std::size_t>(std::popcount(words_[i] & bits[i]));
    return n;
  }

  /// f(row), ascending, until it returns false.
  template <class F>
  void visit(F&& f) const {
    for (std::size_t word = 0; word < words_.size(); ++word)
      for (auto bits = words_[word]; bits != 0; bits &= bits - 1)
        if (!f(static_cast<std::uint32_t>(word * 64 + static_cast<unsigned>(std::countr_zero(bits))))) return;
  }

  /// How many of its rows a posting list has: `count()`, unless it is remembered.
  template <class Count>
  std::uint64_t in_list(std::uint64_t term, Count&& count) const {
    return in_lists_.get(term, count);
  }

 private:
  std::vector<std::uint64_t> words_;
  std::size_t size_ = 0;
  mutable count_memo in_lists_;
};

}  // namespace waggle
