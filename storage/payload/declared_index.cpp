#include "storage/payload/declared_index.hpp"

#include "base/json.hpp"

namespace waggle {

std::vector<declared_index> declared_indexes(std::string_view notes, tokenizer words) {
  std::vector<declared_index> out;
  if (notes.empty()) return out;
  json_parser parser;
  const auto root = parser.parse(notes);
  if (!root || !(*root)["indexes"].is_object()) return out;
  for (const auto [key, value] : (*root)["indexes"].as_object()) {
    const json_value schema(value), type = schema.is_object() ? schema["type"] : schema;
    out.push_back({std::string(key), type.is_string() && type.as_string() == "text" ? words : nullptr});
  }
  return out;
}

}  // namespace waggle
