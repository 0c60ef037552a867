#include "storage/payload/doc_values.hpp"

#include <algorithm>
#include <numeric>

#include "base/work_limit.hpp"
#include "storage/payload/value_column.hpp"

namespace waggle {
namespace {

/// Calls `visit(ordinal, row)` once per pair, although an array may repeat a value.
template <class Visit>
void for_each_posting(const value_column& column, Visit visit) {
  constexpr std::size_t postings_per_check = 4096;
  std::vector<std::uint32_t> buffer;
  std::size_t visited = 0;
  for (std::uint32_t ordinal = 0; ordinal < column.values(); ++ordinal) {
    const auto rows = column.postings(ordinal, buffer);
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (++visited % postings_per_check == 0) work_limit::check();
      if (i == 0 || rows[i] != rows[i - 1]) visit(ordinal, rows[i]);
    }
  }
}

}  // namespace

doc_values::doc_values(const value_column& column) {
  for_each_posting(column, [&](std::uint32_t, std::uint32_t row) {
    first_ = std::min(first_, row);
    end_ = std::max(end_, row + 1);
  });
  first_ = std::min(first_, end_);
  ordinals_.assign(end_ - first_, no_value);
  bool several = false;
  for_each_posting(column, [&](std::uint32_t ordinal, std::uint32_t row) {
    several |= std::exchange(ordinals_[row - first_], ordinal) != no_value;
  });
  if (!several) return;

  starts_.resize(ordinals_.size() + 2);
  for_each_posting(column, [&](std::uint32_t, std::uint32_t row) { ++starts_[row - first_ + 2]; });
  std::partial_sum(starts_.begin(), starts_.end(), starts_.begin());
  ordinals_ = std::vector<std::uint32_t>(starts_.back());
  for_each_posting(column,
                   [&](std::uint32_t ordinal, std::uint32_t row) { ordinals_[starts_[row - first_ + 1]++] = ordinal; });
}

}  // namespace waggle
