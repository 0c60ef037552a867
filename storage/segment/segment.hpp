#pragma once
// A sealed segment: immutable rows in a mapped file, proven sound when it was opened. Reads stay in bounds if it is
// damaged later (ADR 0091). Shared by the shard that owns it, its views and running searches; any thread. The file may be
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

class block_cache;
class byte_reader;
class checked_graph;
class coded_bounds;
class paged_sections;
class row_checksums;
struct saved_container;
struct saved_graph;
struct segment_file;

/// Bytes of a segment that are or may be in memory, by what they serve.
struct segment_bytes {
  std::uint64_t vectors = 0;
  std::uint64_t payload = 0;
  std::uint64_t index = 0;  ///< everything else: ids, seqs, norms, postings, sparse vectors, graph, codes, values, what is made of them in memory
};

/// How the vectors of a space are to be in memory; `of_default` is the default vector's.
encoding encoding_for(const vector_space& stored, encoding of_default, std::span<const vector_space> declared);

/// The rows that have a vector of one space are a segment of their own inside the file's. Its `row` is the whole point, as the file's
/// segment has it; its `vectors`, `graph` and `sparse` are the space's.
class segment final : public row_source, private named_vector_source {
 public:
  const std::vector<std::unique_ptr<segment>>& spaces() const { return spaces_; }
  /// Of one of `spaces`: with the parameters that its graph was built with.
  const vector_space& space() const { return space_; }
  /// False: `vectors` is empty, and the default vectors that there are lie in one of `spaces`.
  bool has_default_column() const { return vectors_.data != nullptr || (rows() == 0 && !header().extended); }
  std::optional<std::size_t> find(seq_no seq) const;
  /// Its number in the file's segment.
  std::size_t row_in_file(std::size_t number) const { return whole_ ? rows_in_whole_[number] : number; }
  /// For a payload index. Valid until this thread's next call.
  std::string_view indexed_payload(std::size_t number) const;
  /// Of the file's segment.
  std::size_t payload_bytes() const { return (whole_ ? whole_ : this)->payload_bytes_.size(); }
  /// Of one of `spaces`.
  vector_view vector_at(std::size_t number) const;
  const segment_header& header() const { return layout_.header; }
  std::size_t rows() const { return static_cast<std::size_t>(layout_.header.rows); }
  std::span<const std::uint64_t> seqs() const { return seqs_; }

  row_fields row(std::size_t number) const override { return paged_ ? partial_row(number, row_parts::all) : unread_row(number); }
  row_fields partial_row(std::size_t number, row_parts parts) const override;
  std::span<const float> read_floats(std::span<const float> unread, std::vector<float>& buffer) const override;
  /// Null unless vectors, payloads and level 0 of the graph stay on disk, where they must not be read in place.
  const paged_sections* paged() const { return paged_.get(); }
  /// Paged by its index file, without codes, until the whole file has been read (ADR 0141).
  bool is_cold() const { return cold_; }
  /// On the heap, without a file.
  bool is_packed() const { return file_->path().empty(); }
  /// As `segment_file::identity`.
  std::uint32_t identity() const { return identity_; }
  /// The `signature_of` the payload indexes in its index file. None if it was opened without one, or with other codes.
  const std::optional<std::string>& saved_indexes() const { return saved_indexes_; }
  /// Of all rows: ids, payloads and vectors. Not of a segment with spaces.
  std::uint64_t row_bytes() const;
  const document_terms* terms(std::size_t) const override { return nullptr; }

  vector_block vectors() const { return vectors_; }
  /// Null when the segment is scanned exactly.
  const graph_view* graph() const { return graph_ ? &*graph_ : nullptr; }
  /// The graph as searches use it; null without one. Its groups of duplicates are in the order of their ids.
  const checked_graph* checked() const { return checked_.get(); }
  /// What speeds up the exact scan of a segment that is too small for a graph; else null.
  const coded_bounds* bounds() const { return bounds_.get(); }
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
  /// After a merge has copied it: only what searches read again stays resident.
  void drop_pages() const { file_->drop_pages(); }
  /// False: it has to be written again for that. Opened all the same, it is so as `sq8`.
  bool opens_as(encoding how) const { return how != encoding::pq || !graph_ || vectors_.measure == metric::manhattan || layout_.find(section::product_codes); }
  /// As it was opened.
  encoding vectors_as() const { return vectors_as_; }
  const mapped_file& mapping() const { return *file_; }
  /// For good: the file has to be opened again, even if it was patched.
  bool damaged() const { return file_->guard().damaged(); }
  /// Not of a paged one.
  const row_checksums& checksums() const { return *checksums_; }

 private:
  friend result<std::shared_ptr<segment>> open_segment(const segment_file&, const shard_key&, metric, std::uint32_t, encoding,
                                                       std::span<const vector_space>);
  friend class segment_checker;
  segment(std::shared_ptr<const mapped_file> file, std::shared_ptr<const paged_sections> paged, segment_layout layout, encoding vectors_as)
      : file_(std::move(file)), paged_(std::move(paged)), layout_(std::move(layout)), vectors_as_(vectors_as) {}
  /// Checks its container and makes what is kept in memory.
  result<void> load(const std::string& path, byte_reader& stored_indexes, const saved_container* saved);
  result<void> take_stored_index(byte_reader& indexes);
  void take_saved_graph(const saved_graph& saved);
  std::uint64_t paged_bytes() const;
  row_fields unread_row(std::size_t number) const;
  std::optional<vector_view> find_named(seq_no row, std::string_view name) const override;
  std::vector<vector_view> all_named(seq_no row) const override;
  sparse_view sparse_at(std::size_t number) const;
  void check_graph(const saved_graph* saved);
  void encode_bounds(const std::string& path);
  void leave_on_disk(const std::string& path);
  /// All but the vectors that are left on disk.
  result<void> lock() const;
  std::string_view floats() const { return layout_.find(section::vectors).value_or(std::string_view()); }
  std::string_view links() const { return *layout_.find(section::graph_level0); }

  std::shared_ptr<const mapped_file> file_;
  std::shared_ptr<const paged_sections> paged_;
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
  std::shared_ptr<const row_checksums> checksums_;
  std::unique_ptr<row_codes> codes_;  ///< only beside a graph, where they keep the order
  std::shared_ptr<const checked_graph> checked_;
  std::shared_ptr<const coded_bounds> bounds_;
  encoding vectors_as_;
  std::optional<stored_rows> stored_;  ///< of vectors that are not to be in memory
  std::vector<std::unique_ptr<segment>> spaces_;
  const segment* default_space_ = nullptr;  ///< among them
  const segment* whole_ = nullptr;          ///< of a space: the file's segment
  std::vector<std::uint32_t> rows_in_whole_;
  vector_space space_;
  std::span<const std::uint64_t> vector_offsets_;
  std::span<const float> multivectors_;
  bool cold_ = false;
  bool probed_ = false;  ///< its graph's calibration was not saved
  std::uint32_t identity_ = 0;
  std::optional<std::string> saved_indexes_;
};

/// Maps the file and checks owner, collection, shard, metric, dimension, every checksum, every bound and every float.
/// Errors: not_found; io_error; corrupt_data for anything that does not hold, with the section's name in log_text.
/// Reads the whole file once: for a background thread. Where the codes of `vectors_as` lose the order of near rows, the next finer
/// ones are taken, and at last the floats. Those of a sealed file are in memory always.
/// With `blocks`, a file of version 3 is paged instead (segment_file.hpp), and has the codes that it was written with.
result<std::shared_ptr<segment>> open_segment(const std::string& path, const shard_key& expected, metric measure,
                                              std::uint32_t dimension, encoding vectors_as = encoding::none,
                                              std::span<const vector_space> declared = {}, const std::shared_ptr<block_cache>& blocks = nullptr);
result<std::shared_ptr<segment>> open_segment(const segment_file& file, const shard_key& expected, metric measure, std::uint32_t dimension,
                                              encoding vectors_as, std::span<const vector_space> declared);
/// From now on, in this process: what is opened stays resident. Where the system refuses that, a warning is logged. Any thread.
void lock_segments_in_memory();

}  // namespace waggle
