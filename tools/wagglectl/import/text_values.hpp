#pragma once
// Numbers and vectors that are written as text, in the notations of spreadsheets, Python, NumPy and PostgreSQL.
// Pure; any thread.
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"

namespace waggle::ctl {

std::string_view trimmed(std::string_view text);
std::string_view without_bom(std::string_view text);
std::string lower_ascii(std::string_view text);
/// The text in single quotes for a message, cut if it is long.
std::string in_quotes(std::string_view text);
/// "'a', 'b' and 3 more".
std::string name_list(const std::vector<std::string>& names);

/// True when `text` is a number by the JSON grammar (no leading zeros, no +, no NaN).
bool is_json_number(std::string_view text);
/// The JSON number that `text` means with this decimal mark, which is '.' or ','. The other mark or a no-break space
/// may group thousands. None for what a number would not preserve: leading zeros, a plus sign, more than 64 bits.
std::optional<std::string> to_json_number(std::string_view text, char decimal_mark);
/// A JSON number without its fraction, if that is zero.
std::optional<std::string_view> as_whole_number(std::string_view json_number);
/// "NaN", "n/a", "NULL" and the like.
bool marks_missing_value(std::string_view text);

/// One component of a vector, with a decimal point or comma. It may be NaN or infinite.
std::optional<float> parse_component(std::string_view text);
/// `[1, 2]`, `[1. 2.]`, `(1, 2)`, `{1,2}`, `array([1, 2])`, `[np.float32(1), np.float32(2)]`, `1 2` or `0,5;1,5`.
/// The failure's message completes "its vector …".
result<void> parse_vector_text(std::string_view text, std::vector<float>& out);

}  // namespace waggle::ctl
