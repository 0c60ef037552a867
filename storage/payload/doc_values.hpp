#pragma once
// The inverse of a `value_column`: for each row, the ordinals of its values. Immutable; any thread.
#include <cstdint>
#include <span>
#include <vector>

namespace waggle {

class value_column;

class doc_values {
 public:
  /// Reads no payload. Calls `work_limit::check`.
  explicit doc_values(const value_column& column);

  /// Distinct and ascending; empty for a row that the column does not hold.
  std::span<const std::uint32_t> of(std::uint32_t row) const {
    if (row < first_ || row >= end_) return {};
    const auto at = row - first_;
    if (single_valued()) return {&ordinals_[at], ordinals_[at] == no_value ? 0U : 1U};
    return std::span(ordinals_).subspan(starts_[at], starts_[at + 1] - starts_[at]);
  }
  /// No row has more than one value.
  bool single_valued() const { return starts_.empty(); }
  /// All rows with a value are in [first, end).
  std::uint32_t first() const { return first_; }
  std::uint32_t end() const { return end_; }
  std::size_t bytes() const { return (starts_.size() + ordinals_.size()) * sizeof(std::uint32_t); }

 private:
  static constexpr std::uint32_t no_value = ~std::uint32_t{0};

  std::uint32_t first_ = no_value, end_ = 0;
  std::vector<std::uint32_t> starts_;    ///< in `ordinals_`, by row
  std::vector<std::uint32_t> ordinals_;  ///< if single-valued, one per row
};

}  // namespace waggle
