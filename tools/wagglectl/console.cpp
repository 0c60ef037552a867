#include "tools/wagglectl/console.hpp"

#include <algorithm>
#include <clocale>
#include <cwchar>
#include <iostream>

namespace waggle::ctl {
namespace {
bool continuation(char c) { return (static_cast<unsigned char>(c) & 0xc0) == 0x80; }
void print_row(std::ostream& out, const std::vector<std::string>& cells, const std::vector<std::size_t>& widths) {
  for (std::size_t i = 0; i < cells.size(); ++i) {
    out << cells[i];
    if (i + 1 < cells.size()) out << std::string(widths[i] - display_width(cells[i]) + 2, ' ');
  }
  out << '\n';
}
}  // namespace

std::size_t display_width(std::string_view text) {
  if (std::all_of(text.begin(), text.end(), [](unsigned char c) { return c < 0x80; })) return text.size();
  // The output is UTF-8 whatever the user's locale is. glibc has this one built in.
  static const locale_t utf8 = ::newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  const locale_t before = ::uselocale(utf8);
  std::size_t cells = 0;
  while (!text.empty()) {
    wchar_t c = 0;
    std::mbstate_t state{};
    const std::size_t bytes = std::mbrtowc(&c, text.data(), text.size(), &state);
    const bool valid = bytes > 0 && bytes <= text.size();
    const int width = valid ? ::wcwidth(c) : -1;
    cells += width < 0 ? 1 : static_cast<std::size_t>(width);
    text.remove_prefix(valid ? bytes : 1);
  }
  ::uselocale(before);
  return cells;
}

void print_table(std::ostream& out, const std::vector<std::string>& header,
                 const std::vector<std::vector<std::string>>& rows) {
  std::vector<std::size_t> widths(header.size());
  for (std::size_t i = 0; i < header.size(); ++i) {
    widths[i] = display_width(header[i]);
    for (const auto& row : rows) widths[i] = std::max(widths[i], display_width(row[i]));
  }
  print_row(out, header, widths);
  for (const auto& row : rows) print_row(out, row, widths);
}

void print_pairs(std::ostream& out, const std::vector<std::pair<std::string, std::string>>& pairs) {
  std::size_t widest = 0;
  for (const auto& [name, value] : pairs) widest = std::max(widest, display_width(name));
  for (const auto& [name, value] : pairs) out << name << std::string(widest - display_width(name) + 2, ' ') << value << '\n';
}

void print_failure(std::ostream& err, const command_failure& failure) {
  err << "error: " << printable(failure.message) << '\n';
  if (!failure.remedy.empty()) err << "remedy: " << printable(failure.remedy) << '\n';
}

std::string printable(std::string_view text, std::size_t columns) {
  std::string out;
  std::size_t used = 0;
  for (const char c : text) {
    if (!continuation(c)) {
      if (columns != 0 && used == columns) return out + "…";
      ++used;
    }
    const auto byte = static_cast<unsigned char>(c);
    if (byte < 0xa0 && out.ends_with('\xc2'))
      out.back() = '?';  // U+0080 to U+009F are control characters, too
    else
      out += byte < 0x20 || byte == 0x7f ? '?' : c;
  }
  return out;
}

outcome<void> confirm(console& io, const std::string& question, bool yes) {
  if (yes) return {};
  if (!io.in_is_terminal)
    return command_failure(exit_code::usage, question + " needs a confirmation, and standard input is not a terminal",
                           "add --yes");
  io.err << question << "? [y/N] " << std::flush;
  std::string answer;
  std::getline(io.in, answer);
  if (answer == "y" || answer == "Y" || answer == "yes") return {};
  return command_failure(exit_code::failed, "Not confirmed; nothing was changed");
}

}  // namespace waggle::ctl
