#pragma once
// Operations on UTF-8 text, by ICU where they need Unicode's tables. Lengths and positions count code points.
// Any thread.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace waggle::graph_query {

inline bool is_digit(char c) { return c >= '0' && c <= '9'; }
inline bool starts_code_point(char c) { return (static_cast<unsigned char>(c) & 0xc0) != 0x80; }

std::size_t code_point_count(std::string_view text);
/// Where the code point with this index starts, or the size of the text.
std::size_t byte_offset(std::string_view text, std::size_t index);
/// Removes the first code point and returns it. Empty if the text is empty or malformed there.
std::optional<char32_t> take_code_point(std::string_view& text);
void append_code_point(std::string& text, char32_t c);

bool is_identifier_start(char32_t c);
bool is_identifier_part(char32_t c);
bool is_whitespace(char32_t c);

enum class cjk_script : std::uint8_t { none, han_or_hiragana, katakana, hangul };
cjk_script cjk_script_of(char32_t c);

/// For keywords and the names of functions.
std::string ascii_lower(std::string_view text);
bool equal_ignoring_case(std::string_view a, std::string_view b);

std::string to_lower(std::string_view text);
std::string to_upper(std::string_view text);
/// `form` is NFC, NFD, NFKC or NFKD.
std::string normalized(std::string_view text, std::string_view form);
std::string_view trim_start(std::string_view text);
std::string_view trim_end(std::string_view text);
/// As `find`, but in linear time on any input.
std::size_t find_text(std::string_view text, std::string_view part, std::size_t from = 0);

}  // namespace waggle::graph_query
