#pragma once
// The newest rows of a shard, in memory: appended in chunks that never move, so a view that was handed a row count
// reads without a lock while the writer appends behind it. The shard's writer owns it; const calls on rows below a
// published count: any thread. Frozen = the writer stopped appending; deletes go on.
#include <memory>
#include <vector>

#include "storage/shard/byte_arena.hpp"
#include "storage/shard/memory_lists.hpp"
#include "storage/shard/row_run.hpp"
#include "storage/text/document_terms.hpp"

namespace waggle {

class mutable_segment final : public row_run, private named_vector_source {
 public:
  /// Without `default_column` it also takes rows that lack the default vector.
  mutable_segment(metric measure, std::size_t dimension, std::size_t rows_max, bool default_column = true, text_analysis analysis = {});
  ~mutable_segment() override;

  /// `r.seq` is greater than every seq before; the vector has `dimension` floats, or none; not full().
  void append(waggle::row&& r, std::span<const declared_index> indexes = {});
  std::size_t rows() const { return rows_.load(std::memory_order_acquire); }
  bool full() const { return rows() == rows_max_; }
  std::vector<space_run> spaces() const override;
  bool has_default_column() const override { return dimension_ != 0; }

  row_fields row(std::size_t number) const override;
  const document_terms* terms(std::size_t number) const override;
  stretch stretch_at(std::size_t row) const override;
  const segment* file() const override { return nullptr; }
  const value_index& values() const override { return values_; }
  std::size_t shared_index_bytes() const override;
  const memory_lists* lists() const override { return &lists_; }
  std::uint32_t text_length(std::size_t row) const override;
  const text_analysis* analysis() const override { return &analysis_; }
  /// Writer only.
  run_bytes bytes() const override;

 private:
  struct chunk;
  /// Gives the next row its seq and its vector of `dimension_` floats. It counts once `rows_` has grown.
  chunk& begin_row(seq_no seq, std::span<const float> vector);
  void append_to_space(seq_no seq, std::size_t number, named_vector&& v);
  /// Of a space.
  std::optional<vector_view> vector_of(seq_no row) const;
  mutable_segment* next() const { return next_.load(std::memory_order_acquire); }
  std::optional<vector_view> find_named(seq_no row, std::string_view name) const override;
  std::vector<vector_view> all_named(seq_no row) const override;
  void store_deleted(std::size_t row, std::uint64_t at) override;
  chunk& chunk_for(std::size_t row) const { return *chunks_[row / chunk_rows_]; }

  metric measure_;
  std::size_t dimension_;  ///< of the vectors in its chunks, or 0
  std::size_t rows_max_;
  std::size_t chunk_rows_;
  std::atomic<std::size_t> rows_{0};
  // As long from the start as it can get: readers look at the slots they know while the writer fills the next one.
  std::vector<std::unique_ptr<chunk>> chunks_;
  byte_arena texts_;
  memory_lists lists_;
  run_bytes bytes_;
  // Its spaces are a list that only grows: readers follow `next_` from here while the writer appends.
  std::atomic<mutable_segment*> next_{nullptr};
  std::vector<std::unique_ptr<mutable_segment>> spaces_;  ///< owns them; the writer's
  const mutable_segment* whole_ = nullptr;                ///< of a space
  std::string name_;                                      ///< likewise
  vector_layout layout_;                                  ///< of a space; else of the default vector
  text_analysis analysis_;
  value_index values_;
};

}  // namespace waggle
