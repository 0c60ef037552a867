#include "storage/text/markdown_fields.hpp"

#include <toml++/toml.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <cmath>
#include <sstream>

#include "base/json.hpp"
#include "base/names.hpp"
#include "base/text_out.hpp"
#include "storage/text/document_sections.hpp"
#include "storage/text/heading_text.hpp"

namespace waggle {
namespace {

/// YAML's aliases could repeat a value many times.
constexpr std::size_t field_bytes_max = 2 * front_matter_bytes_max;

/// A version such as 1.10 would not stay what it is as a number.
bool is_json_literal(const std::string& text) {
  json_parser parser;
  const auto parsed = parser.parse(text);
  if (!parsed) return false;
  return parsed->is_bool() || parsed->is_integer() ||
         (parsed->is_number() && text.contains('.') && !text.ends_with('0'));
}

bool write_scalar(json_writer& w, const YAML::Node& value) {
  if (!value.IsScalar()) return false;
  const auto& text = value.Scalar();
  const bool is_plain = value.Tag() == "?";
  if (is_plain && (text == "True" || text == "TRUE" || text == "False" || text == "FALSE"))
    w.value(text.front() == 'T');
  else if (is_plain && is_json_literal(text))
    w.raw(text);
  else
    w.value(text);
  return true;
}

bool write_scalar(json_writer& w, const toml::node& value) {
  if (!value.is_value()) return false;
  std::ostringstream text;
  value.visit([&text](const auto& typed) { text << typed; });
  if (const auto* string = value.as_string())
    w.value(string->get());
  else if (const auto* integer = value.as_integer())
    w.value(integer->get());
  else if (const auto* flag = value.as_boolean())
    w.value(flag->get());
  else if (const auto* number = value.as_floating_point(); number != nullptr && std::isfinite(number->get()))
    w.value(number->get());
  else
    w.value(text.str());
  return true;
}

/// "" for anything but a scalar, or a `list` of them.
template <class Value, class List>
std::string json_of(const Value& value, const List* list) {
  std::string json;
  json_writer w(json);
  if (list == nullptr) return write_scalar(w, value) ? json : std::string();
  w.begin_array();
  for (const Value& element : *list)
    if (json.size() > field_bytes_max || !write_scalar(w, element)) return {};
  w.end_array();
  return json;
}

/// The parsers' messages may quote the text, so only their line is kept.
failure invalid_front_matter(std::string_view language, std::size_t line) {
  return failure(ec::parse_error, "its front matter is not valid " + std::string(language) + " at line " +
                                      std::to_string(line) + "; correct it, for example by quoting the value");
}

result<field_list> fields_of(const front_matter& matter) {
  field_list fields;
  std::size_t bytes = 0;
  const auto add = [&](std::string_view name, std::string json) {
    bytes += json.size();
    if (!json.empty() && bytes <= field_bytes_max && is_utf8(name) && is_utf8(json))
      fields.emplace_back(name, std::move(json));
  };
  try {
    if (matter.is_toml) {
      for (const auto& [name, value] : toml::parse(matter.text)) add(name.str(), json_of(value, value.as_array()));
    } else if (const auto map = YAML::Load(std::string(matter.text)); map.IsMap()) {
      for (const auto& member : map)
        if (member.first.IsScalar() && bytes <= field_bytes_max)
          add(member.first.Scalar(), json_of(member.second, member.second.IsSequence() ? &member.second : nullptr));
    }
  } catch (const toml::parse_error& error) {
    return invalid_front_matter("TOML", std::size_t{error.source().begin.line} + 1);
  } catch (const YAML::Exception& error) {
    return invalid_front_matter("YAML", static_cast<std::size_t>(std::max(error.mark.line, 0)) + 2);
  }
  return fields;
}

}  // namespace

result<field_list> markdown_fields(std::string_view document) {
  const auto matter = front_matter_of(document);
  auto fields = fields_of(matter);
  if (!fields || std::ranges::any_of(*fields, [](const auto& field) { return field.first == "title"; })) return fields;
  constexpr std::size_t title_bytes_max = 1024;
  const auto opening = trim_space(document.substr(matter.end, title_bytes_max));
  if (!opening.starts_with("# ")) return fields;
  if (const auto first = sections_of(opening, text_syntax::markdown).front(); !first.headings.empty())
    json_writer(fields->emplace_back("title", "").second).value(heading_text(first.headings.front()));
  return fields;
}

}  // namespace waggle
