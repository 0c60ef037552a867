#pragma once
// The results and errors of Cypher statements as text that is safe for a terminal. Pure; any thread.
#include <cstdint>
#include <iosfwd>
#include <string>
#include <string_view>

#include "base/json.hpp"

namespace waggle::ctl {

/// Writes control characters, and those that reorder text, as the escapes that both Cypher and JSON read.
std::string escape_controls(std::string_view text);
/// A value of a result as a Cypher literal, or as a pattern if it is a node, a relationship or a path.
std::string cypher_text(json_value value);

/// `response` has the arrays `columns` and `rows`. A result without columns prints nothing.
void print_result_table(std::ostream& out, json_value response);
/// RFC 4180. Null is an empty cell, an empty string is `""`, and lists and maps are JSON.
void print_result_csv(std::ostream& out, json_value response, bool to_terminal, bool guards_formulas);
/// Such as "2 rows, 1 node created, 3 ms".
std::string result_summary(json_value response);

/// Two lines: a line of the statement, and a caret below the column. Both count from 1, the column in code points.
std::string marked_line(std::string_view statement, std::uint64_t line, std::uint64_t column);
/// "1 node" or "2 nodes".
std::string counted(std::uint64_t count, std::string_view noun);

}  // namespace waggle::ctl
