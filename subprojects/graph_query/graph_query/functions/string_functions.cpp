#include <algorithm>

#include "base/uuid.hpp"
#include "graph_query/budget.hpp"
#include "graph_query/error.hpp"
#include "graph_query/functions/functions.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

value text_value(std::string_view text) { return value::string(std::string(text)); }

std::size_t character_count(const value& v) {
  if (v.as_integer() < 0)
    fail(errors::out_of_range, "A position or length cannot be negative, but is {}", v.as_integer());
  return static_cast<std::size_t>(v.as_integer());
}

std::string_view first_characters(std::string_view text, std::size_t count) {
  return text.substr(0, byte_offset(text, count));
}
std::string_view after_characters(std::string_view text, std::size_t count) {
  return text.substr(byte_offset(text, count));
}

value substring_of(const invocation& in) {
  const auto rest = after_characters(in[0].as_string(), character_count(in[1]));
  return text_value(in.size() == 2 ? rest : first_characters(rest, character_count(in[2])));
}

value last_characters(const invocation& in) {
  const auto total = code_point_count(in[0].as_string());
  return text_value(after_characters(in[0].as_string(), total - std::min(total, character_count(in[1]))));
}

/// An empty separator lies between all characters.
void for_each_part(std::string_view text, std::string_view separator, function_ref<void(std::string_view)> visit) {
  for (;;) {
    budget::spend();
    const auto end = separator.empty() ? byte_offset(text, 1) : find_text(text, separator);
    visit(text.substr(0, end));
    if (end >= text.size()) return;
    text.remove_prefix(end + separator.size());
  }
}

value split_text(const invocation& in) {
  value_list parts;
  for_each_part(in[0].as_string(), in[1].as_string(),
                [&](std::string_view part) { parts.push_back(text_value(part)); });
  return value::list(std::move(parts));
}

value replace_text(const invocation& in) {
  const auto& replacement = in[2].as_string();
  const bool at_every_boundary = in[1].as_string().empty();
  std::string out;
  bool replaces = at_every_boundary;
  for_each_part(in[0].as_string(), in[1].as_string(), [&](std::string_view part) {
    budget::require(2 * (out.size() + replacement.size() + part.size()));
    if (std::exchange(replaces, true)) out += replacement;
    out += part;
  });
  if (at_every_boundary && !in[0].as_string().empty()) out += replacement;
  return value::string(std::move(out));
}

value lower_case(const invocation& in) { return value::string(to_lower(in[0].as_string())); }
value upper_case(const invocation& in) { return value::string(to_upper(in[0].as_string())); }

}  // namespace

std::span<const function> string_functions() {
  using namespace types;
  using call = const invocation&;
  static constexpr auto table = std::to_array<function>({
      {"toLower", {string}, string, lower_case},
      {"lower", {string}, string, lower_case},
      {"toUpper", {string}, string, upper_case},
      {"upper", {string}, string, upper_case},
      {"trim", {string}, string, [](call in) { return text_value(trim_end(trim_start(in[0].as_string()))); }},
      {"ltrim", {string}, string, [](call in) { return text_value(trim_start(in[0].as_string())); }},
      {"rtrim", {string}, string, [](call in) { return text_value(trim_end(in[0].as_string())); }},
      {"substring", {string, integer, integer}, string, substring_of, 1},
      {"left",
       {string, integer},
       string,
       [](call in) { return text_value(first_characters(in[0].as_string(), character_count(in[1]))); }},
      {"right", {string, integer}, string, last_characters},
      {"split", {string, string}, list, split_text},
      {"replace", {string, string, string}, string, replace_text},
      {"randomUUID", {}, string, [](call) { return value::string(new_uuid_v4()); }, 0, behaviour::varies},
  });
  return table;
}

}  // namespace waggle::graph_query
