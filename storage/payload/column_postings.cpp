// Reads the rows of a column's values back, and merges columns.
#include <algorithm>
#include <boost/scope_exit.hpp>

#include "base/work_limit.hpp"
#include "storage/payload/value_column.hpp"

namespace waggle {

std::span<const std::uint32_t> value_column::postings(std::uint32_t value, std::vector<std::uint32_t>& buffer) const {
  const auto first = value == 0 ? 0 : row_ends_[value - 1];
  if (first == row_ends_[value]) return buffer = frequent_.at(value).rows();
  return std::span(rows_).subspan(first, row_ends_[value] - first);
}

void value_collector::add_column(const value_column& earlier) {
  constexpr std::size_t rows_per_check = 256;
  // If the work limit stops it, the next call adds the same column again. Its values may stay known, but not its rows.
  const auto resume_at = next_;
  auto kept = found_.size(), checked = kept;
  BOOST_SCOPE_EXIT_ALL(&) {
    next_ = resume_at;
    found_.resize(kept);
  };
  several_strings_ |= earlier.several_strings_;
  with_values_.resize(std::max(with_values_.size(), earlier.with_values_.size()));
  unite(std::span(with_values_).first(earlier.with_values_.size()), earlier.with_values_);
  for (std::uint32_t value = 0, first = 0; value < earlier.values(); first = earlier.row_ends_[value++]) {
    auto rows = std::span(earlier.rows_).subspan(first, earlier.row_ends_[value] - first);
    std::vector<std::uint32_t> frequent;
    if (rows.empty()) rows = frequent = earlier.frequent_.at(value).rows();
    next_ = rows.front();
    add(std::string(earlier.text(value)), 0);
    const auto number = found_.back().first;
    for (const auto row : rows.subspan(1)) found_.emplace_back(number, row);
    if (found_.size() - checked >= rows_per_check) {
      work_limit::check();
      checked = found_.size();
    }
  }
  kept = found_.size();
}

}  // namespace waggle
