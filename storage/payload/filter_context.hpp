#pragma once
// What the meaning of a filter depends on besides its JSON: the API that received it, and the collection.
// A value; any thread.
#include <string>
#include <string_view>
#include <vector>

#include "storage/payload/path.hpp"
#include "storage/payload/tokenizer.hpp"

namespace waggle {

struct filter_context {
  /// A key with a declared index.
  struct field {
    payload_path path;
    std::string key;
    std::string schema;  ///< JSON
    std::string type;
    tokenizer tokens;  ///< of a text or uuid index
  };

  tokenizer words;                       ///< splits text in the native dialect
  std::string vector_name;               ///< empty for the unnamed vector
  analyzer_factory analyzers = nullptr;  ///< set in the Qdrant dialect only
  std::vector<field> fields;             ///< likewise
  bool from_peer = false;                ///< another node, possibly of an older release, has accepted the filter

  /// The context of the collection with these notes: in the Qdrant dialect, or in the native one if `analyzers` is
  /// null.
  static filter_context of_collection(std::string_view notes, tokenizer words, analyzer_factory analyzers);

  bool is_qdrant() const { return analyzers != nullptr; }
};

/// The name of the vector of the collection with these notes.
std::string vector_name_in(std::string_view notes);

}  // namespace waggle
