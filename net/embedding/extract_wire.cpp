#include "net/embedding/extract_wire.hpp"

#include "base/json.hpp"
#include "base/names.hpp"
#include "net/embedding/embedding_wire.hpp"

namespace waggle {
namespace {

std::string short_string(const json_value& value, std::size_t bytes_max = 1024) {
  auto text = value.is_string() ? value.as_string().substr(0, bytes_max) : std::string_view();
  while (!text.empty() && !is_utf8(text)) text.remove_suffix(1);
  return std::string(text);
}

}  // namespace

result<extracted_file> read_extract_answer(const embedding_provider& p, std::string_view body) {
  constexpr std::size_t warnings_max = 16, label_bytes_max = 64;
  json_parser parser;
  const auto root = parser.parse(body);
  if (!root) return provider_failed(p, "its answer is not JSON");
  extracted_file file;
  file.error = short_string((*root)["error"]);
  file.reason = short_string((*root)["reason"]);
  if (!file.error.empty() && !file.reason.empty()) return file;
  const auto text = (*root)["text"];
  if (!text.is_string() || !file.error.empty()) return provider_failed(p, "its answer has no text");
  file.text = text.as_string();
  // Only the pages of a text that has a form feed are numbered.
  if (const auto paged = (*root)["paged"]; paged.is_bool() && paged.as_bool()) file.text += '\f';
  file.title = short_string((*root)["title"]);
  if (const auto labels = (*root)["page_labels"]; labels.is_array())
    for (const auto label : labels.as_array())
      file.page_labels.push_back(short_string(json_value(label), label_bytes_max));
  if (const auto warnings = (*root)["warnings"]; warnings.is_array())
    for (const auto element : warnings.as_array())
      if (file.warnings.size() < warnings_max) file.warnings.push_back(short_string(json_value(element)));
  return file;
}

}  // namespace waggle
