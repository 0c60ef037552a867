#pragma once
// 4-bit codes of rows of 8-bit codes, which halve what a search reads (ADR 0083). Each row has a scale of its
// own, chosen as in RaBitQ (arXiv 2409.09913) so that its error is orthogonal to it. Immutable once made; any thread.
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>

#include "storage/index/aligned_array.hpp"
#include "storage/index/kernels.hpp"
#include "storage/index/row_codes.hpp"

namespace waggle {

class four_bit_codes {
 public:
  /// With fewer dimensions the error is too large, and the saving small.
  static constexpr std::size_t dimension_min = 256;
  /// They need AVX2.
  static bool is_supported();

  /// Of `rows` rows with `lanes` codes each, whose distances they estimate.
  four_bit_codes(const code_rows& from, std::size_t rows, std::size_t lanes);
  std::size_t bytes() const { return codes_.size() + (numbers_.size() * sizeof(row_numbers)); }

 private:
  friend class four_bit_query;
  /// A row's distance is offset + scale * the query's weight * the negative product of their codes.
  struct row_numbers {
    float offset = 0, scale = 0;
  };
  void encode(const code_rows& from, std::size_t row);

  std::size_t lanes_, row_bytes_;
  /// A cache line has 128 lanes: the first 64 in its low halves of bytes.
  aligned_array<std::uint8_t> codes_;
  aligned_array<row_numbers> numbers_;
};

/// Estimates the distances that `query` has to the 8-bit codes, in the same unit. One search owns one.
class four_bit_query final : public row_distances {
 public:
  four_bit_query(const four_bit_codes& codes, const code_query& query, float weight, std::optional<float> origin);
  void distances_to(const std::uint32_t* rows, std::size_t count, float* out) const override;
  void prefetch(const std::uint32_t* rows, std::size_t count) const override;
  void distances_before(const std::uint32_t* rows, std::size_t count, std::span<const std::uint32_t> next,
                        float* out) const override;
  std::optional<float> origin() const override { return origin_; }

 private:
  const four_bit_codes* codes_;
  aligned_array<std::int8_t> values_;
  float weight_ = 0, at_zero_ = 0;  ///< the product with a row whose codes all stand for 0
  std::optional<float> origin_;
};

/// Gives the sorted candidates of a search by 4-bit codes their distances by `fine`, and sorts them again. False: the
/// errors that this shows are so large that one of the `wanted` nearest may have been behind the last candidate.
/// Rows beyond `cutoff` are not wanted.
bool refine_candidates(const row_distances& fine, std::size_t wanted, std::span<neighbor> nearest,
                       float cutoff = std::numeric_limits<float>::infinity());

}  // namespace waggle
