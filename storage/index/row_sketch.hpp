#pragma once
// One bit for each of a row's 8-bit codes, laid out for scans: it tells at a sixth of their memory which rows can't be near, and a scan leaves out nearly all.
// Immutable once made; any thread.
//
//   distance = offset - weight * factor * (code · query)     code · query is about scale * (signs · query), both turned once more
//
// The estimate and its error are RaBitQ's (Gao & Long, arXiv 2405.12497). A row is in reach unless it would be too far even if the estimate were 2.5 standard
// deviations off. Products with signs are looked up for 64 rows at once, four bits at a time (André et al., PQ Fast Scan, VLDB 2015).
#include <cstddef>
#include <cstdint>
#include <span>

#include "storage/index/aligned_array.hpp"
#include "storage/index/kernels.hpp"
#include "storage/index/rotation.hpp"
#include "storage/index/top_k.hpp"

namespace waggle {

class row_sketch {
 public:
  /// Fewer rows are scanned soon enough without; one rotation leaves patterns in shorter ones; sums of longer ones would not fit 16 bits.
  static constexpr std::size_t rows_min = 8192, dimension_min = 48, lanes_max = 4096;

  /// Room for so many rows of `lanes` codes, a multiple of `code_lanes`.
  row_sketch(std::size_t rows, std::size_t lanes);
  /// Of these rows of `whole`. Calls `work_limit::check`.
  row_sketch(const row_sketch& whole, std::span<const std::uint32_t> rows);
  /// Once for each row. `factor` >= 0.
  void set(std::size_t row, const std::int8_t* codes, float offset, float factor);
  std::size_t row_bytes() const { return lanes_ / 8 + sizeof(std::uint32_t); }
  std::size_t bytes() const { return groups_.size() + rotation_.bytes(); }

 private:
  friend class sketch_query;
  /// In `groups_`: where the row's bits begin, `sketch_rows` bytes apart, and where its two numbers are.
  std::size_t bits_at(std::size_t row) const { return row / sketch_rows * sketch_rows * row_bytes() + sketch_place(row % sketch_rows); }
  std::size_t numbers_at(std::size_t row) const {
    return (row / sketch_rows * row_bytes() + lanes_ / 8) * sketch_rows + row % sketch_rows * sizeof(std::uint32_t);
  }

  std::size_t lanes_;
  rotation rotation_;
  aligned_array<std::uint8_t> groups_;  ///< as `kernels::sketch_fn` reads them
};

/// A query beside a sketch, which outlives it. One search owns one.
class sketch_query {
 public:
  /// `weight` >= 0.
  sketch_query(const row_sketch& sketch, const code_query& query, float weight);
  /// The distance that each of the `sketch_rows` rows of this group has at least, nearly always, as a `kernels::sketch_fn` tells it. `of` is `whole()` or an excerpt.
  float least(const row_sketch& of, std::size_t group, std::uint64_t rows, float* out) const { return least_(tables_, group_of(of, group), rows, out); }
  const row_sketch& whole() const { return sketch_; }
  /// Whether many of these rows, with their true distances, seem much farther than they are. Rows that are alike have the same error, as all have where
  /// they vary in few directions: then nearer ones may have been out of reach.
  bool misjudges(std::span<const neighbor> nearest) const;

 private:
  static const std::uint8_t* group_of(const row_sketch& rows, std::size_t group) { return rows.groups_.data() + group * sketch_rows * rows.row_bytes(); }
  const row_sketch& sketch_;
  const kernels::sketch_fn least_;
  sketch_tables tables_;
  float deviation_ = 0;  ///< as a part of `tables_.shift`
};

}  // namespace waggle
