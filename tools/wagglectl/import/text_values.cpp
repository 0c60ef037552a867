#include "tools/wagglectl/import/text_values.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>

#include "base/names.hpp"

namespace waggle::ctl {
namespace {
constexpr std::string_view blanks = " \t\r\n";
constexpr std::string_view minus_sign = "\u2212";

bool is_digit(char c) { return c >= '0' && c <= '9'; }

bool take_prefix(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

std::string_view take_digits(std::string_view& text) {
  std::size_t n = 0;
  while (n < text.size() && is_digit(text[n])) ++n;
  const auto digits = text.substr(0, n);
  text.remove_prefix(n);
  return digits;
}

template <class Number>
bool parse_all(std::string_view text, Number& out) {
  const char* const begin = &*text.begin();
  const auto [end, error] = std::from_chars(begin, begin + text.size(), out);
  return error == std::errc{} && end == begin + text.size();
}

bool fits_64_bits(std::string_view number) {
  double real = 0;
  std::uint64_t whole = 0;
  std::int64_t negative = 0;
  if (number.find_first_of(".eE") != number.npos) return parse_all(number, real);
  return parse_all(number, whole) || parse_all(number, negative);
}

bool strip_brackets(std::string_view& text) {
  for (const std::string_view pair : {"[]", "()", "{}"}) {
    if (text.size() < 2 || text.front() != pair[0] || text.back() != pair[1]) continue;
    text = trimmed(text.substr(1, text.size() - 2));
    return true;
  }
  return false;
}

/// `np.float32(0.5)` and `'0.5'` to `0.5`.
std::string_view bare_component(std::string_view text) {
  if (text.ends_with(')') && (text.starts_with("np.") || text.starts_with("numpy.")))
    if (const auto open = text.find('('); open != text.npos) text = text.substr(open + 1, text.size() - open - 2);
  if (text.size() > 2 && (text.front() == '"' || text.front() == '\'') && text.back() == text.front())
    return text.substr(1, text.size() - 2);
  return text;
}
}  // namespace

std::string_view trimmed(std::string_view text) {
  const auto first = text.find_first_not_of(blanks);
  return first == text.npos ? text.substr(0, 0) : text.substr(first, text.find_last_not_of(blanks) - first + 1);
}

std::string_view without_bom(std::string_view text) {
  take_prefix(text, "\xef\xbb\xbf");
  return text;
}

std::string lower_ascii(std::string_view text) {
  std::string out(text);
  for (char& c : out)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  return out;
}

std::string in_quotes(std::string_view text) {
  std::size_t n = std::min<std::size_t>(text.size(), 60);
  while (n > 0 && n < text.size() && (static_cast<unsigned char>(text[n]) & 0xc0) == 0x80) --n;
  std::string shown(text.substr(0, n));
  if (!is_utf8(shown)) std::replace_if(shown.begin(), shown.end(), [](unsigned char c) { return c >= 0x80; }, '?');
  return "'" + shown + (n < text.size() ? "…'" : "'");
}

std::string name_list(const std::vector<std::string>& names) {
  constexpr std::size_t shown_max = 20;
  std::string out;
  for (std::size_t i = 0; i < std::min(names.size(), shown_max); ++i) out += (i == 0 ? "" : ", ") + in_quotes(names[i]);
  if (names.size() > shown_max) out += " and " + std::to_string(names.size() - shown_max) + " more";
  return out;
}

bool is_json_number(std::string_view text) {
  take_prefix(text, "-");
  const auto whole = take_digits(text);
  if (whole.empty() || (whole.size() > 1 && whole[0] == '0')) return false;
  if (take_prefix(text, ".") && take_digits(text).empty()) return false;
  if (take_prefix(text, "e") || take_prefix(text, "E")) {
    if (!take_prefix(text, "+")) take_prefix(text, "-");
    if (take_digits(text).empty()) return false;
  }
  return text.empty();
}

std::optional<std::string> to_json_number(std::string_view text, char decimal_mark) {
  text = trimmed(text);
  std::string out = take_prefix(text, "-") || take_prefix(text, minus_sign) ? "-" : "";
  const auto first = take_digits(text);
  out += first;
  const bool may_group = !first.empty() && first.size() <= 3 && first[0] != '0';
  while (may_group && (take_prefix(text, decimal_mark == '.' ? "," : ".") || take_prefix(text, "\u00a0") ||
                       take_prefix(text, "\u202f"))) {
    const auto group = take_digits(text);
    if (group.size() != 3) return std::nullopt;
    out += group;
  }
  if (take_prefix(text, {&decimal_mark, 1})) {
    out += first.empty() ? "0." : ".";
    out += take_digits(text);
  }
  if (!text.empty() && text[0] != 'e' && text[0] != 'E') return std::nullopt;
  out += text;
  if (!is_json_number(out) || !fits_64_bits(out)) return std::nullopt;
  return out;
}

std::optional<std::string_view> as_whole_number(std::string_view json_number) {
  constexpr std::size_t exact_digits_max = 18;
  const auto end = json_number.find_first_of(".eE");
  if (end == json_number.npos) return json_number;
  if (json_number[end] != '.' || end > exact_digits_max) return std::nullopt;
  if (json_number.find_first_not_of('0', end + 1) != json_number.npos) return std::nullopt;
  return json_number.substr(0, end);
}

bool marks_missing_value(std::string_view text) {
  constexpr std::string_view markers[] = {"",     "nan", "-nan", "na",  "n/a",  "#n/a",     "<na>",      "null",
                                          "none", "\\n", "-",    "inf", "-inf", "infinity", "-infinity", "#div/0!"};
  text = trimmed(text);
  return text.size() < 10 && std::find(std::begin(markers), std::end(markers), lower_ascii(text)) != std::end(markers);
}

std::optional<float> parse_component(std::string_view text) {
  text = trimmed(text);
  take_prefix(text, "+");
  if (text.empty()) return std::nullopt;
  double value = 0;
  if (parse_all(text, value)) return static_cast<float>(value);
  std::string plain = take_prefix(text, minus_sign) ? "-" : "";
  plain += bare_component(text);
  std::replace(plain.begin(), plain.end(), ',', '.');
  if (parse_all(plain, value)) return static_cast<float>(value);
  // Thousands are grouped only if a fraction follows, which tells the two marks apart.
  for (const char mark : {'.', ','})
    if (const auto number = to_json_number(text, mark);
        number && number->find('.') != std::string::npos && parse_all(*number, value))
      return static_cast<float>(value);
  return std::nullopt;
}

result<void> parse_vector_text(std::string_view text, std::vector<float>& out) {
  const auto bad = [](std::string why) { return failure(ec::parse_error, std::move(why)); };
  out.clear();
  text = trimmed(text);
  for (const std::string_view call : {"array(", "np.array(", "tensor("}) {
    const auto close = text.rfind(']');
    if (text.starts_with(call) && text.ends_with(')') && close != text.npos)
      text = text.substr(call.size(), close + 1 - call.size());
  }
  // The second pair is that of a matrix with one row.
  if (strip_brackets(text)) strip_brackets(text);
  if (text.find("...") != text.npos || text.find("…") != text.npos)
    return bad("was cut short with '...' when it was printed; write the file again from lists (.tolist())");
  std::string_view separators = blanks;
  for (const std::string_view mark : {",", "|", ";"})
    if (text.find(mark) != text.npos) separators = mark;
  while (!text.empty()) {
    const auto end = separators.size() == 1 ? text.find(separators[0]) : text.find_first_of(separators);
    const auto token = text.substr(0, end);
    const auto component = parse_component(token);
    if (!component)
      return bad("is not a list of numbers: component " + std::to_string(out.size()) + " is " +
                 in_quotes(trimmed(token)));
    out.push_back(*component);
    text = end == text.npos ? std::string_view() : trimmed(text.substr(end + 1));
  }
  return {};
}

}  // namespace waggle::ctl
