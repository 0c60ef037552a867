#pragma once
// A document as its shard has it. The reads block, and wait for other nodes if the collection is distributed.
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/versions/chunk_payloads.hpp"

namespace waggle {
class collection_reader;
}

namespace waggle::documents {

struct stored_document {
  std::string id;
  std::uint64_t versions = 0;  ///< for `document_op::read_versions`
  std::size_t bytes = 0;
  std::vector<std::string> point_ids;  ///< of all its points, expired ones too
  /// What searches see, in order. It may be a text or a point that was not written as a document.
  std::vector<stored_chunk> current;
  std::vector<stored_chunk> staged;
  std::optional<pending_manifest> pending;  ///< none without a valid head

  /// None unless `current` is a document. One whose first chunk is gone has its metadata, but no hash, source or count
  /// of chunks.
  std::optional<published_version> published() const;
};

/// A chunk whose vector is damaged comes without it.
result<stored_document> read_document(const collection_reader& reader, const std::string& id);
/// The manifest of its pending version, without reading the other chunks.
result<std::optional<pending_manifest>> read_manifest(const collection_reader& reader, const std::string& id);

struct backlog {
  std::uint64_t documents = 0, chunks = 0;  ///< that wait for the model
  std::uint64_t failed = 0;                 ///< documents
};
result<backlog> read_backlog(const collection_reader& reader);
/// Those with a chunk among each shard's oldest `chunks` waiting ones. The shards take turns.
result<std::vector<std::string>> waiting_documents(const collection_reader& reader, std::size_t chunks);
/// The ids of all documents with a pending or failed version.
result<std::vector<std::string>> unpublished_documents(const collection_reader& reader);

}  // namespace waggle::documents
