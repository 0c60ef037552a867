#include "graph_query/search/term_matching.hpp"

#include <algorithm>

#include "graph_query/budget.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

/// The first difference needs one of four edits, so this takes time in 4 to the power of `edits`.
bool are_within(std::u32string_view a, std::u32string_view b, unsigned edits) {
  if (std::max(a.size(), b.size()) - std::min(a.size(), b.size()) > edits) return false;
  const auto common = static_cast<std::size_t>(std::mismatch(a.begin(), a.end(), b.begin(), b.end()).first - a.begin());
  budget::spend(common / 16);
  a.remove_prefix(common);
  b.remove_prefix(common);
  if (a.empty() || b.empty()) return true;
  if (edits == 0) return false;
  const bool are_swapped = a.size() > 1 && b.size() > 1 && a[0] == b[1] && a[1] == b[0];
  return are_within(a.substr(1), b.substr(1), edits - 1) || are_within(a.substr(1), b, edits - 1) ||
         are_within(a, b.substr(1), edits - 1) || (are_swapped && are_within(a.substr(2), b.substr(2), edits - 1));
}

}  // namespace

void append_code_points(std::u32string& out, std::string_view utf8) {
  budget::spend_on_bytes(utf8.size() * sizeof(char32_t));
  budget::require((out.size() + utf8.size()) * sizeof(char32_t));
  while (const auto c = take_code_point(utf8)) out += *c;
}

bool matches_wildcards(std::u32string_view pattern, std::u32string_view term) {
  // After a mismatch, only the last `any_text` needs to take more.
  std::size_t after_star = 0;
  std::size_t star_end = 0;
  std::size_t p = 0;
  for (std::size_t t = 0; t < term.size() || p < pattern.size();) {
    budget::spend();
    if (p < pattern.size() && pattern[p] == any_text) {
      after_star = ++p;
      star_end = t;
    } else if (p < pattern.size() && t < term.size() && (pattern[p] == any_character || pattern[p] == term[t])) {
      ++p;
      ++t;
    } else if (after_star != 0 && t < term.size()) {
      p = after_star;
      t = ++star_end;
    } else {
      return false;
    }
  }
  return true;
}

std::optional<unsigned> edit_distance(std::u32string_view a, std::u32string_view b, unsigned edits_max) {
  if (!are_within(a, b, edits_max)) return std::nullopt;
  auto edits = edits_max;
  while (edits > 0 && are_within(a, b, edits - 1)) --edits;
  return edits;
}

}  // namespace waggle::graph_query
