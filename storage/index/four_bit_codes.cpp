#include "storage/index/four_bit_codes.hpp"

#ifdef __x86_64__
// GCC 12 warns about the undefined lanes of its own intrinsics.
#ifndef __clang__
#pragma GCC diagnostic ignored "-Wmaybe-uninitialized"
#endif
#include <immintrin.h>
#endif

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <cstring>
#include <utility>
#include <vector>

#include "base/time_slice.hpp"
#include "storage/index/spare_cores.hpp"

namespace waggle {
namespace {

constexpr std::size_t line_bytes = 64, line_lanes = 2 * line_bytes;
constexpr float first_positive = 8, code_zero = 7.5F, query_max = 127;
// In standard deviations: the best step of 16 even levels for normally distributed values.
constexpr float best_step = 0.335F;

#ifdef __x86_64__
// Intrinsics, because Highway 1.0 cannot multiply bytes.

/// Of 32 bytes of a row, in 16 sums.
[[gnu::always_inline, gnu::target("avx2")]] inline __m256i products(const std::int8_t* row, const std::int8_t* query) {
  const __m256i both = _mm256_load_si256(reinterpret_cast<const __m256i*>(row)), mask = _mm256_set1_epi8(15);
  const auto* values = reinterpret_cast<const __m256i*>(query);
  return _mm256_add_epi16(_mm256_maddubs_epi16(_mm256_and_si256(both, mask), values[0]),
                          _mm256_maddubs_epi16(_mm256_and_si256(_mm256_srli_epi16(both, 4), mask), values[2]));
}

[[gnu::flatten, gnu::target("avx2")]] void products_avx2(const std::int8_t* query, const std::int8_t* codes,
                                                         std::size_t row_bytes, std::span<const std::uint32_t> rows,
                                                         std::span<const std::uint32_t> ahead, float* out) {
  const auto of_four = [=](const four_rows& measured, const four_rows& asked) __attribute__((target("avx2"))) {
    __m256i sums[4] = {};
    for (std::size_t line = 0; line < row_bytes; line += line_bytes) {
      const std::int8_t* values = query + (2 * line);
      WAGGLE_EACH_ROW(r, 4) {
        prefetch_far(asked[r] + line);
        const std::int8_t* row = measured[r] + line;
        const __m256i narrow = _mm256_add_epi16(products(row, values), products(row + 32, values + 32));
        sums[r] = _mm256_add_epi32(sums[r], _mm256_madd_epi16(narrow, _mm256_set1_epi16(1)));
      }
    }
    const __m256i halves = _mm256_hadd_epi32(_mm256_hadd_epi32(sums[0], sums[1]), _mm256_hadd_epi32(sums[2], sums[3]));
    return four_floats(
        _mm_cvtepi32_ps(_mm_add_epi32(_mm256_castsi256_si128(halves), _mm256_extracti128_si256(halves, 1))));
  };
  measure_in_fours({codes}, row_bytes, rows, ahead, out, of_four);
}

[[gnu::always_inline, gnu::target("avx512bw")]] inline __m512i fold(__m512i a, __m512i b) {
  return _mm512_add_epi32(_mm512_unpacklo_epi32(a, b), _mm512_unpackhi_epi32(a, b));
}

[[gnu::flatten, gnu::target("avx512bw")]] void products_avx512(const std::int8_t* query, const std::int8_t* codes,
                                                               std::size_t row_bytes,
                                                               std::span<const std::uint32_t> rows,
                                                               std::span<const std::uint32_t> ahead, float* out) {
  const auto of_four = [=](const four_rows& measured, const four_rows& asked) __attribute__((target("avx512bw"))) {
    __m512i sums[4] = {};
    const __m512i mask = _mm512_set1_epi8(15);
    for (std::size_t line = 0; line < row_bytes; line += line_bytes) {
      const auto* values = reinterpret_cast<const __m512i*>(query + (2 * line));
      WAGGLE_EACH_ROW(r, 4) {
        prefetch_far(asked[r] + line);
        const __m512i both = _mm512_load_si512(measured[r] + line);
        const __m512i narrow = _mm512_add_epi16(_mm512_maddubs_epi16(both & mask, values[0]),
                                                _mm512_maddubs_epi16(_mm512_srli_epi16(both, 4) & mask, values[1]));
        sums[r] = _mm512_add_epi32(sums[r], _mm512_madd_epi16(narrow, _mm512_set1_epi16(1)));
      }
    }
    const __m512i all = fold(fold(sums[0], sums[2]), fold(sums[1], sums[3]));
    const __m256i halves = _mm256_add_epi32(_mm512_castsi512_si256(all), _mm512_extracti64x4_epi64(all, 1));
    return four_floats(
        _mm_cvtepi32_ps(_mm_add_epi32(_mm256_castsi256_si128(halves), _mm256_extracti128_si256(halves, 1))));
  };
  measure_in_fours({codes}, row_bytes, rows, ahead, out, of_four);
}

void products(const std::int8_t* query, const std::int8_t* codes, std::size_t row_bytes,
              std::span<const std::uint32_t> rows, std::span<const std::uint32_t> ahead, float* out) {
  static const auto fastest = __builtin_cpu_supports("avx512bw") ? products_avx512 : products_avx2;
  fastest(query, codes, row_bytes, rows, ahead, out);
}

#else
void products(const std::int8_t*, const std::int8_t*, std::size_t, std::span<const std::uint32_t>,
              std::span<const std::uint32_t>, float*) {
  std::abort();
}
#endif

}  // namespace

bool four_bit_codes::is_supported() {
#ifdef __x86_64__
  return __builtin_cpu_supports("avx2");
#else
  return false;
#endif
}

four_bit_codes::four_bit_codes(const code_rows& from, std::size_t rows, std::size_t lanes)
    : lanes_(lanes),
      row_bytes_((lanes + line_lanes - 1) / line_lanes * line_bytes),
      codes_(rows * row_bytes_, 0),
      numbers_(rows) {
  constexpr std::size_t rows_per_task = 4096, rows_per_slice = 16;
  parallel_for(rows, rows_per_task, [&](std::size_t, std::size_t first, std::size_t end) {
    for (auto row = first; row < end; ++row) {
      if (row % rows_per_slice == 0) end_slice_if_over();
      encode(from, row);
    }
  });
}

void four_bit_codes::encode(const code_rows& from, std::size_t row) {
  const std::int8_t* values = from.codes + (row * lanes_);
  int squares = 0, twice_product = 0;
  for (std::size_t i = 0; i < lanes_; ++i) squares += values[i] * values[i];
  const float steps =
      squares == 0 ? 0 : std::sqrt(static_cast<float>(lanes_) / static_cast<float>(squares)) / best_step;
  for (std::size_t first = 0; first < lanes_; first += line_bytes) {
    const std::int8_t* __restrict part = values + first;
    std::uint8_t* __restrict line = &codes_[(row * row_bytes_) + (first / line_lanes * line_bytes)];
    const int shift = first % line_lanes == 0 ? 0 : 4;
    for (std::size_t i = 0; i < line_bytes; ++i) {
      const int code = std::clamp(static_cast<int>((static_cast<float>(part[i]) * steps) + first_positive), 0, 15);
      twice_product += ((2 * code) - 15) * part[i];
      line[i] = static_cast<std::uint8_t>(line[i] | (code << shift));
    }
  }
  const float scale = squares == 0 ? 0 : 2 * static_cast<float>(squares) / static_cast<float>(twice_product);
  numbers_[row] = from.scales ? row_numbers{0, scale * from.numbers[row]} : row_numbers{from.numbers[row], scale};
}

four_bit_query::four_bit_query(const four_bit_codes& codes, const code_query& query, float weight,
                               std::optional<float> origin)
    : codes_(&codes), values_(2 * codes.row_bytes_, 0), origin_(origin) {
  const std::span fine(query.values(), query.lanes());
  int largest = 1, sum = 0;
  for (const int value : fine) largest = std::max(largest, std::abs(value));
  const float steps = query_max / static_cast<float>(largest);
  for (std::size_t i = 0; i < fine.size(); ++i) {
    const float value = static_cast<float>(fine[i]) * steps;
    const int rounded = static_cast<int>(value + std::copysign(0.5F, value));
    values_[i] = static_cast<std::int8_t>(rounded);
    sum += rounded;
  }
  weight_ = weight / steps;
  at_zero_ = code_zero * static_cast<float>(sum);
}

void four_bit_query::prefetch(const std::uint32_t* rows, std::size_t count) const {
  prefetch_rows(codes_->codes_.data(), codes_->row_bytes_, rows, count);
}

void four_bit_query::distances_to(const std::uint32_t* rows, std::size_t count, float* out) const {
  constexpr std::size_t prefetch_distance = 12;
  const auto first = std::min(count, prefetch_distance);
  prefetch(rows, first);
  distances_before(rows, count, {rows + first, count - first}, out);
}

void four_bit_query::distances_before(const std::uint32_t* rows, std::size_t count, std::span<const std::uint32_t> next,
                                      float* out) const {
  const auto* numbers = codes_->numbers_.data();
  const auto* bytes = reinterpret_cast<const std::int8_t*>(codes_->codes_.data());
  products(values_.data(), bytes, codes_->row_bytes_, {rows, count}, next, out);
  for (const auto row : next) __builtin_prefetch(numbers + row);
  for (std::size_t i = 0; i < count; ++i) {
    const auto [offset, scale] = numbers[rows[i]];
    out[i] = offset + (weight_ * (scale * (at_zero_ - out[i])));
  }
}

bool refine_candidates(const row_distances& fine, std::size_t wanted, std::span<neighbor> nearest, float cutoff) {
  constexpr float deviations = 3;
  if (nearest.size() <= wanted) return false;
  std::vector<std::uint32_t> rows(nearest.size());
  std::vector<float> distances(nearest.size());
  std::ranges::transform(nearest, rows.begin(), &neighbor::row);
  fine.distances_to(rows.data(), nearest.size(), distances.data());
  const float last = nearest.back().distance;
  double squares = 0;
  for (std::size_t i = 0; i < nearest.size(); ++i) {
    const double error = std::exchange(nearest[i].distance, distances[i]) - distances[i];
    squares += error * error;
  }
  std::sort(nearest.begin(), nearest.end());
  return std::min(cutoff, nearest[wanted - 1].distance) +
             (deviations * std::sqrt(squares / static_cast<double>(nearest.size()))) <
         last;
}

}  // namespace waggle
