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
  row_set(const row_set& before, std::size_t rows) : words_(before.words_), size_(before.size_), latest_(before.latest_), in_lists_(before.in_lists_) {
    words_.resize(std::max(words_.size(), (rows + 63) / 64));
  }

  void insert(std::uint32_t row) {
    auto& word = words_[row / 64];
    const auto bit = std::uint64_t{1} << (row % 64);
    if ((word & bit) != 0) return;
    word |= bit;
    ++size_;
    if (latest_.size() == latest_max) latest_.erase(latest_.begin(), latest_.begin() + latest_max / 2);
    latest_.push_back(row);
  }
  bool has(std::uint32_t row) const { return row / 64 < words_.size() && (words_[row / 64] >> (row % 64) & 1) != 0; }
  std::size_t size() const { return size_; }
  std::span<const std::uint64_t> words() const { return words_; }
  /// How many of its rows have their bit set.
  std::size_t count_in(std::span<const std::uint64_t> bits) const {
    std::size_t n = 0;
    for (std::size_t i = 0; i < std::min(words_.size(), bits.size()); ++i)
      if (const auto both = words_[i] & bits[i]) n += static_cast<std::size_t>(std::popcount(both));
    return n;
  }

  /// f(row), ascending, until it returns false.
  template <class F>
  void visit(F&& f) const {
    for (std::size_t word = 0; word < words_.size(); ++word)
      for (auto bits = words_[word]; bits != 0; bits &= bits - 1)
        if (!f(static_cast<std::uint32_t>(word * 64 + static_cast<unsigned>(std::countr_zero(bits))))) return;
  }

  /// How many of its rows a posting list of `length` rows has. A count is remembered, also by sets that grow from this one. It calls
  /// `among(ascending rows)` for the rows that are new since, or else `all()`.
  template <class All, class Among>
  std::uint64_t in_list(std::uint64_t term, std::size_t length, All&& all, Among&& among) const {
    constexpr std::size_t soon_counted = 64, postings_per_lookup = 16;
    if (length <= soon_counted) return all();
    const auto known = in_lists_.find(term);
    const std::size_t added = size_ - known.version;
    if (added == 0) return known.count;
    std::vector<std::uint32_t> rows;
    if (added <= std::min(latest_.size(), length / postings_per_lookup)) rows.assign(latest_.end() - static_cast<std::ptrdiff_t>(added), latest_.end());
    std::sort(rows.begin(), rows.end());
    const auto count = static_cast<std::uint32_t>(rows.empty() ? all() : known.count + among(std::span<const std::uint32_t>(rows)));
    in_lists_.put(term, {count, static_cast<std::uint32_t>(size_)});
    return count;
  }

 private:
  static constexpr std::size_t latest_max = 2048;

  std::vector<std::uint64_t> words_;
  std::size_t size_ = 0;
  std::vector<std::uint32_t> latest_;  ///< the last insertions, in order
  mutable count_memo in_lists_;
};

}  // namespace waggle
