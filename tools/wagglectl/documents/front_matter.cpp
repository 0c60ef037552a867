#include "tools/wagglectl/documents/front_matter.hpp"

#include <yaml-cpp/yaml.h>

#include <algorithm>

#include "base/names.hpp"
#include "base/text_out.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {

/// The node leaves as much out of what the model reads.
constexpr std::size_t front_matter_bytes_max = 8192;

std::string_view front_matter_of(std::string_view document) {
  if (!document.starts_with("---\n") && !document.starts_with("---\r\n")) return {};
  document = document.substr(0, front_matter_bytes_max).substr(3);
  const auto end = std::min(document.find("\n---"), document.find("\n..."));
  return end == std::string_view::npos ? std::string_view() : document.substr(0, end + 1);
}

void write_scalar(json_writer& w, const YAML::Node& scalar) {
  const auto& text = scalar.Scalar();
  const bool is_plain = scalar.Tag() == "?";
  // A version such as 1.10 would not stay what it is.
  const bool is_number = to_json_number(text, '.') == text && (text.find('.') == text.npos || !text.ends_with('0'));
  if (is_plain && (is_number || text == "true" || text == "false"))
    w.raw(text);
  else
    w.value(text);
}

/// "" for anything but a scalar or a list of them.
std::string json_of(const YAML::Node& value) {
  std::string json;
  json_writer w(json);
  if (value.IsScalar()) write_scalar(w, value);
  if (!value.IsSequence()) return json;
  w.begin_array();
  for (const auto& element : value) {
    if (!element.IsScalar() || json.size() > front_matter_bytes_max) return {};
    write_scalar(w, element);
  }
  w.end_array();
  return json;
}

}  // namespace

std::vector<std::pair<std::string, std::string>> front_matter_fields(std::string_view document) {
  std::vector<std::pair<std::string, std::string>> fields;
  try {
    const auto matter = YAML::Load(std::string(front_matter_of(document)));
    if (!matter.IsMap()) return fields;
    std::size_t bytes = 0;  // aliases could repeat a value many times
    for (const auto& member : matter) {
      auto json = member.first.IsScalar() ? json_of(member.second) : std::string();
      bytes += json.size();
      if (!json.empty() && bytes <= 2 * front_matter_bytes_max && is_utf8(member.first.Scalar() + json))
        fields.emplace_back(member.first.Scalar(), std::move(json));
    }
  } catch (const YAML::Exception&) {
    fields.clear();  // it stays a part of the text
  }
  return fields;
}

}  // namespace waggle::ctl
