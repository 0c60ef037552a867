#pragma once
// The numbers in the ids of a document's chunks, which stay with their texts (ADR 0138). Pure; any thread.
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace waggle::documents {

/// Neighbouring chunks whose numbers count up.
struct number_run {
  std::uint64_t first = 0, count = 0;
};

/// As constructed, it numbers the chunks by their places, and gives an only chunk the document's id.
struct chunk_numbering {
  std::vector<number_run> runs = {};
  std::uint64_t next = 0;  ///< the document has used no number from here on; 0: none beyond its chunks' places
};

/// What makes a chunk of one version the same as a chunk of another.
struct chunk_identity {
  std::size_t text = 0, heading = 0;  ///< hashes

  chunk_identity(std::string_view content, std::string_view heading_path);
};

/// What a new version has to know of the one that it replaces.
struct used_numbers {
  struct chunk {
    chunk_identity identity;
    std::uint64_t number = 0;
  };
  std::vector<chunk> chunks = {};
  std::uint64_t next = 0;

  /// Ignores a chunk that has the document's own id.
  void add(std::string_view id, chunk_identity identity);
};

/// A chunk gets the number of an earlier one with its text, or else one that no text has had.
chunk_numbering number_chunks(std::span<const chunk_identity> chunks, const used_numbers& earlier);
/// By their places if the numbering, which a backup may have brought, does not fit so many chunks.
std::vector<std::string> chunk_ids(const std::string& document, const chunk_numbering& numbering, std::size_t chunks);

}  // namespace waggle::documents
