#include "tools/wagglectl/graph/script_splitter.hpp"

#include <algorithm>
#include <utility>

#include "graph_query/values/unicode.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {

std::size_t script_splitter::step(std::string_view rest) {
  const char c = rest.front();
  if (state_ == state::comment) {
    if (!rest.starts_with("*/")) return 1;
    state_ = state::code;
    return 2;
  }
  if (state_ == state::quoted) {
    if (c == '\\' && quote_ != '`') return std::min<std::size_t>(2, rest.size());
    if (c == quote_) state_ = state::code;
    return 1;
  }
  if (rest.starts_with("//")) return rest.size();
  if (rest.starts_with("/*")) {
    state_ = state::comment;
    return 2;
  }
  if (c == '\'' || c == '"' || c == '`') {
    state_ = state::quoted;
    quote_ = c;
  }
  return 1;
}

std::vector<script_entry> script_splitter::add_line(std::string_view line) {
  std::vector<script_entry> entries;
  ++lines_;
  if (!entry_.text.empty()) entry_.text += '\n';
  for (std::uint64_t column = 1; !line.empty();) {
    const bool in_code = state_ == state::code;
    if (in_code && entry_.text.empty()) {
      entry_.line = lines_;
      entry_.column = column;
      if (line.front() == ':') {
        line = trimmed(line);
        if (line.ends_with(';')) line.remove_suffix(1);
        entry_.text = trimmed(line);
        entries.push_back(std::exchange(entry_, {}));
        break;
      }
    }
    const auto piece = line.substr(0, step(line));
    const bool blank = trimmed(piece).empty() || piece.starts_with("//") || piece == "/*";
    if (in_code && piece == ";") {
      if (!entry_.text.empty()) entries.push_back(std::exchange(entry_, {}));
    } else if (!entry_.text.empty() || (in_code && !blank)) {
      entry_.text += piece;
    }
    column += std::ranges::count_if(piece, graph_query::starts_code_point);
    line.remove_prefix(piece.size());
  }
  return entries;
}

std::optional<script_entry> script_splitter::finish() {
  if (!pending()) return std::nullopt;
  if (entry_.text.empty()) entry_.text = "/*";
  state_ = state::code;
  return std::exchange(entry_, {});
}

}  // namespace waggle::ctl
