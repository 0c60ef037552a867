#pragma once
// The notes of a collection as they are stored: one JSON object. For who changes, copies or shows them; requests for
// points use `collection_schema`. One thread at a time.
#include <string>
#include <string_view>

#include "base/json.hpp"

namespace waggle {

class notes_document {
 public:
  explicit notes_document(std::string_view notes);
  notes_document(const notes_document&) = delete;
  notes_document& operator=(const notes_document&) = delete;

  /// INTERNAL_ERROR unless the notes are empty or an object. They then have no members.
  result<void> check() const;
  json_value operator[](std::string_view member) const { return root_[member]; }
  /// The notes with one member replaced by `json`, or removed if that is empty.
  std::string with(std::string_view member, std::string_view json) const;

 private:
  json_parser parser_;
  json_value root_;
};

/// The JSON of the `indexes` member, or "".
result<std::string> index_schemas_in(std::string_view notes);
/// The notes with that member replaced.
result<std::string> with_index_schemas(std::string_view notes, std::string_view schemas);

}  // namespace waggle
