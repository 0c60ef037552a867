#pragma once
// Writes a segment file from rows of any sources. Blocking and CPU-bound (graph): for a background thread.
#include <atomic>
#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "base/error.hpp"
#include "storage/index/encoding.hpp"
#include "storage/payload/declared_index.hpp"
#include "storage/segment/row_source.hpp"
#include "storage/segment/segment_format.hpp"
#include "storage/segment/text_section.hpp"
#include "storage/text/analysis.hpp"

namespace waggle {

struct earlier_graph;
class link_reuse;
class segment;

/// A row to be written. The source outlives the call.
struct picked_row {
  const row_source* source;
  std::uint32_t number;
};

struct segment_plan {
  shard_key key;
  metric measure = metric::cosine;
  std::uint32_t dimension = 0;
  seq_range range;                   ///< every row's seq lies in it
  std::optional<hnsw_params> graph;  ///< absent: no graph
  const earlier_graph* earlier = nullptr;  ///< of some of the rows, if `reuse` has no graph of the default column
  bool product_codes = false;              ///< beside the graph
  /// Those that are dense get a graph, if they have `graph_rows_min` rows. Without a name: the default vector, where some rows lack it.
  std::span<const vector_space> indexed = {};
  std::size_t graph_rows_min = 0;
  std::span<const segment* const> sources = {};  ///< files with some of the rows
  text_analysis analysis = {};
  /// A graph is saved beside the file each time at least so many more rows are linked, and continues from what was saved. 0: neither.
  std::size_t checkpoint_rows = 0;
  link_reuse* reuse = nullptr;  ///< is asked once for each graph
  std::span<const indexed_text> texts = {};  ///< of any of the rows' sources
  /// Set: the file gets a trailer, so that it can be paged, with these codes for the default vector and those of `indexed` for the others.
  std::optional<encoding> paged_as = std::nullopt;
  std::span<const declared_index> payload_indexes = {};  ///< are stored in the trailer
};

/// Whether files in this directory are encrypted, and so are held on the heap.
bool holds_files_in_memory(const std::string& directory);
/// What the build of an encrypted file with a trailer keeps decrypted, of so many bytes of vectors.
std::uint64_t build_cache_bytes(std::uint64_t vector_bytes);

/// Rows by ascending seq, whose default vectors have one dimension and metric. The file appears under `path` whole and durable, or not at
/// all. The same rows and plan give the same bytes, unless a graph continues from a checkpoint. Errors: storage_full, io_error, shutting_down (cancelled).
result<void> write_segment(const std::string& path, const segment_plan& plan, std::span<const picked_row> rows,
                           const std::atomic<bool>& cancel);
/// The same bytes in memory, of a plan without graphs and without a trailer.
result<std::string> encode_segment(const segment_plan& plan, std::span<const picked_row> rows, const std::atomic<bool>& cancel);

}  // namespace waggle
