#include "graph_query/values/printing.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "graph_query/temporal/iso8601.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

/// The shortest digits that read back equal, always with a fraction, and with an exponent outside [0.001, 10^7).
std::string float_text(double d) {
  if (std::isnan(d)) return "NaN";
  if (std::isinf(d)) return d > 0 ? "Infinity" : "-Infinity";
  const bool plain = d == 0 || (std::abs(d) >= 1e-3 && std::abs(d) < 1e7);
  std::array<char, 40> buffer{};
  const auto format = plain ? std::chars_format::fixed : std::chars_format::scientific;
  const std::string text(buffer.data(), std::to_chars(buffer.data(), buffer.data() + buffer.size(), d, format).ptr);
  const auto exponent = text.find('e');
  auto result = text.substr(0, exponent);
  if (result.find('.') == std::string::npos) result += ".0";
  return plain ? result : result + "E" + std::to_string(std::stoi(text.substr(exponent + 1)));
}

void append_string_literal(std::string& out, std::string_view text) {
  constexpr std::string_view special = "'\\\n\r\t\b\f";
  constexpr std::string_view escapes = "'\\nrtbf";
  out += '\'';
  for (const char c : text) {
    const auto at = special.find(c);
    if (at != std::string_view::npos) out += '\\';
    out += at == std::string_view::npos ? c : escapes[at];
  }
  out += '\'';
}

std::string point_text(const spatial_point& p, std::string_view system) {
  std::string text = "point({";
  for (std::size_t i = 0; i < p.coordinates().size(); ++i)
    text.append(axis_names.at(i)).append(": ").append(float_text(p.coordinates()[i])).append(", ");
  return text.append(system).append("})");
}

void append_literal(std::string& out, const value& v, function_ref<std::string(const value&)> graph_text) {
  const char* separator = "";
  if (v.is_null()) {
    out += "null";
  } else if (v.is_in(types::boolean | types::number)) {
    out += scalar_text(v);
  } else if (v.is_in(types::temporal)) {
    append_string_literal(out, format_iso(v.as_temporal(), time_style::brief));
  } else if (v.is(value_type::point)) {
    out += point_text(v.as_point(), "srid: " + std::to_string(v.as_point().system().srid));
  } else if (v.is(value_type::bytes)) {
    out += '[';
    for (const unsigned char byte : v.as_string()) out.append(std::exchange(separator, ", ")) += std::to_string(byte);
    out += ']';
  } else if (v.is_in(types::scalar)) {
    append_string_literal(out, scalar_text(v));
  } else if (v.is(value_type::list)) {
    out += '[';
    for (const auto& item : v.as_list()) append_literal(out += std::exchange(separator, ", "), item, graph_text);
    out += ']';
  } else if (v.is(value_type::map)) {
    out += '{';
    for (const auto& [key, item] : v.as_map())
      append_literal(out.append(std::exchange(separator, ", ")).append(quoted_name(key)).append(": "), item,
                     graph_text);
    out += '}';
  } else {
    out += graph_text(v);
  }
}

}  // namespace

std::string scalar_text(const value& v) {
  switch (v.type()) {
    case value_type::boolean: return v.as_boolean() ? "true" : "false";
    case value_type::integer: return std::to_string(v.as_integer());
    case value_type::floating: return float_text(v.as_number());
    case value_type::string: return v.as_string();
    case value_type::point: return point_text(v.as_point(), "crs: '" + std::string(v.as_point().system().name) + "'");
    case value_type::duration: return format_iso(v.as_duration());
    default: return format_iso(v.as_temporal(), time_style::full);
  }
}

std::string quoted_name(std::string_view name) {
  const auto is_plain = [](char c) { return c == '_' || is_digit(c) || ((c | 32) >= 'a' && (c | 32) <= 'z'); };
  if (!name.empty() && !is_digit(name[0]) && std::ranges::all_of(name, is_plain)) return std::string(name);
  return in_backticks(name);
}

std::string in_backticks(std::string_view name) {
  std::string quoted = "`";
  for (const char c : name) quoted.append(c == '`' ? 2 : 1, c);
  return quoted + "`";
}

std::string literal_text(const value& v, function_ref<std::string(const value&)> graph_text) {
  std::string out;
  append_literal(out, v, graph_text);
  return out;
}

std::string literal_text(const value& v) {
  return literal_text(v, [](const value& element) { return std::string(name_of(element.type())); });
}

}  // namespace waggle::graph_query
