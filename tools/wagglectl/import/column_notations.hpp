#pragma once
// Finds dates, lists and amounts of money among the columns that column_types leaves as text. Pure; any thread.
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "tools/wagglectl/import/column_types.hpp"

namespace waggle::ctl {

class lenient_json_parser;

/// Counts of the cells of one column that are not empty.
struct notation_evidence {
  std::uint64_t values = 0;
  std::uint64_t dates = 0;      ///< in any order, with the three below
  std::uint64_t day_first = 0;  ///< are dates in that order, also if the order does not matter
  std::uint64_t month_first = 0;
  std::uint64_t iso_dates = 0;
  std::uint64_t short_dates = 0;  ///< with two digits for the year
  std::uint64_t lists = 0;
  std::uint64_t objects = 0;
  std::string ambiguous_date;  ///< the first that depends on the order and has no points, which put the day first
  std::string first_date;      ///< that is not in ISO 8601
  std::string currency;        ///< the first sign of one
  column_evidence amounts;     ///< the numbers beside that sign

  void see(std::string_view cell, std::uint64_t line, const csv_dialect& dialect, lenient_json_parser& parser);
  /// Whether further cells could change the column's type.
  bool undecided() const;
  date_order proven_order() const;
};

/// What the columns of a file agree on.
struct file_notations {
  char decimal_mark = 0;
  date_order order = date_order::unknown;
};

/// Refines `plain`, the choice of choose_column_format(). Fails if it would take a guess.
result<column_format> choose_notation(const std::string& name, const column_format& plain,
                                      const notation_evidence& seen, file_notations file, const csv_dialect& dialect,
                                      const reader_options& options, std::vector<std::string>& notes);

}  // namespace waggle::ctl
