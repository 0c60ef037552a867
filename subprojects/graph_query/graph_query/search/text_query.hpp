#pragma once
// A full-text query in the syntax of Lucene's classic parser, before its words are analyzed. Pure; any thread.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace waggle::graph_query {

struct text_query {
  enum class shape : std::uint8_t { group, words, phrase, wildcard, fuzzy, regex, range };
  enum class presence : std::uint8_t { optional, required, excluded };

  shape kind = shape::group;
  /// Within its group.
  presence demand = presence::optional;
  /// Without one, all fields are searched.
  std::optional<std::string> field;
  /// Without escapes. A wildcard has several pieces, and one of `wildcards`, `*` or `?`, between each two. A range has
  /// its bounds, and its brackets as `wildcards`.
  std::vector<std::string> pieces;
  std::string wildcards;
  /// Of a fuzzy word. Of a phrase, how many places its words may move in all.
  unsigned edits = 0;
  double boost = 1;
  /// Of a group.
  std::vector<text_query> clauses;
};

text_query parse_text_query(std::string_view text);

}  // namespace waggle::graph_query
