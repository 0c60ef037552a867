#pragma once
// Splits a statement into lexemes. Keywords are names: only their place makes them keywords. Pure; any thread.
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "graph_query/error.hpp"
#include "graph_query/values/value.hpp"

namespace waggle::graph_query {

/// A `number` is anything that begins like one; `number_value` checks it.
enum class lexeme_kind : std::uint8_t { name, quoted_name, number, string, sign, end };

struct lexeme {
  lexeme_kind kind = lexeme_kind::end;
  offset at = 0;
  /// For an opening bracket: how many lexemes later it closes, or 0 if it never does.
  std::uint32_t closes_after = 0;
  /// As written.
  std::string_view text;
};

/// The last one is `end`.
std::vector<lexeme> split_into_lexemes(std::string_view statement);

/// The sign is part of the number, because -2^63 has no positive counterpart.
value number_value(const lexeme& number, bool negative);
/// Of a name, a quoted name or a string: the text without quotes and escapes.
std::string unquoted(const lexeme& l);

}  // namespace waggle::graph_query
