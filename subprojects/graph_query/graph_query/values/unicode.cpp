#include "graph_query/values/unicode.hpp"

#include <unicode/locid.h>
#include <unicode/normalizer2.h>
#include <unicode/uchar.h>
#include <unicode/unistr.h>
#include <unicode/uscript.h>
#include <unicode/utf8.h>

#include <algorithm>
#include <cstring>
#include <new>

#include "graph_query/budget.hpp"
#include "graph_query/error.hpp"

namespace waggle::graph_query {
namespace {

char lower_letter(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; }

icu::UnicodeString to_utf16(std::string_view text) {
  // ICU's lengths are 32 bits, and changing the case can triple one.
  if (text.size() > INT32_MAX / 4) fail(errors::too_large, "A string of {} bytes is too long", text.size());
  budget::require(2 * text.size());
  return icu::UnicodeString::fromUTF8({text.data(), static_cast<std::int32_t>(text.size())});
}

std::string to_utf8(const icu::UnicodeString& text) {
  std::string out;
  text.toUTF8String(out);
  return out;
}

}  // namespace

std::size_t code_point_count(std::string_view text) {
  return static_cast<std::size_t>(std::ranges::count_if(text, starts_code_point));
}

std::size_t byte_offset(std::string_view text, std::size_t index) {
  for (std::size_t at = 0; at < text.size(); ++at)
    if (starts_code_point(text[at]) && index-- == 0) return at;
  return text.size();
}

std::optional<char32_t> take_code_point(std::string_view& text) {
  if (text.empty()) return std::nullopt;
  const auto size = static_cast<std::int32_t>(std::min<std::size_t>(text.size(), U8_MAX_LENGTH));
  const auto* bytes = reinterpret_cast<const std::uint8_t*>(text.data());
  std::int32_t length = 0;
  UChar32 c = 0;
  U8_NEXT(bytes, length, size, c);  // NOLINT(bugprone-*): the findings are inside ICU's macro
  if (c < 0) return std::nullopt;
  text.remove_prefix(static_cast<std::size_t>(length));
  return static_cast<char32_t>(c);
}

void append_code_point(std::string& text, char32_t c) {
  icu::UnicodeString(static_cast<UChar32>(c)).toUTF8String(text);
}

bool is_identifier_start(char32_t c) {
  return c == '_' || u_hasBinaryProperty(static_cast<UChar32>(c), UCHAR_ID_START) != 0;
}

bool is_identifier_part(char32_t c) { return u_hasBinaryProperty(static_cast<UChar32>(c), UCHAR_ID_CONTINUE) != 0; }

bool is_whitespace(char32_t c) { return u_isUWhiteSpace(static_cast<UChar32>(c)) != 0; }

cjk_script cjk_script_of(char32_t c) {
  constexpr char32_t first = 0x1100;
  if (c < first) return cjk_script::none;
  const auto code = static_cast<UChar32>(c);
  if (u_getIntPropertyValue(code, UCHAR_WORD_BREAK) == U_WB_KATAKANA) return cjk_script::katakana;
  const auto script = u_getIntPropertyValue(code, UCHAR_SCRIPT);
  if (script == USCRIPT_HAN || script == USCRIPT_HIRAGANA) return cjk_script::han_or_hiragana;
  return script == USCRIPT_HANGUL ? cjk_script::hangul : cjk_script::none;
}

std::string ascii_lower(std::string_view text) {
  std::string lower(text);
  for (char& c : lower) c = lower_letter(c);
  return lower;
}

bool equal_ignoring_case(std::string_view a, std::string_view b) {
  return std::ranges::equal(a, b, {}, lower_letter, lower_letter);
}

std::string to_lower(std::string_view text) { return to_utf8(to_utf16(text).toLower(icu::Locale::getRoot())); }

std::string to_upper(std::string_view text) { return to_utf8(to_utf16(text).toUpper(icu::Locale::getRoot())); }

std::string normalized(std::string_view text, std::string_view form) {
  // One character decomposes into at most 18, and ICU sorts a run of combining marks in quadratic time.
  constexpr std::size_t growth_max = 18, marks_max = 1000;
  budget::require(growth_max * text.size());
  std::size_t marks = 0;
  UErrorCode status = U_ZERO_ERROR;
  const auto* rules = icu::Normalizer2::getInstance(nullptr, form.size() == 4 ? "nfkc" : "nfc",
                                                    form.ends_with('C') ? UNORM2_COMPOSE : UNORM2_DECOMPOSE, status);
  if (U_FAILURE(status) != 0) throw std::bad_alloc();
  for (auto rest = text; const auto c = take_code_point(rest);) {
    marks = rules->hasBoundaryBefore(static_cast<UChar32>(*c)) != 0 ? 0 : marks + 1;
    if (marks > marks_max) fail(errors::too_large, "A string to normalize has at most {} marks in a row", marks_max);
  }
  const auto result = rules->normalize(to_utf16(text), status);
  if (U_FAILURE(status) != 0) throw std::bad_alloc();
  return to_utf8(result);
}

std::string_view trim_start(std::string_view text) {
  for (auto rest = text; is_whitespace(take_code_point(rest).value_or(U'x'));) text = rest;
  return text;
}

std::string_view trim_end(std::string_view text) {
  while (!text.empty()) {
    auto start = text.size() - 1;
    while (start > 0 && !starts_code_point(text[start])) --start;
    if (!trim_start(text.substr(start)).empty()) break;
    text = text.substr(0, start);
  }
  return text;
}

std::size_t find_text(std::string_view text, std::string_view part, std::size_t from) {
  const void* found = memmem(text.data() + from, text.size() - from, part.data(), part.size());
  return found ? static_cast<std::size_t>(static_cast<const char*>(found) - text.data()) : std::string_view::npos;
}

}  // namespace waggle::graph_query
