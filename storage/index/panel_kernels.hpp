#pragma once
// The SIMD loops of `distance_panel`, compiled once per instruction set. Pure functions; any thread.
#include <cstddef>
#include <cstdint>
#include <span>

namespace waggle {

struct panel_kernels {
  /// A panel consists of strips of this many rows: the first value of each row, then the second of each, and so on.
  static constexpr std::size_t strip_rows = 16;
  static constexpr std::size_t tile_queries = 8;
  static constexpr std::size_t rows_max = 1024;

  /// A panel and `tile_queries` queries without gaps.
  struct tile {
    const float* panel;
    std::size_t width;  ///< rows, a multiple of `strip_rows`
    std::size_t dimension;
    const float* queries;
    const float* const* next;  ///< `tile_queries` vectors to prefetch meanwhile
    float* out;                ///< `width` sums for each query
  };

  /// out = values * scale - centre
  void (*shift)(std::span<const float> values, float scale, const float* centre, float* out);
  /// Makes a strip of `strip_rows` rows without gaps.
  void (*transpose)(const float* rows, std::size_t dimension, float* strip);
  void (*products)(const tile& of);
  void (*manhattan)(const tile& of);
  /// sums = sums * weight + row_terms + query_term, with the largest float in place of NaN and infinity.
  void (*combine)(std::span<float> sums, float weight, const float* row_terms, float query_term);
  /// The positions of the smallest values in ascending order, compared by 13 bits of their mantissa.
  /// positions.size() <= values.size() <= rows_max; `values` is readable up to a multiple of `strip_rows`.
  void (*smallest)(std::span<const float> values, std::span<std::uint32_t> positions);
};

/// For the best instruction set that Highway finds.
const panel_kernels& best_panel_kernels();

}  // namespace waggle
