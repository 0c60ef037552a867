#pragma once
// The numbers in the ids of a document's chunks, which stay with their texts (ADR 0138). Pure; any thread.
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace waggle::documents {

/// What makes a chunk of one version the same as a chunk of another.
struct chunk_identity {
  std::uint64_t text = 0, heading = 0;  ///< hashes

  chunk_identity(std::string_view content, std::string_view heading_path);
};

struct numbered_chunk {
  chunk_identity identity;
  std::optional<std::uint64_t> number;  ///< none if it has the document's id

  numbered_chunk(std::string_view id, chunk_identity of_text);
};

/// Neighbouring chunks whose numbers count up.
struct number_run {
  std::uint64_t index = 0, first = 0, count = 0;
};

/// None for a first version, whose chunks are numbered by their places. In a later one, a chunk outside these runs has
/// the number that its identity gives. An only chunk without a run has the document's id.
using chunk_numbering = std::optional<std::vector<number_run>>;

/// A chunk keeps the number of an earlier one with its text.
chunk_numbering number_chunks(std::span<const chunk_identity> chunks, std::span<const numbered_chunk> earlier);
/// They differ, whatever numbering a backup has brought.
std::vector<std::string> chunk_ids(const std::string& document, const chunk_numbering& numbering,
                                   std::span<const chunk_identity> chunks);

}  // namespace waggle::documents
