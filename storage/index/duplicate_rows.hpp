#pragma once
// The large groups of identical rows in a block (ADR 0052). Such a group would fill the candidate list of every graph
// search that comes near it. Builds and searches therefore leave its rows out, and a search measures each group once.
// Immutable once shared; any thread.
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "storage/index/vector_block.hpp"

namespace waggle {

class duplicate_rows {
 public:
  /// A smaller group leaves room in a candidate list of the default length. Under cosine, zero vectors are a group
  /// however few they are, since codes cannot represent a row without a direction.
  static constexpr std::size_t group_rows_min = 64;
  /// Only the largest are kept, because every search measures them all.
  static constexpr std::size_t groups_max = 64;
  /// A graph search of the default width measures about as many rows.
  static constexpr std::size_t few_others_max = 1024;

  duplicate_rows() = default;
  /// Reads all of `block`, and keeps nothing of it.
  explicit duplicate_rows(const vector_block& block);
  /// The `groups` that were found in a block of `count` rows before.
  duplicate_rows(std::size_t count, std::vector<std::vector<std::uint32_t>> groups);

  /// Reorders the rows within each group; they start in ascending order.
  void sort_groups(const std::function<bool(std::uint32_t, std::uint32_t)>& before);

  const std::vector<std::vector<std::uint32_t>>& groups() const { return groups_; }
  bool contains(std::uint32_t row) const { return row < members_.size() && members_[row]; }
  /// In all groups together.
  std::size_t rows() const { return rows_; }
  /// The rows outside the groups, if they are so few that measuring all is cheaper than a graph search.
  const std::optional<std::vector<std::uint32_t>>& few_others() const { return few_others_; }
  std::size_t bytes() const {
    return (rows_ + (few_others_ ? few_others_->size() : 0)) * sizeof(std::uint32_t) + members_.size() / 8;
  }

 private:
  std::vector<std::vector<std::uint32_t>> groups_;
  std::vector<bool> members_;
  std::size_t rows_ = 0;
  std::optional<std::vector<std::uint32_t>> few_others_;
};

}  // namespace waggle
