#pragma once
// The operations by which the writes of points reach both versions of a document (ADR 0113). Each is bound to the
// versions that were read. Pure; any thread.
#include <functional>
#include <string>
#include <vector>

#include "actors/versions/stored_document.hpp"
#include "storage/log/operation.hpp"

namespace waggle::documents {

/// Whether it has a pending version, or searches see chunks of a document.
bool is_document(const stored_document& stored);
/// Whether the node has stored chunks of a text or document under other ids than its own.
bool has_generated_chunks(const stored_document& stored);
/// The ids and payloads that the chunks of the pending version will have.
std::vector<point> pending_points(const stored_document& stored);

struct metadata_edit {
  /// Makes a chunk's new payload from its stored one.
  std::function<result<std::string>(std::string_view payload)> apply;
  bool replaces = false;  ///< its payloads need not have a chunk's own members
  std::size_t payload_bytes_max = 0;
};
/// Changes the metadata of both versions of what `is_document`. Chunks that stay as they are get no operation.
result<std::vector<operation>> plan_metadata_edit(const stored_document& stored, const metadata_edit& edit);

document_op plan_deletion(const stored_document& stored);
/// Deletes what searches see. The pending version gets copies of the chunks that it shares with that.
document_op plan_withdrawal(const stored_document& stored);

}  // namespace waggle::documents
