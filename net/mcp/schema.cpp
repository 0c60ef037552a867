#include "net/mcp/schema.hpp"

#include <algorithm>

#include "base/text_out.hpp"

namespace waggle::mcp {
namespace {

bool is_of_type(const json_value& value, std::string_view type) {
  if (type == "string") return value.is_string();
  if (type == "integer") return value.is_integer();
  if (type == "number") return value.is_number();
  if (type == "boolean") return value.is_bool();
  if (type == "array") return value.is_array();
  return type == "object" && value.is_object();
}

/// Of several types, the first decides.
bool is_numeric(const json_value& types) {
  const auto first = types.is_array() ? json_value(*types.as_array().begin()) : types;
  return first.is_string() && (first.as_string() == "number" || first.as_string() == "integer");
}

/// "a string", "a string or an integer".
std::string in_words(const json_value& types) {
  const auto one = [](std::string_view type) {
    const bool vowel = type == "integer" || type == "array" || type == "object";
    return (type == "boolean" ? "true or false" : (vowel ? "an " : "a ") + std::string(type));
  };
  if (types.is_string()) return one(types.as_string());
  std::string text;
  for (const auto type : types.as_array()) text += (text.empty() ? "" : " or ") + one(json_value(type).as_string());
  return text;
}

result<void> check_type(const json_value& types, const json_value& value, const std::string& field) {
  bool fits = types.is_string() && is_of_type(value, types.as_string());
  if (types.is_array())
    for (const auto type : types.as_array()) fits = fits || is_of_type(value, json_value(type).as_string());
  if (fits) return {};
  return failure::validation(field, "must be " + in_words(types));
}

result<void> check_enum(const json_value& allowed, const json_value& value, const std::string& field) {
  const auto given = value.to_text();
  std::string list;
  for (const auto one : allowed.as_array()) {
    const auto text = json_value(one).to_text();
    if (text == given) return {};
    list += (list.empty() ? "" : ", ") + text;
  }
  return failure::validation(field, "must be one of " + list);
}

/// `size` is a number, or the length of a text or a list.
result<void> check_bounds(const json_value& schema, std::string_view least, std::string_view most, double size,
                          std::string_view what, const std::string& field) {
  if (const auto bound = schema[least]; bound.present() && size < bound.as_double())
    return failure::validation(field, "must " + std::string(what) + " at least " + bound.to_text());
  if (const auto bound = schema[most]; bound.present() && size > bound.as_double())
    return failure::validation(field, "must " + std::string(what) + " at most " + bound.to_text());
  return {};
}

result<void> check_members(const json_value& schema, const json_value& value, const std::string& field) {
  const std::string prefix = field.empty() ? "" : field + ".";
  if (const auto required = schema["required"]; required.present())
    for (const auto one : required.as_array()) {
      const auto name = json_value(one).as_string();
      if (value[name].missing()) return failure::validation(prefix + std::string(name), "is required");
    }
  const auto properties = schema["properties"];
  if (!properties.present()) return {};
  for (const auto member : properties.as_object())
    if (const auto given = value[member.key]; !given.missing())
      if (auto fine = check_schema(json_value(member.value), given, prefix + std::string(member.key)); !fine) return fine;
  return {};
}

}  // namespace

result<void> check_schema(const json_value& schema, const json_value& value, const std::string& field) {
  if (const auto types = schema["type"]; types.present())
    if (auto fine = check_type(types, value, field); !fine) return fine;
  if (const auto allowed = schema["enum"]; allowed.present())
    if (auto fine = check_enum(allowed, value, field); !fine) return fine;
  if (value.is_object()) return check_members(schema, value, field);
  if (value.is_number()) return check_bounds(schema, "minimum", "maximum", value.as_double(), "be", field);
  if (value.is_string())
    return check_bounds(schema, "minLength", "maxLength", static_cast<double>(value.as_string().size()), "have a length of", field);
  if (!value.is_array()) return {};
  const auto size = static_cast<double>(value.size());
  if (auto fine = check_bounds(schema, "minItems", "maxItems", size, "hold", field); !fine) return fine;
  const auto items = schema["items"];
  // Of numbers there may be a great many: their reader checks them anyway.
  if (!items.present() || is_numeric(items["type"])) return {};
  std::size_t n = 0;
  for (const auto item : value.as_array())
    if (auto fine = check_schema(items, json_value(item), field + "[" + std::to_string(n++) + "]"); !fine) return fine;
  return {};
}

}  // namespace waggle::mcp
