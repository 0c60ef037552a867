#include "net/mcp/tool_arguments.hpp"

#include <algorithm>
#include <array>

#include "base/text_out.hpp"
#include "net/mcp/schema.hpp"

namespace waggle::mcp {
namespace {

constexpr std::array<std::string_view, 3> collection_names{"collection", "collection_name", "name"};

bool names_collection(const argument& a) { return std::ranges::count(collection_names, a.name) > 0; }

json_value schema_of(const tool& t, const argument& a) { return input_schema_of(t)["properties"][a.name]; }

/// One value where a list is declared.
bool stands_for_list(const tool& t, const argument& a, const json_value& value) {
  if (a.also.empty() || value.is_array()) return false;
  const auto type = schema_of(t, a)["type"];
  return type.is_string() && type.as_string() == "array";
}

void write_texts_as_objects(json_writer& w, const json_value& texts) {
  w.begin_array();
  for (const auto element : texts.as_array()) {
    if (const json_value item(element); item.is_string()) {
      w.begin_object().member("text", item.as_string()).end_object();
    } else {
      w.raw(item.to_text());
    }
  }
  w.end_array();
}

}  // namespace

std::vector<std::string> names_of(const argument& a) {
  std::vector<std::string> names{std::string(a.name)};
  if (!a.also.empty()) names.emplace_back(a.also);
  if (names_collection(a)) names.insert(names.end(), collection_names.begin(), collection_names.end());
  return names;
}

json_value given(const argument& a, const json_value& arguments) {
  if (const auto value = arguments[a.name]; !value.missing()) return value;
  if (!a.also.empty())
    if (const auto value = arguments[a.also]; !value.missing()) return value;
  if (names_collection(a))
    for (const auto name : collection_names)
      if (const auto value = arguments[name]; !value.missing()) return value;
  return {};
}

std::string_view collection_named_in(const tool& t, const json_value& arguments) {
  for (const auto& a : t.arguments) {
    if (!names_collection(a)) continue;
    if (const auto value = given(a, arguments); value.is_string()) return value.as_string();
  }
  return {};
}

result<void> check_arguments(const tool& t, const json_value& arguments) {
  for (const auto& a : t.arguments) {
    const auto value = given(a, arguments);
    if (!value.present()) {
      if (a.required) return failure::validation(a.name, "is required: " + std::string(a.about));
      continue;
    }
    const auto schema = stands_for_list(t, a, value) ? schema_of(t, a)["items"] : schema_of(t, a);
    if (auto fine = check_schema(schema, value, std::string(a.name)); !fine) return fine;
  }
  return {};
}

bound_arguments bind_arguments(const tool& t, const json_value& arguments) {
  bound_arguments bound;
  for (const auto& a : t.arguments) {
    auto value = given(a, arguments);
    if (!value.present()) value = schema_of(t, a)["default"];
    if (!value.present()) continue;
    if (stands_for_list(t, a, value))
      value = bound.rewritten.emplace_front().parse("[" + value.to_text() + "]").value();
    bound.members.push_back({a.read_as.empty() ? a.name : a.read_as, value});
  }
  return bound;
}

std::string identity_of(const tool& t, const json_value& arguments) {
  std::string text;
  if (t.method != "POST") return text;
  const auto bound = bind_arguments(t, arguments);
  json_writer w(text);
  w.begin_object();
  for (const auto& member : bound.members) {
    w.key(member.name);
    if (std::vector<float> numbers; member.name == "vector" && read_floats(member.value, {}, numbers)) {
      w.value(std::span<const float>(numbers));
    } else if (member.name == "texts") {
      write_texts_as_objects(w, member.value);
    } else {
      w.raw(member.value.to_text());
    }
  }
  w.end_object();
  return text;
}

}  // namespace waggle::mcp
