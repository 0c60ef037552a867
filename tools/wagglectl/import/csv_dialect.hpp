#pragma once
// Finds the separator and the header of delimited text in a sample. Pure; any thread.
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "tools/wagglectl/import/csv_rows.hpp"
#include "tools/wagglectl/import/reader_options.hpp"

namespace waggle::ctl {

struct csv_dialect {
  csv_syntax syntax;
  std::vector<std::string> names;  ///< of the columns; "" where the header has none
  std::size_t data_offset = 0;     ///< of the first row behind the header
  std::uint64_t data_lines = 0;    ///< before that offset
  std::uint64_t title_lines = 0;   ///< above the header
  bool all_quoted = false;         ///< so quotes say nothing about a cell's type
  std::size_t named_width = 0;     ///< up to the last column that has a name

  /// The row has a cell for each column, except for unnamed ones at the end, and no further value.
  bool fits_header(const csv_rows& row) const;
  /// For a row that fits the header.
  bool repeats_header(const csv_rows& row) const;
};

/// The sample must end with a whole line. A failure names the option that settles it.
result<csv_dialect> detect_dialect(std::string_view sample, const reader_options& options);
/// Whether text without a telling file name is a table rather than prose.
bool looks_like_table(std::string_view text);

}  // namespace waggle::ctl
