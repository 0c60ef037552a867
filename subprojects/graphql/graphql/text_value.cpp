#include "graphql/text_value.hpp"

#include <algorithm>
#include <charconv>
#include <tao/pegtl/contrib/unescape.hpp>
#include <vector>

namespace waggle::graphql {
namespace {

/// The number behind `\u`, in braces or as four digits; `rest` begins behind it afterwards.
std::uint32_t code_unit(std::string_view& rest) {
  const bool braces = rest.front() == '{';
  const auto digits = braces ? rest.substr(1, rest.find('}') - 1) : rest.substr(0, 4);
  std::uint32_t code = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), code, 16);
  rest.remove_prefix(digits.size() + (braces ? 2 : 0));
  return code;
}

char plain_escape(char c) {
  switch (c) {
    case 'b': return '\b';
    case 'f': return '\f';
    case 'n': return '\n';
    case 'r': return '\r';
    case 't': return '\t';
    default: return c;
  }
}

bool append_unicode(std::string& out, std::string_view& rest) {
  auto code = code_unit(rest);
  if (code >= 0xd800 && code < 0xdc00 && rest.starts_with("\\u")) {
    rest.remove_prefix(2);
    const auto low = code_unit(rest);
    if (low < 0xdc00 || low > 0xdfff) return false;
    code = 0x10000 + ((code - 0xd800) << 10) + (low - 0xdc00);
  }
  return tao::pegtl::unescape::utf8_append_utf32(out, code);
}

std::size_t indent_of(std::string_view line) { return std::min(line.find_first_not_of(" \t"), line.size()); }

std::vector<std::string_view> lines_of(std::string_view text) {
  std::vector<std::string_view> lines;
  while (true) {
    const auto end = text.find_first_of("\r\n");
    lines.push_back(text.substr(0, end));
    if (end == text.npos) return lines;
    text.remove_prefix(end + (text.substr(end).starts_with("\r\n") ? 2 : 1));
  }
}

}  // namespace

std::optional<std::string> decode_line_text(std::string_view quoted) {
  auto rest = quoted.substr(1, quoted.size() - 2);
  std::string out;
  out.reserve(rest.size());
  while (!rest.empty()) {
    const auto plain = std::min(rest.find('\\'), rest.size());
    out += rest.substr(0, plain);
    rest.remove_prefix(plain);
    if (rest.empty()) break;
    const char kind = rest[1];
    rest.remove_prefix(2);
    if (kind != 'u')
      out += plain_escape(kind);
    else if (!append_unicode(out, rest))
      return std::nullopt;
  }
  return out;
}

std::string decode_block_text(std::string_view quoted) {
  auto lines = lines_of(quoted.substr(3, quoted.size() - 6));
  std::size_t common = quoted.size();
  for (std::size_t i = 1; i < lines.size(); ++i)
    if (const auto indent = indent_of(lines[i]); indent < lines[i].size()) common = std::min(common, indent);
  for (std::size_t i = 1; i < lines.size(); ++i) lines[i].remove_prefix(std::min(common, lines[i].size()));
  const auto blank = [](std::string_view line) { return indent_of(line) == line.size(); };
  const auto first = std::ranges::find_if_not(lines, blank);
  const auto last = std::find_if_not(lines.rbegin(), std::make_reverse_iterator(first), blank).base();
  std::string out;
  for (auto line = first; line != last; ++line) {
    if (line != first) out += '\n';
    out += *line;
  }
  for (auto at = out.find("\\\"\"\""); at != out.npos; at = out.find("\\\"\"\"", at + 3)) out.erase(at, 1);
  return out;
}

}  // namespace waggle::graphql
