#pragma once
// What a collection is to Qdrant's clients, beside its configuration: kept with it as JSON.
#include <functional>
#include <map>
#include <string>

#include "net/qdrant/handlers.hpp"
#include "net/qdrant/points.hpp"
#include "storage/apply/records.hpp"

namespace waggle::qdrant {

struct collection_notes {
  vector_name vector;
  std::map<std::string, std::string> params;   ///< JSON of what was asked for and has no other place, by name: hnsw_config, on_disk_payload, …
  std::string metadata;                        ///< JSON object, or ""
  std::map<std::string, std::string> indexes;  ///< JSON of the schema, by key

  /// "" when there is nothing to keep. VALIDATION_ERROR: it could not be read again.
  result<std::string> text() const;
};
result<collection_notes> notes_of(const collection_record& record);

/// Changes the notes of the collection that the path names; gives back the position of the write. `change` is called again when
/// somebody else was faster.
boost::asio::awaitable<result<std::uint64_t>> change_notes(handler_context& c, std::function<result<void>(collection_notes&)> change);

}  // namespace waggle::qdrant
