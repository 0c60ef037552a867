#pragma once
// What the meaning of a filter depends on besides its conditions: the API that received it, and the collection
// (ADR 0055). A value; any thread.
#include <string>

#include "storage/payload/payload_index.hpp"

namespace waggle {

enum class filter_dialect : std::uint8_t {
  native,
  qdrant,
};

struct filter_context {
  tokenizer words;               ///< splits text in the native dialect
  std::string vector_name = {};  ///< empty for the unnamed vector
  filter_dialect dialect = filter_dialect::native;
  analyzer_factory analyzers = nullptr;  ///< not needed in the native dialect
  index_set indexes = {};                ///< empty in the native dialect
  bool from_peer = false;                ///< another node, possibly of an older release, has accepted the filter

  /// The type as which the key's values are read for that use.
  index_type type_for(const payload_path& path, index_use use) const {
    if (dialect != filter_dialect::qdrant) return index_type::none;
    const auto& index = indexes.find(path);
    return index && index->serves(use) ? index->type : index_type::none;
  }
};

}  // namespace waggle
