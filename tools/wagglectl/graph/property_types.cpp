#include "tools/wagglectl/graph/property_types.hpp"

#include <charconv>
#include <cmath>
#include <utility>

#include "base/text_out.hpp"
#include "graph_query/error.hpp"
#include "graph_query/temporal/iso8601.hpp"
#include "tools/wagglectl/import/column_types.hpp"
#include "tools/wagglectl/import/lenient_json.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {
/// The first name of a kind is the one that messages use.
constexpr std::pair<std::string_view, value_kind> kind_names[] = {
    {"ignore", value_kind::ignored},
    {"string", value_kind::string},
    {"text", value_kind::string},
    {"char", value_kind::string},
    {"json", value_kind::json},
    {"int", value_kind::integer},
    {"integer", value_kind::integer},
    {"long", value_kind::integer},
    {"short", value_kind::integer},
    {"byte", value_kind::integer},
    {"float", value_kind::floating},
    {"double", value_kind::floating},
    {"number", value_kind::floating},
    {"boolean", value_kind::boolean},
    {"bool", value_kind::boolean},
    {"date", value_kind::date},
    {"localtime", value_kind::localtime},
    {"time", value_kind::time},
    {"localdatetime", value_kind::localdatetime},
    {"datetime", value_kind::datetime},
    {"duration", value_kind::duration},
};

failure unfit(std::string why) { return {ec::validation_error, std::move(why)}; }

template <class Number>
bool read_whole_text(std::string_view text, Number& out) {
  if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out);
  return error == std::errc() && end == text.data() + text.size();
}

result<std::string> number_json(std::string_view text, const property_type& type) {
  const bool unambiguous = type.decimal_mark != 0 || text.find(',') == std::string_view::npos;
  const auto plain = unambiguous ? to_json_number(text, type.decimal_mark == ',' ? ',' : '.') : std::nullopt;
  if (plain) text = *plain;
  if (type.kind == value_kind::integer) {
    // pandas writes the integers of a column with gaps as 7.0, but 7.000 may be seven thousand.
    if (text.ends_with(".0")) text.remove_suffix(2);
    if (std::int64_t whole = 0; read_whole_text(text, whole)) return std::to_string(whole);
  } else if (double real = 0;
             (plain || type.decimal_mark != ',') && read_whole_text(text, real) && std::isfinite(real)) {
    std::string json;
    append_number(json, real);
    return json.find_first_of(".e") == std::string::npos ? json + ".0" : json;
  }
  return unfit(std::string(type.kind == value_kind::integer ? "is not a 64-bit integer" : "is not a finite number") +
               (unambiguous ? "" : "; see --decimal"));
}

graph_query::value_type temporal_type(value_kind kind) {
  switch (kind) {
    case value_kind::localtime: return graph_query::value_type::local_time;
    case value_kind::time: return graph_query::value_type::time;
    case value_kind::localdatetime: return graph_query::value_type::local_datetime;
    case value_kind::datetime: return graph_query::value_type::datetime;
    default: return graph_query::value_type::date;
  }
}

result<std::string> temporal_json(std::string text, value_kind kind) {
  constexpr std::size_t date_length = 10;
  const auto refused = [kind] { return unfit("is not a " + std::string(kind_name(kind)) + " of ISO 8601"); };
  // SQL and pandas write a blank for the T.
  if (text.size() > date_length && text[date_length] == ' ') text[date_length] = 'T';
  // Cypher would read a spreadsheet's day number, such as 45292, as a year and a month.
  const bool digits_only = text.find_first_not_of("0123456789") == std::string::npos;
  const bool has_date = kind != value_kind::time && kind != value_kind::localtime;
  if (digits_only && has_date && text.size() != 4 && text.size() != 8) return refused();
  try {
    if (kind == value_kind::duration)
      graph_query::parse_duration(text);
    else
      graph_query::parse_temporal(text, temporal_type(kind));
  } catch (const graph_query::query_error&) {
    return refused();
  }
  std::string json;
  append_json_string(json, text);
  return json;
}

result<std::string> scalar_json(std::string_view text, const property_type& type) {
  if (type.is_temporal()) return temporal_json(std::string(trimmed(text)), type.kind);
  if (type.kind == value_kind::integer || type.kind == value_kind::floating) return number_json(trimmed(text), type);
  if (type.kind == value_kind::boolean) {
    if (auto json = typed_cell(text, {column_type::boolean, '.', true})) return *json;
    return unfit("is not a boolean");
  }
  std::string json;
  append_json_string(json, text);
  return json;
}

/// A scalar of JSON, which keeps its type unless another is declared.
result<std::string> item_json(json_value item, property_type type) {
  if (item.is_null() || item.is_array() || item.is_object())
    return unfit("is not a scalar or a list of scalars; --column-type NAME=json keeps it as JSON text");
  if (type.kind != value_kind::undeclared) {
    if (item.is_string()) return scalar_json(item.as_string(), type);
    type.decimal_mark = 0;
    return scalar_json(item.to_text(), type);
  }
  if (std::int64_t whole = 0; item.is_integer() && !item.get_int64(whole))
    return unfit("is beyond a 64-bit integer; --column-type NAME=string keeps it as text");
  return item.to_text();
}

result<std::string> list_json(json_value list, const property_type& type) {
  std::string json = "[";
  json_value first;
  for (const auto element : list.as_array()) {
    const json_value item(element);
    auto text = item_json(item, type);
    if (!text) return text;
    if (!first.present()) first = item;
    if (type.kind == value_kind::undeclared &&
        (item.is_string() != first.is_string() || item.is_bool() != first.is_bool()))
      return unfit("is a list of several types; --column-type NAME=json keeps it as JSON text");
    json.append(json.size() > 1 ? "," : "").append(*text);
  }
  return json + "]";
}
}  // namespace

std::optional<property_type> parse_property_type(std::string_view name) {
  const bool list = name.ends_with("[]");
  const auto lower = lower_ascii(name.substr(0, name.size() - (list ? 2 : 0)));
  for (const auto& [known, kind] : kind_names)
    if (lower == known && !(list && (kind == value_kind::ignored || kind == value_kind::json)))
      return property_type{kind, list};
  return std::nullopt;
}

std::string_view kind_name(value_kind kind) {
  for (const auto& [name, known] : kind_names)
    if (kind == known) return name;
  return "";
}

std::string type_name(const property_type& type) { return std::string(kind_name(type.kind)) + (type.list ? "[]" : ""); }

result<std::string> cell_property(std::string_view cell, const property_type& type, std::string_view separator) {
  if (!type.list) return scalar_json(cell, type);
  // As JSON, Python or APOC write a list.
  if (cell.starts_with('[') && cell.ends_with(']') &&
      (cell.find(separator) == std::string_view::npos || cell.find_first_of("\"'") == 1 || separator == ",")) {
    lenient_json_parser parser;
    if (const auto list = parser.parse(cell); list && list->is_array()) return list_json(*list, type);
  }
  if (cell.empty()) return "[]";
  std::string json = "[";
  std::optional<failure> refused;
  for_each_part(cell, separator, [&](std::string_view part) {
    const auto item = scalar_json(part, type);
    if (item) json.append(json.size() > 1 ? "," : "").append(*item);
    if (!item && !refused) refused = unfit("has the item " + in_quotes(part) + ", which " + item.error().message);
  });
  if (refused) return *refused;
  return json + "]";
}

result<std::string> json_property(json_value value, const property_type& type, std::string_view separator) {
  if (type.kind == value_kind::json) return scalar_json(value.to_text(), type);
  if (value.is_array() && (type.list || type.kind == value_kind::undeclared)) return list_json(value, type);
  if (!type.list) return item_json(value, type);
  if (value.is_string()) return cell_property(value.as_string(), type, separator);
  return unfit("is not a list");
}

}  // namespace waggle::ctl
