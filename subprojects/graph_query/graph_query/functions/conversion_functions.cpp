#include <charconv>
#include <cmath>

#include "graph_query/error.hpp"
#include "graph_query/functions/functions.hpp"
#include "graph_query/values/printing.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

/// Each conversion returns null for a value that it cannot convert.
using conversion = value (*)(const value&);

template <class Number>
std::optional<Number> number_in(std::string_view text) {
  text = trim_end(trim_start(text));
  if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
  Number number{};
  const auto [end, status] = std::from_chars(text.data(), text.data() + text.size(), number);
  return status == std::errc() && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

value to_float(const value& v) {
  if (v.is_in(types::number)) return value::floating(v.as_number());
  const auto number = v.is(value_type::string) ? number_in<double>(v.as_string()) : std::nullopt;
  return number ? value::floating(*number) : value();
}

value to_integer(const value& v) {
  if (v.is(value_type::integer)) return v;
  if (v.is(value_type::boolean)) return value::integer(v.as_boolean() ? 1 : 0);
  if (const auto exact = v.is(value_type::string) ? number_in<std::int64_t>(v.as_string()) : std::nullopt)
    return value::integer(*exact);
  const auto approximate = to_float(v);
  if (approximate.is_null() || !(std::abs(approximate.as_number()) < 0x1p63)) return {};
  return value::integer(static_cast<std::int64_t>(approximate.as_number()));
}

value to_boolean(const value& v) {
  if (v.is(value_type::boolean)) return v;
  if (v.is(value_type::integer)) return value::boolean(v.as_integer() != 0);
  const auto text = v.is(value_type::string) ? trim_end(trim_start(v.as_string())) : "";
  if (equal_ignoring_case(text, "true")) return value::boolean(true);
  return equal_ignoring_case(text, "false") ? value::boolean(false) : value();
}

value to_text(const value& v) { return v.is_in(types::scalar) ? value::string(scalar_text(v)) : value(); }

template <conversion Convert>
value convert_one(const invocation& in) {
  return Convert(in[0]);
}

template <conversion Convert>
value convert_each(const invocation& in) {
  value_list items;
  items.reserve(in[0].as_list().size());
  for (const auto& item : in[0].as_list()) items.push_back(Convert(item));
  return value::list(std::move(items));
}

value to_integer_in_range(const invocation& in) {
  auto result = to_integer(in[0]);
  if (const auto number = result.is_null() ? to_float(in[0]) : value();
      !number.is_null() && std::isfinite(number.as_number()))
    fail(errors::overflow, "{} does not fit a 64-bit integer", literal_text(in[0]));
  return result;
}

}  // namespace

std::span<const function> conversion_functions() {
  using namespace types;
  static constexpr auto table = std::to_array<function>({
      {"toBoolean", {boolean | integer | string}, boolean, convert_one<to_boolean>},
      {"toBooleanOrNull", {any}, boolean, convert_one<to_boolean>},
      {"toBooleanList", {list}, list, convert_each<to_boolean>},
      {"toInteger", {boolean | number | string}, integer, to_integer_in_range},
      {"toIntegerOrNull", {any}, integer, convert_one<to_integer>},
      {"toIntegerList", {list}, list, convert_each<to_integer>},
      {"toFloat", {number | string}, floating, convert_one<to_float>},
      {"toFloatOrNull", {any}, floating, convert_one<to_float>},
      {"toFloatList", {list}, list, convert_each<to_float>},
      {"toString", {scalar}, string, convert_one<to_text>},
      {"toStringOrNull", {any}, string, convert_one<to_text>},
      {"toStringList", {list}, list, convert_each<to_text>},
  });
  return table;
}

}  // namespace waggle::graph_query
