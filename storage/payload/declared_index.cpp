#include "storage/payload/declared_index.hpp"

#include "base/json.hpp"
#include "base/text_out.hpp"
#include "storage/payload/uuid.hpp"

namespace waggle {

std::vector<declared_index> declared_indexes(std::string_view notes, tokenizer words, analyzer_factory analyzers) {
  std::vector<declared_index> out;
  if (notes.empty()) return out;
  json_parser parser;
  const auto root = parser.parse(notes);
  if (!root || !(*root)["indexes"].is_object()) return out;
  for (const auto [key, value] : (*root)["indexes"].as_object())
    out.push_back({std::string(key), index_tokenizer(json_value(value), words, analyzers)});
  return out;
}

std::string_view index_type(const json_value& schema) {
  const auto type = schema.is_object() ? schema["type"] : schema;
  return type.is_string() ? type.as_string() : "";
}

tokenizer index_tokenizer(const json_value& schema, const tokenizer& words, analyzer_factory analyzers) {
  const auto type = index_type(schema);
  if (type == "uuid") return &uuid_tokens;
  if (type != "text") return {};
  if (!analyzers) return words;
  auto analyzer = analyzers(schema);
  return analyzer ? tokenizer(std::move(*analyzer)) : words;
}

result<std::string> index_schemas_in(std::string_view notes) {
  json_parser parser;
  const auto root = parser.parse(notes.empty() ? "{}" : notes);
  if (!root) return failure::internal("the notes of a collection are not JSON");
  return (*root)["indexes"].is_object() ? (*root)["indexes"].to_text() : std::string();
}

result<std::string> with_index_schemas(std::string_view notes, std::string_view schemas) {
  json_parser parser;
  const auto root = parser.parse(notes.empty() ? "{}" : notes);
  if (!root || !root->is_object()) return failure::internal("the notes of a collection are not a JSON object");
  std::string out;
  json_writer w(out);
  w.begin_object();
  for (const auto [key, value] : root->as_object())
    if (key != "indexes") w.member_raw(key, json_value(value).to_text());
  if (!schemas.empty()) w.member_raw("indexes", schemas);
  w.end_object();
  return out == "{}" ? std::string() : out;
}

}  // namespace waggle
