#pragma once
// The payload indexes that clients have declared for a collection: keys whose values a segment collects before it is searched. Pure; any thread.
#include <string>
#include <string_view>
#include <vector>

#include "storage/payload/tokenizer.hpp"

namespace waggle {

struct declared_index {
  std::string key;            ///< a `payload_path`
  tokenizer words = nullptr;  ///< of a text or uuid index: it has the words of the key's strings, and not those
  bool operator==(const declared_index&) const = default;
};

/// Those of a collection's notes, `{"indexes": {key: type or {"type": type}}}`. Other notes have none.
std::vector<declared_index> declared_indexes(std::string_view notes, tokenizer words, analyzer_factory analyzers = nullptr);

/// The type that an index's schema names, or "".
std::string_view index_type(const json_value& schema);
/// Null unless the index holds tokens. A text index gets `words` if `analyzers` is null or rejects its options, which release 0.1.0
/// stored unchecked.
tokenizer index_tokenizer(const json_value& schema, const tokenizer& words, analyzer_factory analyzers);

/// The JSON of the `indexes` member of a collection's notes, or "".
result<std::string> index_schemas_in(std::string_view notes);
/// The notes with that member replaced.
result<std::string> with_index_schemas(std::string_view notes, std::string_view schemas);

}  // namespace waggle
