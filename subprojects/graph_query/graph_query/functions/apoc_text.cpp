// APOC's functions on strings, `apoc.text`.
#include <algorithm>
#include <map>
#include <numeric>
#include <utility>
#include <vector>

#include "graph_query/budget.hpp"
#include "graph_query/error.hpp"
#include "graph_query/functions/functions.hpp"
#include "graph_query/search/term_matching.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

using match_groups = std::span<const std::string_view>;

std::string_view before(std::string_view text, std::string_view inside) {
  return text.substr(0, static_cast<std::size_t>(inside.data() - text.data()));
}

void append_checked(std::string& out, std::string_view more) {
  budget::spend_on_bytes(more.size());
  budget::require(2 * (out.size() + more.size()));
  out += more;
}

std::string replaced(const invocation& in, std::string_view text, const std::string& pattern,
                     function_ref<void(std::string&, match_groups)> append_replacement) {
  std::string out;
  auto rest = text;
  in.env.regexes.compiled(pattern).for_each_match(text, [&](match_groups groups) {
    const auto kept = before(rest, groups[0]);
    append_checked(out, kept);
    append_replacement(out, groups);
    rest.remove_prefix(kept.size() + groups[0].size());
    return true;
  });
  return out.append(rest);
}

std::string replaced_by(const invocation& in, std::string_view text, const std::string& pattern,
                        std::string_view replacement) {
  return replaced(in, text, pattern, [&](std::string& out, match_groups) { append_checked(out, replacement); });
}

/// `$1` is a group, and a backslash makes the next character plain.
value replace_matches(const invocation& in) {
  const std::string_view wanted = in[2].as_string();
  return value::string(replaced(in, in[0].as_string(), in[1].as_string(), [&](std::string& out, match_groups groups) {
    for (std::size_t i = 0; i < wanted.size(); ++i) {
      if (wanted[i] != '$') {
        append_checked(out, wanted.substr(wanted[i] == '\\' ? ++i : i, 1));
        continue;
      }
      auto group = groups.size();
      for (std::size_t number = 0; i + 1 < wanted.size() && is_digit(wanted[i + 1]); ++i, group = number) {
        number = 10 * number + static_cast<std::size_t>(wanted[i + 1] - '0');
        if (number >= groups.size()) break;
      }
      if (group == groups.size())
        fail(errors::invalid_argument, "A $ in the replacement must be followed by the number of a group");
      append_checked(out, groups[group]);
    }
  }));
}

/// As in Java, a limit of 0 drops empty parts at the end.
value_list split_at_matches(const invocation& in, std::string_view text, const std::string& pattern,
                            std::int64_t limit) {
  value_list parts;
  auto rest = text;
  in.env.regexes.compiled(pattern).for_each_match(text, [&](match_groups groups) {
    if (std::ssize(parts) + 1 == limit) return false;
    if (groups[0].empty() && groups[0].data() == text.data()) return true;
    const auto part = before(rest, groups[0]);
    parts.push_back(value::string(std::string(part)));
    rest.remove_prefix(part.size() + groups[0].size());
    return true;
  });
  parts.push_back(value::string(std::string(rest)));
  while (limit == 0 && !text.empty() && !parts.empty() && parts.back().as_string().empty()) parts.pop_back();
  return parts;
}

value all_groups(const invocation& in) {
  value_list matches;
  if (!in.has(0) || !in.has(1)) return value::list({});
  in.env.regexes.compiled(in[1].as_string()).for_each_match(in[0].as_string(), [&](match_groups groups) {
    value_list texts;
    for (const auto group : groups) texts.push_back(group.data() ? value::string(std::string(group)) : value());
    matches.push_back(value::list(std::move(texts)));
    return true;
  });
  return value::list(std::move(matches));
}

value joined_texts(const invocation& in) {
  std::string out;
  for (const auto& item : in[0].as_list()) {
    if (!item.is_null() && !item.is(value_type::string))
      fail(errors::wrong_argument, "apoc.text.join() takes strings, but got {}", name_of(item.type()));
    if (&item != in[0].as_list().data()) append_checked(out, in[1].as_string());
    append_checked(out, item.is_null() ? "null" : std::string_view(item.as_string()));
  }
  return value::string(std::move(out));
}

/// Letters and digits in lower case, without accents. German umlauts are spelled out.
std::string cleaned_text(const invocation& in, const std::string& text) {
  constexpr auto spellings =
      std::to_array<std::pair<const char*, const char*>>({{"ä", "ae"}, {"ö", "oe"}, {"ü", "ue"}, {"ß", "ss"}});
  auto lower = to_lower(text);
  for (const auto& [letter, spelling] : spellings) lower = replaced_by(in, lower, letter, spelling);
  return replaced_by(in, normalized(lower, "NFD"), R"([^\p{L}\p{N}]+)", "");
}

template <std::string (*Change)(std::string_view)>
std::string with_first(std::string_view text) {
  const auto length = byte_offset(text, 1);
  return Change(text.substr(0, length)).append(text.substr(length));
}

template <std::string (*Change)(std::string_view)>
value with_each_first(const invocation& in) {
  return value::string(replaced(in, in[0].as_string(), "(?<![^ ]).",
                                [](std::string& out, match_groups groups) { out += Change(groups[0]); }));
}

template <bool StartsUpper>
value camel_case(const invocation& in) {
  std::string out;
  for (const auto& word : split_at_matches(in, in[0].as_string(), R"([^\p{L}\p{N}]+)", 0)) {
    const auto lower = to_lower(word.as_string());
    out += out.empty() && !StartsUpper ? lower : with_first<to_upper>(lower);
  }
  return value::string(std::move(out));
}

template <bool AtStart>
value padded(const invocation& in) {
  const auto& text = in[0].as_string();
  const std::string_view filler = in.has(2) ? std::string_view(in[2].as_string()) : " ";
  if (filler.empty()) fail(errors::invalid_argument, "The padding cannot be empty");
  std::string padding;
  for (auto length = static_cast<std::int64_t>(code_point_count(text)); length < in[1].as_integer(); ++length)
    append_checked(padding, filler.substr(0, byte_offset(filler, 1)));
  return value::string(AtStart ? padding + text : text + padding);
}

value repeated_text(const invocation& in) {
  std::string out;
  for (auto left = in[1].as_integer(); left > 0; --left) append_checked(out, in[0].as_string());
  return value::string(std::move(out));
}

value index_of_text(const invocation& in) {
  std::string_view text = in[0].as_string();
  if (in.has(3) && in[3].as_integer() >= 0)
    text = text.substr(0, byte_offset(text, static_cast<std::size_t>(in[3].as_integer())));
  const auto from =
      byte_offset(text, static_cast<std::size_t>(in.has(2) ? std::max<std::int64_t>(in[2].as_integer(), 0) : 0));
  const auto at = find_text(text, in[1].as_string(), from);
  return value::integer(at == std::string_view::npos ? -1
                                                     : static_cast<std::int64_t>(code_point_count(text.substr(0, at))));
}

std::u32string characters_of(std::string_view text) {
  std::u32string characters;
  append_code_points(characters, text);
  return characters;
}

std::int64_t levenshtein(const invocation& in) {
  const auto a = characters_of(in[0].as_string());
  const auto b = characters_of(in[1].as_string());
  budget::require(b.size() * sizeof(std::int64_t));
  std::vector<std::int64_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), 0);
  for (const auto c : a) {
    budget::spend(1 + b.size() / 16);
    auto diagonal = row[0]++;
    for (std::size_t j = 1; j < row.size(); ++j)
      diagonal = std::exchange(row[j], std::min({row[j] + 1, row[j - 1] + 1, diagonal + (c == b[j - 1] ? 0 : 1)}));
  }
  return row.back();
}

value levenshtein_similarity(const invocation& in) {
  const auto longer =
      static_cast<double>(std::max(code_point_count(in[0].as_string()), code_point_count(in[1].as_string())));
  return value::floating(longer == 0 ? 1 : (longer - static_cast<double>(levenshtein(in))) / longer);
}

value is_fuzzy_match(const invocation& in) {
  const auto length = code_point_count(in[0].as_string());
  return value::boolean(levenshtein(in) <= (length < 3 ? 0 : length < 5 ? 1 : 2));
}

value hamming_distance(const invocation& in) {
  const auto a = characters_of(in[0].as_string());
  const auto b = characters_of(in[1].as_string());
  if (a.size() != b.size()) fail(errors::invalid_argument, "A Hamming distance needs strings of one length");
  return value::integer(
      std::inner_product(a.begin(), a.end(), b.begin(), std::int64_t{0}, std::plus(), std::not_equal_to()));
}

value jaro_winkler_distance(const invocation& in) {
  constexpr std::size_t prefix_max = 4;
  auto shorter = characters_of(in[0].as_string());
  auto longer = characters_of(in[1].as_string());
  if (shorter == longer) return value::floating(0);
  if (shorter.size() > longer.size()) std::swap(shorter, longer);
  const auto reach = std::max<std::size_t>(longer.size() / 2, 1) - 1;
  std::vector<bool> taken(longer.size());
  std::u32string common;
  for (std::size_t i = 0; i < shorter.size(); ++i) {
    budget::spend(1 + reach / 8);
    for (auto j = i - std::min(i, reach); j < std::min(i + reach + 1, longer.size()); ++j) {
      if (taken[j] || longer[j] != shorter[i]) continue;
      taken[j] = true;
      common += shorter[i];
      break;
    }
  }
  if (common.empty()) return value::floating(1);
  double swapped = 0;
  for (std::size_t j = 0, next = 0; j < longer.size(); ++j)
    swapped += taken[j] && longer[j] != common[next++] ? 0.5 : 0;
  const auto m = static_cast<double>(common.size());
  const auto jaro =
      (m / static_cast<double>(shorter.size()) + m / static_cast<double>(longer.size()) + (m - swapped) / m) / 3;
  const auto same = static_cast<std::size_t>(std::ranges::mismatch(shorter, longer).in1 - shorter.begin());
  return value::floating(
      1 - (jaro < 0.7 ? jaro : jaro + 0.1 * static_cast<double>(std::min(same, prefix_max)) * (1 - jaro)));
}

/// Of the pairs of neighbouring letters within words, in any case.
value dice_similarity(const invocation& in) {
  std::map<std::u32string, std::array<double, 2>> pairs;
  reservation memory;
  const std::array texts{characters_of(to_upper(in[0].as_string())), characters_of(to_upper(in[1].as_string()))};
  if (texts[0] == texts[1]) return value::floating(1);
  for (std::size_t side = 0; side < texts.size(); ++side) {
    const auto& text = texts.at(side);
    for (std::size_t i = 1; i < text.size(); ++i) {
      budget::spend();
      if (!is_whitespace(text[i - 1]) && !is_whitespace(text[i])) ++pairs[text.substr(i - 1, 2)].at(side);
      memory.grow_to(pairs.size() * 96);
    }
  }
  double shared = 0;
  double all = 0;
  for (const auto& [pair, counts] : pairs) {
    shared += std::min(counts[0], counts[1]);
    all += counts[0] + counts[1];
  }
  return value::floating(2 * shared / all);
}

}  // namespace

std::span<const function> apoc_text_functions() {
  using namespace types;
  using call = const invocation&;
  constexpr auto distance = [](call in) { return value::integer(levenshtein(in)); };
  static constexpr auto table = std::to_array<function>({
      {"apoc.text.join", {list, string}, string, joined_texts},
      {"apoc.text.split",
       {string, string, integer},
       list,
       [](call in) {
         return value::list(
             split_at_matches(in, in[0].as_string(), in[1].as_string(), in.has(2) ? in[2].as_integer() : 0));
       },
       1},
      {"apoc.text.replace", {string, string, string}, string, replace_matches},
      {"apoc.text.regreplace", {string, string, string}, string, replace_matches},
      {"apoc.text.regexGroups", {string, string}, list, all_groups, 0, behaviour::takes_null},
      {"apoc.text.clean", {string}, string, [](call in) { return value::string(cleaned_text(in, in[0].as_string())); }},
      {"apoc.text.compareCleaned",
       {string, string},
       boolean,
       [](call in) {
         return value::boolean(in.has(0) && in.has(1) &&
                               cleaned_text(in, in[0].as_string()) == cleaned_text(in, in[1].as_string()));
       },
       0,
       behaviour::takes_null},
      {"apoc.text.slug",
       {string, string},
       string,
       [](call in) {
         return value::string(replaced_by(in, trim_end(trim_start(in[0].as_string())), R"([^\p{L}0-9_]+)",
                                          in.has(1) ? in[1].as_string() : "-"));
       },
       1},
      {"apoc.text.capitalize",
       {string},
       string,
       [](call in) { return value::string(with_first<to_upper>(in[0].as_string())); }},
      {"apoc.text.decapitalize",
       {string},
       string,
       [](call in) { return value::string(with_first<to_lower>(in[0].as_string())); }},
      {"apoc.text.capitalizeAll", {string}, string, with_each_first<to_upper>},
      {"apoc.text.decapitalizeAll", {string}, string, with_each_first<to_lower>},
      {"apoc.text.camelCase", {string}, string, camel_case<false>},
      {"apoc.text.upperCamelCase", {string}, string, camel_case<true>},
      {"apoc.text.lpad", {string, integer, string}, string, padded<true>, 1},
      {"apoc.text.rpad", {string, integer, string}, string, padded<false>, 1},
      {"apoc.text.repeat", {string, integer}, string, repeated_text},
      {"apoc.text.indexOf", {string, string, integer, integer}, integer, index_of_text, 2},
      {"apoc.text.distance", {string, string}, integer, distance},
      {"apoc.text.levenshteinDistance", {string, string}, integer, distance},
      {"apoc.text.levenshteinSimilarity", {string, string}, floating, levenshtein_similarity},
      {"apoc.text.fuzzyMatch", {string, string}, boolean, is_fuzzy_match},
      {"apoc.text.hammingDistance", {string, string}, integer, hamming_distance},
      {"apoc.text.jaroWinklerDistance", {string, string}, floating, jaro_winkler_distance},
      {"apoc.text.sorensenDiceSimilarity", {string, string}, floating, dice_similarity},
  });
  return table;
}

}  // namespace waggle::graph_query
