#pragma once
// What a node has derived from a segment file, saved beside it so that the next load need not derive it again
// (ADR 0141, docs/internals/formats/index-file.md). It is a cache: one that is missing or damaged costs only time.
// Blocking; any thread.
#include <atomic>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/error.hpp"
#include "storage/index/checked_graph.hpp"
#include "storage/payload/saved_column.hpp"
#include "storage/segment/segment_format.hpp"

namespace waggle {

class segment;

struct saved_graph {
  std::uint64_t code_bytes = 0;  ///< tells apart the codes that a graph may be calibrated with
  std::uint64_t reach = 1;       ///< of those codes
  duplicate_rows duplicates;
  checked_graph::calibration calibration;
};

struct saved_container {
  std::optional<saved_graph> graph;
  saved_columns columns;
};

struct index_file {
  std::vector<std::uint32_t> block_checksums;  ///< none of an encrypted segment
  std::string text_notes;
  std::string declared;  ///< the `signature_of` the payload indexes that were declared
  std::vector<saved_container> containers;
};

/// Of a name or a path.
std::string index_file_of(const std::string& segment_file);

/// `identity` and `containers` are the segment file's. None if there is no sound index file of that very segment.
std::optional<index_file> read_index_file(const std::string& segment_path, std::uint32_t identity,
                                          std::span<const segment_layout> containers);

/// Of a mapped segment whose payload indexes are complete. It verifies the segment file: CORRUPT_DATA marks it as
/// damaged.
result<void> write_index_file(const segment& of, std::span<const declared_index> indexes,
                              const std::atomic<bool>& cancel);

}  // namespace waggle
