#include "graph_query/functions/list_functions.hpp"

#include <algorithm>

#include "graph_query/budget.hpp"
#include "graph_query/error.hpp"
#include "graph_query/functions/functions.hpp"
#include "graph_query/values/comparison.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

std::int64_t size_of(const value& v) {
  if (v.is(value_type::string)) return static_cast<std::int64_t>(code_point_count(v.as_string()));
  if (v.is(value_type::bytes)) return std::ssize(v.as_string());
  return v.is(value_type::map) ? std::ssize(v.as_map()) : std::ssize(v.as_list());
}

value tail_of(const invocation& in) {
  const auto& items = in[0].as_list();
  return items.empty() ? in[0] : value::list({items.begin() + 1, items.end()});
}

value reversed(const invocation& in) {
  if (in[0].is(value_type::list)) return value::list({in[0].as_list().rbegin(), in[0].as_list().rend()});
  const auto& text = in[0].as_string();
  std::string out;
  out.reserve(text.size());
  for (auto end = text.size(), start = end; start-- > 0;)
    if (starts_code_point(text[start])) out.append(text, start, std::exchange(end, start) - start);
  return value::string(std::move(out));
}

value range_list(const invocation& in) {
  const integer_range range(in.arguments);
  budget::require(std::min(range.size, SIZE_MAX / sizeof(value)) * sizeof(value));
  value_list items;
  items.reserve(range.size);
  for (std::uint64_t i = 0; i < range.size; ++i) items.push_back(range[i]);
  return value::list(std::move(items));
}

value null_if_equal(const invocation& in) { return equals(in[0], in[1]) == true ? value() : in[0]; }

}  // namespace

integer_range::integer_range(std::span<const value> arguments) {
  for (const auto& argument : arguments)
    if (!argument.is(value_type::integer))
      fail(errors::invalid_argument_type, "range() takes integers, but got {}", name_of(argument.type()));
  start = arguments[0].as_integer();
  if (arguments.size() > 2) step = arguments[2].as_integer();
  if (step == 0) fail(errors::out_of_range, "The step of range() cannot be 0");
  const auto distance = int128{arguments[1].as_integer()} - start;
  if (distance == 0 || (distance < 0) == (step < 0))
    size = static_cast<std::uint64_t>(std::min<int128>(distance / step + 1, UINT64_MAX));
}

std::span<const function> list_functions() {
  using namespace types;
  using call = const invocation&;
  static constexpr auto table = std::to_array<function>({
      {"size", {list | string | bytes}, integer, [](call in) { return value::integer(size_of(in[0])); }},
      {"char_length", {string}, integer, [](call in) { return value::integer(size_of(in[0])); }},
      {"character_length", {string}, integer, [](call in) { return value::integer(size_of(in[0])); }},
      {"isEmpty", {list | map | string}, boolean, [](call in) { return value::boolean(size_of(in[0]) == 0); }},
      {"head", {list}, any, [](call in) { return in[0].as_list().empty() ? value() : in[0].as_list().front(); }},
      {"last", {list}, any, [](call in) { return in[0].as_list().empty() ? value() : in[0].as_list().back(); }},
      {"tail", {list}, list, tail_of},
      {"reverse", {list | string}, list | string, reversed},
      {"range", {any, any, any}, list, range_list, 1},
      {"nullIf", {any, any}, any, null_if_equal, 0, behaviour::takes_null},
  });
  return table;
}

}  // namespace waggle::graph_query
