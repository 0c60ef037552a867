#include "tools/wagglectl/import/weighted_fields.hpp"

#include <algorithm>
#include <charconv>

#include "base/checksum.hpp"
#include "base/joined_content.hpp"
#include "base/text_out.hpp"
#include "tools/wagglectl/import/payload_builder.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {

void append_part(std::string& text, std::string_view part, std::string_view separator) {
  if (!trimmed(part).empty()) text.append(text.empty() ? "" : separator).append(part);
}

/// A member with the whole key goes before a path through its dots.
void append_strings_at(std::string& text, const json_value& value, std::string_view key) {
  if (value.is_array()) {
    for (const auto element : value.as_array()) append_strings_at(text, json_value(element), key);
  } else if (key.empty()) {
    if (value.is_string()) append_part(text, value.as_string(), "\n");
  } else if (const auto member = value[key]; member.present()) {
    append_strings_at(text, member, {});
  } else if (const auto dot = key.find('.'); dot < key.size() - 1 && value.is_object()) {
    append_strings_at(text, value[key.substr(0, dot)], key.substr(dot + 1));
  }
}

/// The weight is 0 if it is a number, but no valid one.
weighted_field parse_weighted_field(const std::string& given) {
  const auto caret = given.rfind('^');
  if (caret == given.npos || caret + 1 == given.size() ||
      given.find_first_not_of("-.0123456789", caret + 1) != given.npos)
    return {given};
  weighted_field field{given.substr(0, caret), 0};
  const std::string_view digits = std::string_view(given).substr(caret + 1);
  if (std::from_chars(digits.begin(), digits.end(), field.weight).ptr != digits.end()) field.weight = 0;
  return field;
}

}  // namespace

result<weighted_fields> parse_weighted_fields(const std::vector<std::string>& given) {
  constexpr std::uint64_t weights_max = 32;
  weighted_fields fields;
  std::uint64_t weights = 0;
  for (const auto& one : given) {
    auto field = parse_weighted_field(one);
    weights += field.weight;
    if (field.weight == 0 || weights > weights_max)
      return failure(ec::validation_error, "takes whole weights from 1 that add up to at most 32, as in title^3");
    if (has_field(fields, field.key)) return failure(ec::validation_error, "names " + in_quotes(field.key) + " twice");
    fields.push_back(std::move(field));
  }
  return fields;
}

bool has_field(const weighted_fields& fields, std::string_view key) {
  return std::ranges::find(fields, key, &weighted_field::key) != fields.end();
}

std::string field_names(const weighted_fields& fields) {
  std::string names;
  for (const auto& [key, weight] : fields) {
    names.append(names.empty() ? "" : ", ").append(in_quotes(key));
    if (weight != 1) names.append("^").append(std::to_string(weight));
  }
  return names;
}

failure left_out_text_field(std::string_view path) {
  return {ec::validation_error,
          "The text field " + in_quotes(path) + " must stay in the payload; add it to --payload-fields"};
}

weighted_fields fields_of_analysis(const json_value& analysis) {
  const auto named = analysis["fields"];
  if (!named.is_object()) return {weighted_field{"content"}};
  weighted_fields fields;
  for (const auto member : named.as_object()) {
    std::uint64_t weight = 1;
    json_value(member.value).get_uint64(weight);
    fields.push_back({std::string(member.key), static_cast<std::uint32_t>(weight)});
  }
  return fields;
}

std::string analysis_with_fields(std::string_view analysis, const weighted_fields& fields) {
  std::string json;
  json_writer writer(json);
  writer.begin_object();
  json_parser parser;
  if (const auto others = parser.parse(analysis); others && others->is_object())
    for (const auto member : others->as_object())
      if (member.key != "fields") writer.member_raw(member.key, json_value(member.value).to_text());
  writer.key("fields").begin_object();
  for (const auto& [key, weight] : fields) writer.member(key, weight);
  writer.end_object().end_object();
  return json;
}

std::string text_at(const json_value& payload, std::string_view key) {
  std::string text;
  append_strings_at(text, payload, key);
  return text;
}

void make_text_of_fields(const weighted_fields& fields, json_parser& parser, import_record& record) {
  const auto payload = parser.parse(record.payload);
  if (!payload) return;
  const auto content = (*payload)["content"];
  record.joins_fields = !has_field(fields, "content") || !content.is_string() || trimmed(content.as_string()).empty();
  if (record.joins_fields) {
    for (const auto& field : fields) append_part(record.text, text_at(*payload, field.key), "\n\n");
    // Each chunk would repeat the fields, and so have all the words of the record.
    record.more += R"(,"auto_chunk":false)";
  } else {
    record.text = content.as_string();
  }
  record.has_text = !record.text.empty();
  if (!record.has_text) return;
  const reader_options all_members;
  payload_builder without_text(all_members, record.text);
  if (record.joins_fields) without_text.add(joined_content_mark, std::to_string(crc32c(record.text)));
  for (const auto member : payload->as_object())
    if (record.joins_fields || member.key != "content")
      without_text.add(member.key, json_value(member.value).to_text());
  record.payload = without_text.finish();
}

}  // namespace waggle::ctl
