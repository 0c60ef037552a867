#include "tools/wagglectl/import/lenient_json.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cstdint>
#include <optional>

#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {

/// Rewrites token by token and copies what it does not know, so that the JSON parser judges the structure.
class json_rewriter {
 public:
  json_rewriter(std::string_view text, std::vector<std::string>& changes) : rest_(text), changes_(changes) {}

  std::string run() {
    while (!rest_.empty()) {
      const char c = rest_.front();
      if (c == '"' || c == '\'') {
        copy_string();
      } else if (in_word(c)) {
        copy_word();
      } else {
        rest_.remove_prefix(1);
        copy_punctuation(c);
      }
    }
    return std::move(out_);
  }

 private:
  static bool in_word(char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '.' || c == '_' || c == '-' || c == '+';
  }

  void note(const std::string& change) {
    if (std::find(changes_.begin(), changes_.end(), change) == changes_.end()) changes_.push_back(change);
  }

  void copy_punctuation(char c) {
    if (c == ')' && in_scalar_call_) {
      in_scalar_call_ = false;
      return;
    }
    if (c == ',') {
      const auto next = rest_.find_first_not_of(" \t\r\n");
      if (next != rest_.npos && std::string_view("])}").find(rest_[next]) != rest_.npos) return;
    }
    if (c == '(') c = '[';
    if (c == ')') c = ']';
    out_ += c;
  }

  void copy_word() {
    std::size_t n = 0;
    while (n < rest_.size() && in_word(rest_[n])) ++n;
    const auto word = rest_.substr(0, n);
    rest_.remove_prefix(n);
    const std::string lower = lower_ascii(word);
    if (word.starts_with("np.") && word != "np.array" && rest_.starts_with('(')) {
      rest_.remove_prefix(1);
      in_scalar_call_ = true;
    } else if (word == "True" || word == "np.True_") {
      out_ += "true";
    } else if (word == "False" || word == "np.False_") {
      out_ += "false";
    } else if (word == "None") {
      out_ += "null";
    } else if (lower == "nan" || lower == "inf" || lower == "-inf" || lower == "infinity" || lower == "-infinity") {
      out_ += "null";
      note("NaN or Infinity became null");
    } else if (is_json_number(word) && (rest_.starts_with(':') || !to_json_number(word, '.'))) {
      if (!rest_.starts_with(':')) note("a number beyond 64 bits became a string");
      out_.append("\"").append(word).append("\"");
    } else {
      out_ += word;
    }
  }

  /// The value of an escape such as `\u00e9` at the start of the rest.
  std::optional<std::uint32_t> hex_escape(char letter, std::size_t digits) const {
    std::uint32_t value = 0;
    if (rest_.size() < 2 + digits || rest_[0] != '\\' || rest_[1] != letter) return std::nullopt;
    const char* const begin = &rest_[2];
    if (std::from_chars(begin, begin + digits, value, 16).ptr != begin + digits) return std::nullopt;
    return value;
  }

  void append_unit(std::uint32_t unit) {
    out_ += "\\u";
    for (int shift = 12; shift >= 0; shift -= 4) out_ += "0123456789abcdef"[(unit >> shift) & 15];
  }

  void copy_utf16_escape(std::uint32_t unit) {
    constexpr std::uint32_t high = 0xd800, low = 0xdc00, kind = 0xfc00;
    rest_.remove_prefix(6);
    if (const auto next = hex_escape('u', 4); (unit & kind) == high && next && (*next & kind) == low) {
      rest_.remove_prefix(6);
      append_unit(unit);
      unit = *next;
    } else if ((unit & kind) == high || (unit & kind) == low) {
      note("half of a surrogate pair became U+FFFD");
      unit = 0xfffd;
    }
    append_unit(unit);
  }

  void copy_escape() {
    if (const auto unit = hex_escape('u', 4)) {
      copy_utf16_escape(*unit);
    } else if (const auto byte = hex_escape('x', 2)) {
      append_unit(*byte);
      rest_.remove_prefix(4);
    } else if (const auto point = hex_escape('U', 8); point && *point >= 0x10000 && *point <= 0x10ffff) {
      append_unit(0xd800 + ((*point - 0x10000) >> 10));
      append_unit(0xdc00 + (*point & 0x3ff));
      rest_.remove_prefix(10);
    } else {
      const auto escape = rest_.substr(0, 2);
      out_ += escape == "\\'" ? "'" : escape;
      rest_.remove_prefix(escape.size());
    }
  }

  void copy_string() {
    const char quote = rest_.front();
    rest_.remove_prefix(1);
    out_ += '"';
    while (!rest_.empty()) {
      const char c = rest_.front();
      if (c == '\\') {
        copy_escape();
        continue;
      }
      rest_.remove_prefix(1);
      if (c == '"' && c != quote) out_ += '\\';
      out_ += c == quote ? '"' : c;
      if (c == quote) return;
    }
  }

  std::string_view rest_;
  std::vector<std::string>& changes_;
  std::string out_;
  bool in_scalar_call_ = false;  ///< within `np.float32(…)`
};

}  // namespace

result<json_value> lenient_json_parser::parse(std::string_view text) {
  changes_.clear();
  auto strict = parser_.parse(text);
  if (strict) return strict;
  auto rewritten = parser_.parse(json_rewriter(text, changes_).run());
  // With NaN out of the way, the second failure names what else is wrong.
  return rewritten || !changes_.empty() ? rewritten : strict;
}

}  // namespace waggle::ctl
