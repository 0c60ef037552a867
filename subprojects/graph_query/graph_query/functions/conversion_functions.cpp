#include <charconv>
#include <cmath>

#include "graph_query/budget.hpp"
#include "graph_query/error.hpp"
#include "graph_query/functions/functions.hpp"
#include "graph_query/store/entities.hpp"
#include "graph_query/values/printing.hpp"
#include "graph_query/values/type_spec.hpp"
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

/// As Java reads it: with a letter for its type, and with one spelling each of NaN and Infinity.
std::optional<double> float_in(std::string_view text) {
  text = trim_end(trim_start(text));
  const auto unsigned_text = text.substr(text.starts_with('-') || text.starts_with('+') ? 1 : 0);
  if (unsigned_text == "NaN" || unsigned_text == "Infinity") return number_in<double>(text);
  if (unsigned_text.empty() || !(is_digit(unsigned_text[0]) || unsigned_text[0] == '.')) return std::nullopt;
  if (std::string_view("fFdD").find(text.back()) != std::string_view::npos) text.remove_suffix(1);
  return number_in<double>(text);
}

value to_float(const value& v) {
  if (v.is_in(types::number)) return value::floating(v.as_number());
  const auto number = v.is(value_type::string) ? float_in(v.as_string()) : std::nullopt;
  return number ? value::floating(*number) : value();
}

std::optional<double> plain_number(const value& v) {
  if (v.is_in(types::number)) return v.as_number();
  return v.is(value_type::string) ? number_in<double>(v.as_string()) : std::nullopt;
}

value to_integer(const value& v) {
  if (v.is(value_type::integer)) return v;
  if (v.is(value_type::boolean)) return value::integer(v.as_boolean() ? 1 : 0);
  if (const auto exact = v.is(value_type::string) ? number_in<std::int64_t>(v.as_string()) : std::nullopt)
    return value::integer(*exact);
  const auto approximate = plain_number(v);
  return approximate && std::abs(*approximate) < 0x1p63 ? value::integer(static_cast<std::int64_t>(*approximate))
                                                        : value();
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

value has_apoc_type(const invocation& in) {
  return value::boolean(in.has(1) && equal_ignoring_case(apoc_type_of(in[0]), in[1].as_string()));
}

value apoc_types_of(const invocation& in) {
  auto entries = properties_of(in.env.data, in[0]).as_map();
  for (auto& entry : entries) entry.second = value::string(apoc_type_of(entry.second));
  return value::map(std::move(entries));
}

value to_integer_in_range(const invocation& in) {
  auto result = to_integer(in[0]);
  if (const auto number = result.is_null() ? plain_number(in[0]) : std::nullopt; number && std::isfinite(*number))
    fail(errors::overflow, "{} does not fit a 64-bit integer", literal_text(in[0]));
  return result;
}

value to_bytes(const invocation& in) {
  std::string bytes;
  budget::spend(in[0].as_list().size());
  for (const auto& item : in[0].as_list()) {
    if (!item.is(value_type::integer) || item.as_integer() < INT8_MIN || item.as_integer() > UINT8_MAX)
      fail(errors::invalid_argument, "A byte is an integer from -128 to 255");
    bytes.push_back(static_cast<char>(item.as_integer()));
  }
  return value::bytes(std::move(bytes));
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
      {"waggle.bytes", {list}, bytes, to_bytes},
      {"valueType",
       {any},
       string,
       [](const invocation& in) { return value::string(type_of(in[0]).text()); },
       0,
       behaviour::takes_null},
      {"apoc.meta.cypher.type",
       {any},
       string,
       [](const invocation& in) { return value::string(apoc_type_of(in[0])); },
       0,
       behaviour::takes_null},
      {"apoc.meta.cypher.isType", {any, string}, boolean, has_apoc_type, 0, behaviour::takes_null},
      {"apoc.meta.cypher.types", {map | entity}, map, apoc_types_of},
  });
  return table;
}

}  // namespace waggle::graph_query
