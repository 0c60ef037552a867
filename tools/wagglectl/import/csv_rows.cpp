#include "tools/wagglectl/import/csv_rows.hpp"

#include <utility>

#include "base/text_out.hpp"
#include "tools/wagglectl/import/record_reader.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {

bool csv_rows::blank() const { return trimmed(text_).empty() && (cells_.size() > 1 || !cells_[0].quoted); }

void csv_rows::unescape_cell() {
  const std::string raw = text_.substr(cells_.back().begin);
  text_.resize(cells_.back().begin);
  // The second one ends the data of a dump.
  if (raw == "\\N" || raw == "\\.") return;
  for (std::size_t i = 0; i < raw.size(); ++i) {
    if (raw[i] != '\\' || i + 1 == raw.size()) {
      text_ += raw[i];
      continue;
    }
    const auto known = std::string_view("bfnrtv").find(raw[++i]);
    text_ += known == std::string_view::npos ? raw[i] : "\b\f\n\r\t\v"[known];
  }
}

void csv_rows::close_cell(bool ends_row) {
  cell& last = cells_.back();
  if (!last.quoted) {
    while (text_.size() > last.begin && ((ends_row && text_.back() == '\r') || (syntax_.padded && text_.back() == ' ')))
      text_.pop_back();
    if (syntax_.escapes) unescape_cell();
  }
  last.end = text_.size();
}

/// Keeps the bytes up to the next one that can change the state, and says how many they are.
std::size_t csv_rows::take_run(std::string_view bytes) {
  if (state_ != state::plain && state_ != state::quoted) return 0;
  const char stop = state_ == state::plain ? syntax_.delimiter : '"';
  std::size_t n = 0;
  while (n < bytes.size() && bytes[n] != stop && bytes[n] != '\n') ++n;
  text_ += bytes.substr(0, n);
  return n;
}

csv_rows::step csv_rows::take(char c) {
  if (state_ == state::quoted || (state_ == state::after_quote && c == '"')) {
    const bool closes = state_ == state::quoted && c == '"';
    if (!closes) text_ += c;
    state_ = closes ? state::after_quote : state::quoted;
  } else if (c == '\n') {
    close_cell(true);
    return step::done;
  } else if (c == syntax_.delimiter) {
    if (cells_.size() == csv_columns_max) return step::too_many_cells;
    close_cell(false);
    cells_.push_back({text_.size(), text_.size(), false});
    state_ = state::cell_start;
  } else if (state_ == state::after_quote || state_ == state::closed) {
    if (c != '\r' && c != ' ') return step::quoting_error;
    state_ = state::closed;
  } else if (state_ == state::cell_start && c == '"' && syntax_.quotes) {
    cells_.back().quoted = true;
    state_ = state::quoted;
  } else if (state_ != state::cell_start || c != ' ' || !syntax_.padded) {
    text_ += c;
    state_ = state::plain;
  }
  return step::more;
}

/// Drops the rest of the physical line.
csv_rows::status csv_rows::give_up(std::string why) {
  const auto skipped = in_.read_line(text_, 0);
  ++lines_;
  if (lines_ > line_) why += " (it reaches to line " + std::to_string(lines_) + ")";
  reason_ = skipped ? std::move(why) : skipped.error().message;
  return skipped ? status::bad : status::failed;
}

csv_rows::status csv_rows::next() {
  text_.clear();
  cells_.assign(1, {});
  state_ = state::cell_start;
  line_ = lines_ + 1;
  for (std::size_t room = record_bytes_max; room > 0;) {
    auto window = in_.window();
    if (!window) {
      reason_ = window.error().message;
      return status::failed;
    }
    if (window->empty()) {
      if (room == record_bytes_max) return status::end;
      ++lines_;
      close_cell(true);
      if (state_ != state::quoted) return status::row;
      reason_ = "a quoted cell is not closed before the end of the file";
      return status::bad;
    }
    const auto bytes = window->substr(0, room);
    std::size_t at = 0;
    step last = step::more;
    while (last == step::more) {
      at += take_run(bytes.substr(at));
      if (at == bytes.size()) break;
      if (bytes[at] == '\n') ++lines_;
      last = take(bytes[at++]);
    }
    in_.consume(at);
    room -= at;
    if (last == step::done) return status::row;
    if (last == step::quoting_error) return give_up("text follows the closing quote of a cell; double a quote in it");
    if (last == step::too_many_cells) return give_up("it has more than " + std::to_string(csv_columns_max) + " cells");
  }
  return give_up("it is over " + format_bytes(record_bytes_max) + "; is a quote not closed?");
}

}  // namespace waggle::ctl
