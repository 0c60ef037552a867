#pragma once
// Tests an index's terms against wildcards and misspelled words, by code points. Pure; any thread.
#include <optional>
#include <string>
#include <string_view>

namespace waggle::graph_query {

/// In a pattern. Neither is a code point.
inline constexpr char32_t any_character = 0x110000;
inline constexpr char32_t any_text = 0x110001;

void append_code_points(std::u32string& out, std::string_view utf8);

bool matches_wildcards(std::u32string_view pattern, std::u32string_view term);

/// The fewest insertions, deletions, substitutions and swaps of neighbours, if they are at most `edits_max`.
std::optional<unsigned> edit_distance(std::u32string_view a, std::u32string_view b, unsigned edits_max);

}  // namespace waggle::graph_query
