#pragma once
// One bit for each dimension of a block's rows: a thirty-second of the floats' memory. They say roughly which rows are near; whoever
// returns rows looks at many of those and computes their distances from the floats. Immutable once made; any thread.
//
//   bit = sign of (x - centre), turned (`rotation`)     x: the row, of unit length for cosine
//
// The rotation spreads what the rows differ in over all bits, and makes their errors alike. Beside its bits a row has two numbers, with which
// the estimate of a distance is right on average: Gao & Long, RaBitQ, arXiv 2405.12497.
#include <cstddef>
#include <cstdint>
#include <span>

#include "storage/index/aligned_array.hpp"
#include "storage/index/rotation.hpp"
#include "storage/index/row_codes.hpp"
#include "storage/types.hpp"

namespace waggle {

class byte_reader;
class byte_writer;
struct vector_block;

class binary_codes final : public row_codes {
 public:
  /// Reads all of `block`; keeps nothing of it.
  explicit binary_codes(const vector_block& block);
  /// From what `write` wrote for this block. Of no use unless `stored` is ok afterwards.
  binary_codes(const vector_block& block, byte_reader& stored);
  void write(byte_writer& out) const;

  std::size_t count() const { return count_; }
  /// About the squared distance between two rows of a block with this metric; under cosine, between their directions.
  float separation(std::uint32_t a, std::uint32_t b, metric measure) const;
  std::unique_ptr<row_distances> distances_from(const prepared_query& query) const override;
  std::size_t row_bytes() const override { return row_words_ * sizeof(std::uint64_t); }
  std::size_t reach() const override { return 2; }
  std::size_t bytes() const override { return words_.size() * sizeof(std::uint64_t) + centre_.size() * sizeof(float) + rotation_.bytes(); }

 private:
  friend class binary_query;
  const std::uint64_t* row(std::uint32_t r) const { return words_.data() + std::size_t{r} * row_words_; }
  /// What a row has beside its bits: distance = shift of the query + offset + scale * (product of the row's signs and the turned query).
  struct numbers {
    float offset, scale;
  };
  numbers numbers_of(std::uint32_t r) const;
  void turn(std::span<float> x) const;
  void encode(const vector_block& block, std::size_t row, std::span<float> turned);

  std::size_t count_, lanes_;  ///< the dimension, filled up to a multiple of `bit_lanes`
  std::size_t row_words_;      ///< the bits, and a word with the two numbers
  aligned_array<float> centre_;
  rotation rotation_;
  aligned_array<std::uint64_t> words_;
};

/// A query beside the codes of one block. One search owns one.
class binary_query final : public row_distances {
 public:
  binary_query(const binary_codes& codes, const prepared_query& query);
  /// out[i] = about the distance to rows[i], i < count.
  void distances_to(const std::uint32_t* rows, std::size_t count, float* out) const override;
  void prefetch(const std::uint32_t* rows, std::size_t count) const override { prefetch_rows(codes_.row(0), codes_.row_bytes(), rows, count); }
  /// Of a row at about this distance: hardly one in forty is nearer.
  std::optional<float> least(const neighbor& n) const override;

 private:
  const binary_codes& codes_;
  float step_ = 0;    ///< of `values_`
  float shift_ = 0;   ///< the part of a distance that is the query's own
  float length_ = 0;  ///< of the query, from the centre
  aligned_array<std::uint8_t> values_;
};

}  // namespace waggle
