#pragma once
// Gives each column of delimited text one type, from what its cells hold, and converts cells to it. Pure; any thread.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/wagglectl/import/csv_dialect.hpp"
#include "tools/wagglectl/import/reader_options.hpp"

namespace waggle::ctl {

/// Counts of the cells of one column that are not empty.
struct column_evidence {
  struct notation {
    std::uint64_t numbers = 0;
    std::uint64_t whole = 0;
  };
  std::uint64_t values = 0;  ///< without those that mark a missing value
  std::uint64_t booleans = 0;
  std::uint64_t quoted = 0;  ///< without need, which marks a text
  notation point, comma;     ///< by the decimal mark that the cells are read with
  bool has_comma = false;
  std::string missing_marker;  ///< the first, such as "n/a"
  std::string ambiguous;       ///< the first number that depends on the decimal mark, such as "1,234"
  std::string code_like;       ///< the first number such as "12E3", which programs write with a sign or a fraction
  std::string other;           ///< the first value that is neither a number nor a boolean
  std::uint64_t other_line = 0;

  void see(std::string_view cell, bool is_quoted, std::uint64_t line, const csv_dialect& dialect);
  /// The decimal mark that this column proves, or 0.
  char proven_mark() const;
};

struct column_format {
  column_type type = column_type::text;
  char decimal_mark = '.';
  bool given = false;  ///< by the user
  date_order order = date_order::unknown;
  bool short_years = false;
  std::string currency;  ///< a sign that may stand before or behind a number
};

/// `file_mark` is the decimal mark that the file's columns agree on, or 0. Fails if it would take a guess.
result<column_format> choose_column_format(const std::string& name, const column_evidence& evidence, char file_mark,
                                           const csv_dialect& dialect, const reader_options& options,
                                           std::vector<std::string>& notes);
std::string_view column_type_name(column_type type);
/// `-$5` and `5 $` without their sign. A cell that has it elsewhere, or not at all, comes back as it is.
std::string without_currency(std::string_view cell, std::string_view sign);
/// The JSON of a cell in an integer, number, boolean or date column; none if it is no such value.
std::optional<std::string> typed_cell(std::string_view cell, const column_format& format);

}  // namespace waggle::ctl
