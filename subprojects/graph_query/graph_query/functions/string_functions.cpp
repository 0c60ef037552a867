#include <algorithm>
#include <optional>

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

/// The length of the first separator that the text begins with.
std::optional<std::size_t> separator_at(std::string_view text, const value_list& separators) {
  for (const auto& separator : separators) {
    if (!separator.is(value_type::string))
      fail(errors::wrong_argument, "split() takes separators of type STRING, but got {}", name_of(separator.type()));
    budget::spend_on_bytes(separator.as_string().size());
    if (text.starts_with(separator.as_string())) return separator.as_string().size();
  }
  return std::nullopt;
}

value split_text(const invocation& in) {
  value_list parts;
  const auto add = [&](std::string_view part) { parts.push_back(text_value(part)); };
  const std::string_view text = in[0].as_string();
  if (in[1].is(value_type::string)) {
    for_each_part(text, in[1].as_string(), add);
    return value::list(std::move(parts));
  }
  std::size_t start = 0;
  for (std::size_t at = 0; at < text.size();) {
    const auto length = separator_at(text.substr(at), in[1].as_list());
    if (!length || (*length == 0 && at == start)) {
      at += byte_offset(text.substr(at), 1);
      continue;
    }
    add(text.substr(start, at - start));
    start = at += *length;
  }
  add(text.substr(start));
  return value::list(std::move(parts));
}

template <bool AtStart, bool AtEnd>
value trimmed(const invocation& in) {
  std::string_view text = in[0].as_string();
  if (in.size() == 1) {
    if (AtStart) text = trim_start(text);
    return text_value(AtEnd ? trim_end(text) : text);
  }
  const auto is_listed = [&](std::string_view character) {
    budget::spend_on_bytes(in[1].as_string().size());
    return !character.empty() && find_text(in[1].as_string(), character) != std::string_view::npos;
  };
  while (AtStart && is_listed(first_characters(text, 1))) text = after_characters(text, 1);
  for (auto start = text.size(); AtEnd && start-- > 0;) {
    if (!starts_code_point(text[start])) continue;
    if (!is_listed(text.substr(start))) break;
    text = text.substr(0, start);
  }
  return text_value(text);
}

value normal_form(const invocation& in) {
  return value::string(normalized(in[0].as_string(), in.has(1) ? in[1].as_string() : "NFC"));
}

value is_in_normal_form(const invocation& in) {
  return in[0].is(value_type::string) ? value::boolean(normal_form(in).as_string() == in[0].as_string()) : value();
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
      {"trim", {string}, string, trimmed<true, true>},
      {"btrim", {string, string}, string, trimmed<true, true>, 1},
      {"ltrim", {string, string}, string, trimmed<true, false>, 1},
      {"rtrim", {string, string}, string, trimmed<false, true>, 1},
      {"normalize", {string, string}, string, normal_form, 1},
      {"is normalized", {any, string}, boolean, is_in_normal_form},
      {"substring", {string, integer, integer}, string, substring_of, 1},
      {"left",
       {string, integer},
       string,
       [](call in) { return text_value(first_characters(in[0].as_string(), character_count(in[1]))); }},
      {"right", {string, integer}, string, last_characters},
      {"split", {string, string | list}, list, split_text},
      {"replace", {string, string, string}, string, replace_text},
      {"randomUUID", {}, string, [](call) { return value::string(new_uuid_v4()); }, 0, behaviour::varies},
  });
  return table;
}

}  // namespace waggle::graph_query
