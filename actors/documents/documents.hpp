#pragma once
// What a client can do with documents (ADR 0113): typed operations, like those of actors/operations.
#include <optional>
#include <string>
#include <vector>

#include "actors/operations/context.hpp"
#include "actors/versions/stored_document.hpp"

namespace waggle::documents {

using ops::reply;

inline constexpr std::size_t text_bytes_max = std::size_t{16} << 20;
/// A chunk's id adds `#` and up to eight digits.
inline constexpr std::size_t id_bytes_max = 247;
inline constexpr std::size_t page_label_bytes_max = 64;

struct document_input {
  std::string id, text;
  version_info info;  ///< without a hash, it gets the SHA-256 of the text
  text_syntax syntax = text_syntax::markdown;
  std::optional<failure> invalid;
  std::string metadata_patch = {};            ///< unless "", its metadata is the stored one with this RFC 7396 patch
  bool replaces = true;                       ///< else CONFLICT if its id has a point, or a version with another hash
  std::string initial_metadata = {};          ///< what the patch applies to if no document has the id
  std::vector<std::string> page_labels = {};  ///< as printed, from the first page on
  std::optional<std::vector<numbered_chunk>> follows =
      {};  ///< the ids to keep, if they are those of another collection
};

struct put_outcome {
  std::optional<failure> error;
  bool changed = false;
  std::size_t chunks = 0, chunks_to_embed = 0;
};

/// One outcome for each document, whose ids differ. An invalid one fails alone; a quota refuses all.
/// QUEUE_FULL while the collection's backlog is at its limit.
reply<std::vector<put_outcome>> put_documents(ops::context& c, const std::string& collection,
                                              std::vector<document_input>& documents);
/// An RFC 7396 merge patch of the metadata of both its versions. VECTOR_NOT_FOUND.
reply<void> patch_metadata(ops::context& c, const std::string& collection, const std::string& id, json_value patch);
/// Both its versions. VECTOR_NOT_FOUND.
reply<void> delete_document(ops::context& c, const std::string& collection, const std::string& id);

enum class document_status : std::uint8_t { ready, pending, failed };

/// Of the version that was put last.
struct document_summary {
  std::string id;
  document_status status = document_status::ready;
  bool searchable = false;  ///< this version or an earlier one
  version_info info;
  std::uint64_t chunks = 0;
  std::string error;
};

struct whole_document : document_summary {
  std::size_t chunks_to_embed = 0;
  std::optional<std::string> text;  ///< none if chunks are missing
};
/// Waits up to `wait_ms` while it is pending. VECTOR_NOT_FOUND.
reply<whole_document> get_document(ops::context& c, const std::string& collection, const std::string& id, int wait_ms);

struct document_page {
  std::vector<document_summary> documents;
  std::string next;  ///< the `after` of the next page; "" at the end
};
reply<document_page> list_documents(ops::context& c, const collection_reader& with_views, const std::string& after,
                                    std::size_t limit);

/// Waits up to `wait_ms` for at most `chunks_max` chunks to be left.
reply<backlog> await_backlog(ops::context& c, const std::string& collection, std::uint64_t chunks_max, int wait_ms);

failure document_not_found(const std::string& id);

}  // namespace waggle::documents
