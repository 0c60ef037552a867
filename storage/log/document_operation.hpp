#pragma once
// The log operation that changes a document (ADR 0113). Pure values; any thread.
#include <cstdint>
#include <string>
#include <vector>

#include "storage/types.hpp"

namespace waggle {

/// Writes and deletes points of one document, all or none: `<id>` and `<id>#<digits>`. Its items fail with
/// PRECONDITION_FAILED unless the document is as it was read. The tenant is metered for the difference that it makes,
/// so a chunk that moves to another id counts once.
struct document_op {
  std::string id;
  std::uint64_t read_versions = 0;  ///< see `add_version`
  /// `expires_ms` is 0 or a `chunk_stage`. A staged chunk without a vector gets a placeholder.
  std::vector<point> chunks = {};
  std::vector<std::string> deleted = {};
  std::uint32_t embedded_texts = 0;  ///< at most one for each chunk

  /// One for the document, and one for each text that the entry meters.
  std::size_t items() const { return std::size_t{1} + embedded_texts; }
};

}  // namespace waggle
