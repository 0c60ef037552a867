#pragma once
// A sealed segment: immutable rows in a mapped file, proven sound when it was opened, so that no later read has to
// check anything. Shared by the shard that owns it, its views and running searches; any thread. The file may be
// unlinked while the segment lives, not overwritten in place (`durable_file` never does).
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "base/error.hpp"
#include "storage/index/encoding.hpp"
#include "storage/index/graph_view.hpp"
#include "storage/index/packed_links.hpp"
#include "storage/index/vector_block.hpp"
#include "storage/payload/value_index.hpp"
#include "storage/segment/file_io.hpp"
#include "storage/segment/row_source.hpp"
#include "storage/segment/segment_format.hpp"
#include "storage/segment/stored_rows.hpp"
#include "storage/text/postings.hpp"
#include "storage/text/sparse_lists.hpp"

namespace waggle {

class checked_graph;

/// Bytes of a segment that are or may be in memory, by what they serve.
struct segment_bytes {
  std::uint64_t vectors = 0;
  std::uint64_t payload = 0;
  std::uint64_t index = 0;  ///< everything else: ids, seqs, norms, postings, sparse vectors, graph, codes, values, what is made of them in memory
};

class segment final : public row_source {
 public:
  const segment_header& header() const { return layout_.header; }
  std::size_t rows() const { return static_cast<std::size_t>(layout_.header.rows); }
  std::span<const std::uint64_t> seqs() const { return seqs_; }

  row_fields row(std::size_t number) const override;
  const document_terms* terms(std::size_t) const override { return nullptr; }

  vector_block vectors() const { return vectors_; }
  /// Null when the segment is scanned exactly.
  const graph_view* graph() const { return graph_ ? &*graph_ : nullptr; }
  /// The graph as searches use it; null without one. Its groups of duplicates are in the order of their ids.
  const checked_graph* checked() const { return checked_.get(); }
  /// Null when no row has text.
  const postings_view* text() const { return text_ ? &*text_ : nullptr; }
  /// Null when no row has a sparse vector.
  const sparse_lists* sparse() const { return sparse_ ? &*sparse_ : nullptr; }
  /// Rows by the values of their payloads.
  const value_index& values() const { return *values_; }
  segment_bytes bytes() const;
  /// The part of `bytes` that the kernel may drop and read from the file again.
  std::uint64_t evictable_bytes() const;
  /// After many rows' `vector` or `level0_list` was looked at: where those are on disk, they are in memory no longer.
  void let_go() const;
  /// False: it has to be written again for that. Opened all the same, it is so as `sq8`.
  bool opens_as(encoding how) const { return how != encoding::pq || !graph_ || layout_.find(section::product_codes); }
  /// As it was opened.
  encoding vectors_as() const { return vectors_as_; }

 private:
  friend result<std::shared_ptr<segment>> open_segment(const std::string&, const shard_key&, metric, std::uint32_t, encoding);
  friend class segment_checker;
  segment(mapped_file file, segment_layout layout, encoding vectors_as)
      : file_(std::move(file)), layout_(std::move(layout)), vectors_as_(vectors_as) {}
  void check_graph();
  void leave_on_disk(const std::string& path);
  /// All but the vectors that are left on disk.
  result<void> lock() const;
  std::string_view floats() const { return *layout_.find(section::vectors); }
  std::string_view links() const { return *layout_.find(section::graph_level0); }

  mapped_file file_;
  segment_layout layout_;
  std::span<const std::uint64_t> seqs_, id_offsets_, payload_offsets_, sparse_offsets_;
  std::span<const std::uint8_t> id_flags_;
  std::span<const std::uint32_t> sparse_indices_;
  std::span<const float> sparse_values_;
  std::string_view id_bytes_, payload_bytes_;
  vector_block vectors_;
  std::optional<postings_view> text_;
  std::optional<sparse_lists> sparse_;  ///< in memory, made when a search asks
  std::optional<graph_view> graph_;
  std::optional<packed_links> packed_;  ///< of links that are left on disk with the vectors
  std::optional<value_index> values_;
  std::unique_ptr<row_codes> codes_;  ///< only beside a graph, where they keep the order
  std::shared_ptr<const checked_graph> checked_;
  encoding vectors_as_;
  std::optional<stored_rows> stored_;  ///< of vectors that are not to be in memory
};

/// Maps the file and checks owner, collection, shard, metric, dimension, every checksum, every bound and every float.
/// Errors: not_found; io_error; corrupt_data for anything that does not hold, with the section's name in log_text.
/// Reads the whole file once: for a background thread. Where the codes of `vectors_as` lose the order of near rows, the next finer
/// ones are taken, and at last the floats. Those of a sealed file are in memory always.
result<std::shared_ptr<segment>> open_segment(const std::string& path, const shard_key& expected, metric measure,
                                              std::uint32_t dimension, encoding vectors_as = encoding::none);
/// From now on, in this process: what is opened stays resident. Where the system refuses that, a warning is logged. Any thread.
void lock_segments_in_memory();

}  // namespace waggle
