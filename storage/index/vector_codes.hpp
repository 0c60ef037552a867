#pragma once
// 8-bit codes of a block's rows: a quarter of the memory that a graph walk reads, and cheaper distances. They only say
// which rows are near; whoever returns rows computes their distances from the floats. Immutable once made; any thread.
//
//   code = round((x - centre) / step), -127..127     x: the row, turned (`rotation`), of unit length for cosine
//
// The centre (the median of each dimension) and the step (one for all) are measured on a sample of the block. One row in
// a hundred has values that are cut, so that outliers don't cost the others their precision. For dot products,
// where the longest rows are what is looked for, each row has a step of its own and nothing is cut.
//
// Cosines are compared as distances between unit vectors: what rounding adds to those is the smaller the nearer two rows are, to a product it is not.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "storage/index/aligned_array.hpp"
#include "storage/index/four_bit_codes.hpp"
#include "storage/index/kernels.hpp"
#include "storage/index/rotation.hpp"
#include "storage/index/row_codes.hpp"
#include "storage/index/row_sketch.hpp"
#include "storage/types.hpp"

namespace waggle {

class byte_reader;
class byte_writer;
struct graph_view;
struct vector_block;

class vector_codes final : public row_codes {
 public:
  /// Sums of longer rows would not fit an integer.
  static constexpr std::size_t dimension_max = 32768;
  /// In a graph search of so many short rows, reading a row's norm misses the cache and takes longer than computing it.
  static constexpr std::size_t recompute_norms_rows_min = 1 << 19, recompute_norms_dimension_max = 128;

  /// Reads all of `block`, whose dimension is at most `dimension_max`; keeps nothing of it.
  explicit vector_codes(const vector_block& block);
  /// From what `write` wrote for this block. Of no use unless `stored` is ok afterwards.
  vector_codes(const vector_block& block, byte_reader& stored);
  void write(byte_writer& out) const;
  /// For codes that will be scanned: makes their sketch, if they are worth one. Before anybody searches them.
  void sketch(metric measure);
  /// For codes that `graph` will be searched by: adds 4-bit codes, if probe searches can use them. `block` has these codes. Before anybody searches them.
  void add_four_bits(const graph_view& graph, const vector_block& block);

  std::size_t count() const { return count_; }
  std::unique_ptr<row_distances> distances_from(const prepared_query& query) const override;
  std::size_t row_bytes() const override { return row_bytes_; }
  const std::int8_t* row(std::uint32_t r) const { return codes_.data() + std::size_t{r} * row_bytes_; }
  std::size_t sketch_row_bytes() const override { return sketch_ ? sketch_->row_bytes() : 0; }
  bool has_four_bits() const { return four_bits_.has_value(); }
  std::size_t bytes() const override;

 private:
  friend class coded_query;
  /// The row as it is coded, before rounding.
  void turn(const vector_block& block, std::size_t row, float* out) const;
  void measure(const vector_block& block, std::vector<float>& turned);
  void encode(const vector_block& block, const float* turned, std::size_t row);

  std::size_t count_, row_bytes_;  ///< of a row: its dimension, filled up with zeros to a multiple of `code_lanes`
  float steps_per_unit_ = 0;
  bool recompute_norms_ = false;
  float common_length_ = 0;  ///< dot: the length of the rows if they all have about the same, else 0
  rotation rotation_;
  aligned_array<float> centre_;
  aligned_array<float> row_numbers_;  ///< dot: each row's step; else the sum of its codes' squares
  aligned_array<std::int8_t> codes_;
  std::optional<row_sketch> sketch_;
  std::optional<four_bit_codes> four_bits_;
};

/// A query beside the codes of one block. One search owns one.
class coded_query final : public row_distances {
 public:
  coded_query(const vector_codes& codes, const prepared_query& query);
  void distances_to(const std::uint32_t* rows, std::size_t count, float* out) const override;
  void prefetch(const std::uint32_t* rows, std::size_t count) const override;
  void distances_before(const std::uint32_t* rows, std::size_t count, std::span<const std::uint32_t> next, float* out) const override;
  std::optional<float> origin() const override { return origin_; }
  /// By what rounding adds; a row whose values were cut may be nearer.
  std::optional<float> least(const neighbor& n) const override;
  std::unique_ptr<sketch_query> sketched() const override;
  /// The number that a row at this exact distance is expected to have. Infinity without an origin.
  float number_at(float distance) const;
  /// None where the codes have no 4-bit ones.
  std::optional<four_bit_query> by_four_bits() const;

 private:
  const vector_codes& codes_;
  const metric measure_;
  const kernels::code_fn measure_rows_ = best_kernels().code_distances;
  code_rows rows_, walked_rows_;
  std::optional<float> origin_;
  /// For dot: the distance of the centre, what 1 of a row's number adds to it, and the query's length.
  float at_centre_ = 0, unit_ = 0, length_ = 0;
  code_query values_;
};

}  // namespace waggle
