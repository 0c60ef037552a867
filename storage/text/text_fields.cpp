#include "storage/text/text_fields.hpp"

#include "base/checksum.hpp"
#include "base/joined_content.hpp"
#include "base/json.hpp"
#include "storage/text/chunk_context.hpp"

namespace waggle {
namespace {

using field_sink = function_ref<void(const text_field& field, std::string_view text)>;

/// A member with the whole key goes before a path through its dots. Arrays on the way are entered.
void visit_strings(json_value value, std::string_view key, const text_field& field, field_sink sink) {
  if (value.is_array()) {
    for (const auto element : value.as_array()) visit_strings(json_value(element), key, field, sink);
  } else if (key.empty()) {
    if (value.is_string()) sink(field, value.as_string());
  } else if (const auto member = value[key]; member.present()) {
    visit_strings(member, {}, field, sink);
  } else if (const auto dot = key.find('.'); dot < key.size() - 1 && value.is_object()) {
    visit_strings(value[key.substr(0, dot)], key.substr(dot + 1), field, sink);
  }
}

void visit_fields(std::string_view payload, std::span<const text_field> fields, field_sink sink) {
  thread_local json_parser parser;
  if (payload.empty()) return;
  const auto parsed = parser.parse(payload);
  if (!parsed) return;
  for (const auto& field : fields) {
    if (field.key == "content")
      if (const auto context = context_in(*parsed); !context.empty()) sink(field, context);
    visit_strings(*parsed, field.key, field, sink);
  }
}

}  // namespace

bool has_joined_content(std::string_view payload) {
  if (payload.find(joined_content_mark) == std::string_view::npos) return false;
  json_parser parser;
  const auto parsed = parser.parse(payload);
  std::uint64_t checksum = 0;
  return parsed && (*parsed)["content"].is_string() && (*parsed)[joined_content_mark].get_uint64(checksum) &&
         checksum == crc32c((*parsed)["content"].as_string());
}

std::span<const text_field> parsed_fields(std::string_view payload, const text_analysis& analysis) {
  static const text_field content{"content"};
  if (analysis.fields) return *analysis.fields;
  if (!may_have_context(payload)) return {};
  thread_local json_parser parser;
  const auto parsed = parser.parse(payload);
  return {&content, parsed && !context_in(*parsed).empty() ? 1U : 0U};
}

bool are_valid_text_fields(std::span<const text_field> fields) {
  constexpr std::size_t key_bytes_max = 256, weights_max = 32;
  std::size_t weights = 0;
  std::string_view before;
  for (const auto& field : fields) {
    if (field.key <= before || field.key.size() > key_bytes_max || field.weight == 0) return false;
    before = field.key;
    weights += field.weight;
  }
  return !fields.empty() && weights <= weights_max;
}

std::vector<std::string> field_texts(std::string_view payload, std::span<const text_field> fields) {
  std::vector<std::string> texts;
  auto keep = [&texts](const text_field& /*field*/, std::string_view text) { texts.emplace_back(text); };
  visit_fields(payload, fields, keep);
  return texts;
}

std::string weighted_text(std::string_view payload, std::span<const text_field> fields) {
  std::string all;
  auto repeat = [&all](const text_field& field, std::string_view text) {
    for (int n = 0; n < field.weight; ++n) all.append(text).push_back('\n');
  };
  visit_fields(payload, fields, repeat);
  return all;
}

}  // namespace waggle
