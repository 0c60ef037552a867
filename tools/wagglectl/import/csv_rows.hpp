#pragma once
// Cuts delimited text into rows of cells: RFC 4180 with any separator, or the text format of PostgreSQL's COPY.
// Holds one row at a time. One thread at a time.
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "tools/wagglectl/import/buffered_input.hpp"

namespace waggle::ctl {

struct csv_syntax {
  char delimiter = ',';
  bool quotes = true;    ///< a quote at the start of a cell encloses it; elsewhere it is always a character
  bool padded = false;   ///< blanks around a cell are not part of it
  bool escapes = false;  ///< PostgreSQL's: `\N` is an empty cell, and `\t` a tab
};

class csv_rows {
 public:
  /// `lines` counts the lines consumed; it and `in` must outlive this.
  csv_rows(buffered_input& in, csv_syntax syntax, std::uint64_t& lines) : in_(in), syntax_(syntax), lines_(lines) {}

  enum class status : std::uint8_t { row, bad, end, failed };
  /// After `bad`, the row has been consumed. reason() explains `bad` and `failed`.
  status next();
  const std::string& reason() const { return reason_; }
  /// On which the last row began.
  std::uint64_t line() const { return line_; }

  std::size_t size() const { return cells_.size(); }
  std::string_view text(std::size_t i) const {
    return std::string_view(text_).substr(cells_[i].begin, cells_[i].end - cells_[i].begin);
  }
  bool quoted(std::size_t i) const { return cells_[i].quoted; }
  /// No cell has more than blanks.
  bool blank() const;

 private:
  struct cell {
    std::size_t begin = 0;  ///< in text_
    std::size_t end = 0;
    bool quoted = false;
  };
  enum class state : std::uint8_t { cell_start, plain, quoted, after_quote, closed };
  enum class step : std::uint8_t { more, done, quoting_error, too_many_cells };

  std::size_t take_run(std::string_view bytes);
  step take(char c);
  void close_cell(bool ends_row);
  void unescape_cell();
  status give_up(std::string why);

  buffered_input& in_;
  csv_syntax syntax_;
  std::uint64_t& lines_;
  std::uint64_t line_ = 0;
  state state_ = state::cell_start;
  std::string reason_;
  // One buffer for all cells, so that memory is bounded by the longest record and not by the sum of longest cells.
  std::string text_;
  std::vector<cell> cells_;
};

}  // namespace waggle::ctl
