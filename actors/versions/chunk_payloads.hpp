#pragma once
// The payloads of a document's chunks (docs/internals/formats/documents.md). Pure; any thread.
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/versions/chunk_numbers.hpp"
#include "base/ids.hpp"
#include "base/json.hpp"
#include "storage/text/document_chunks.hpp"
#include "storage/types.hpp"

namespace waggle::documents {

/// What a version has beside its text.
struct version_info {
  std::string hash, source;
  std::string metadata;            ///< a compact JSON object, or ""
  chunk_numbering numbering = {};  ///< until it is published, when the ids of its points show it
};

struct chunk_draft : document_chunk {
  std::string hash = {};                       ///< of what the model gets; "" without a model
  const std::vector<float>* vector = nullptr;  ///< null: it has yet to be embedded
  std::string page_label = {};                 ///< all chunks of a version have one, or none
};

/// Chunks of the current version that the pending one has too.
struct kept_run {
  std::uint64_t index = 0, current_index = 0, count = 0;
};

/// The rest of a pending version, in the payload of its head.
struct pending_manifest {
  version_info info;  ///< its metadata is in the payload itself
  std::uint64_t chunks = 0;
  std::string text_digest;
  bool paged = false;
  std::vector<kept_run> kept;
  std::string error;          ///< why it has failed
  std::string replaces = {};  ///< a digest of the points that had its id when it was put, and were no document
};

/// A stored point of a document. Nothing is trusted: a client can edit a payload, or upload one in a backup.
struct stored_chunk {
  point data;
  std::string content, heading, context, hash, page_label;
  std::uint64_t index = 0, body = 0;
  seq_no version;

  explicit stored_chunk(point stored, seq_no seq = {});
  /// It refers to this chunk.
  chunk_draft draft() const;
};

/// Whether `page` and `page_label` are a chunk's own. Otherwise metadata may use these names.
struct page_members {
  bool number = false, label = false;
};
/// Whether chunks have a member of this name, so that metadata must not.
bool is_chunk_member(std::string_view name, page_members pages);
/// The node writes its own before `line`, and the metadata behind it.
page_members page_members_of(json_value payload);
bool has_pages(std::span<const chunk_draft> chunks);
/// A page without a label gets its number.
void label_pages(std::span<chunk_draft> chunks, std::span<const std::string> labels);
/// Those of the pages on which a chunk begins, and "" for the others.
std::vector<std::string> page_labels_of(std::span<const chunk_draft> chunks);

std::vector<chunk_identity> identities_of(std::span<const chunk_draft> chunks);

/// The leading zero keeps it apart from `chunk_ids`.
std::string staged_id(const std::string& document, std::size_t index);
/// The staged chunk that has the manifest. It waits until the version is published.
std::string head_id(const std::string& document);
/// Of a published or a staged chunk.
std::string_view document_of(std::string_view chunk);

std::vector<std::string> payloads_of(const std::string& document, const version_info& info,
                                     std::span<const chunk_draft> chunks);
/// `payload` with what a staged chunk needs beside it. `manifest`: of the head.
std::string staged_payload(std::string_view payload, std::uint64_t body, const pending_manifest* manifest);
std::optional<pending_manifest> manifest_in(std::string_view payload);

struct published_version {
  version_info info;
  std::uint64_t chunks = 0;
};
/// None unless the payload is that of a document's first chunk.
std::optional<published_version> version_in(std::string_view payload);
/// Of any chunk, as a compact JSON object.
std::string metadata_of_chunk(std::string_view payload);

}  // namespace waggle::documents
