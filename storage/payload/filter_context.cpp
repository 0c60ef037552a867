#include "storage/payload/filter_context.hpp"

#include <utility>

#include "base/json.hpp"
#include "storage/payload/declared_index.hpp"

namespace waggle {

filter_context filter_context::of_collection(std::string_view notes, tokenizer words, analyzer_factory analyzers) {
  filter_context out{.words = std::move(words), .analyzers = analyzers};
  // Nearly every collection has notes, and every request with a filter comes here.
  const auto mentions = [notes](std::string_view name) { return notes.find(name) != std::string_view::npos; };
  if (!mentions(R"("vector")") && !mentions(R"("indexes")")) return out;
  json_parser parser;
  const auto root = parser.parse(notes);
  if (!root) return out;
  if (const auto name = (*root)["vector"]; name.is_string()) out.vector_name = name.as_string();
  if (!analyzers || !(*root)["indexes"].is_object()) return out;
  for (const auto [key, value] : (*root)["indexes"].as_object()) {
    const json_value schema(value);
    if (auto path = payload_path::parse(key, "field_name"))
      out.fields.push_back({std::move(*path), std::string(key), schema.to_text(), std::string(index_type(schema)),
                            index_tokenizer(schema, out.words, analyzers)});
  }
  return out;
}

std::string vector_name_in(std::string_view notes) {
  return filter_context::of_collection(notes, {}, nullptr).vector_name;
}

}  // namespace waggle
