// foreach_target.h includes this file once per instruction set.
#include "storage/index/panel_kernels.hpp"

#include <array>
#include <cstring>
#include <limits>

#include "storage/index/code_rows.hpp"

#undef HWY_TARGET_INCLUDE
#define HWY_TARGET_INCLUDE "storage/index/panel_kernels.cpp"
#include <hwy/foreach_target.h>  // must come before highway.h
#include <hwy/highway.h>

HWY_BEFORE_NAMESPACE();
namespace waggle::HWY_NAMESPACE {
namespace {
namespace hn = hwy::HWY_NAMESPACE;

constexpr std::size_t strip_rows = panel_kernels::strip_rows, tile_queries = panel_kernels::tile_queries;
using float_tag = hn::CappedTag<float, strip_rows>;
using float_vector = hn::Vec<float_tag>;
constexpr std::size_t vector_floats = hn::MaxLanes(float_tag());
// The sums stay in registers, of which AVX-512 has 32 and the others 16.
constexpr std::size_t queries_at_once = vector_floats == strip_rows ? tile_queries : tile_queries / 2;

void shift(std::span<const float> values, float scale, const float* centre, float* out) {
  for (std::size_t i = 0; i < values.size(); ++i) out[i] = (values[i] * scale) - centre[i];
}

HWY_INLINE void transpose_four(const float* rows, std::size_t dimension, float* strip) {
  std::array<four_floats, 4> v{};
  WAGGLE_EACH_ROW(r, 4) std::memcpy(&v[r], rows + (r * dimension), sizeof(four_floats));
  WAGGLE_EACH_ROW(round, 2) {
    v = {__builtin_shufflevector(v[0], v[2], 0, 4, 1, 5), __builtin_shufflevector(v[0], v[2], 2, 6, 3, 7),
         __builtin_shufflevector(v[1], v[3], 0, 4, 1, 5), __builtin_shufflevector(v[1], v[3], 2, 6, 3, 7)};
  }
  WAGGLE_EACH_ROW(r, 4) std::memcpy(strip + (r * strip_rows), &v[r], sizeof(four_floats));
}

void transpose(const float* rows, std::size_t dimension, float* strip) {
  std::size_t i = 0;
  for (; i + 4 <= dimension; i += 4)
    for (std::size_t row = 0; row < strip_rows; row += 4)
      transpose_four(rows + (row * dimension) + i, dimension, strip + (i * strip_rows) + row);
  for (; i < dimension; ++i)
    for (std::size_t row = 0; row < strip_rows; ++row) strip[(i * strip_rows) + row] = rows[(row * dimension) + i];
}

template <bool Manhattan>
HWY_INLINE float_vector add_term(float_vector query, float_vector rows, float_vector sum) {
  return Manhattan ? hn::Add(hn::Abs(hn::Sub(query, rows)), sum) : hn::MulAdd(query, rows, sum);
}

/// `queries_at_once` queries against `Vectors` vectors of rows.
template <bool Manhattan, std::size_t Vectors>
HWY_INLINE void sum_block(const panel_kernels::tile& of, std::size_t query, std::size_t row) {
  const float_tag d;
  const std::size_t dimension = of.dimension;
  const float* queries = of.queries + (query * dimension);
  std::array<const float*, Vectors> columns{};
  std::array<std::array<float_vector, queries_at_once>, Vectors> sums{};
  WAGGLE_EACH_ROW(v, Vectors) {
    WAGGLE_EACH_ROW(q, queries_at_once) sums[v][q] = hn::Zero(d);  // NEON's vectors are not zeroed by {}
    const auto first = row + (v * vector_floats);
    columns[v] = of.panel + (first / strip_rows * strip_rows * dimension) + (first % strip_rows);
  }
  for (std::size_t i = 0; i < dimension; ++i) {
    prefetch_far(of.next[i % tile_queries] + i);
    WAGGLE_EACH_ROW(q, queries_at_once) {
      const auto value = hn::Set(d, queries[(q * dimension) + i]);
      WAGGLE_EACH_ROW(v, Vectors) {
        sums[v][q] = add_term<Manhattan>(value, hn::LoadU(d, columns[v] + (i * strip_rows)), sums[v][q]);
      }
    }
  }
  float* const out = of.out + row;
  const std::size_t width = of.width;
  WAGGLE_EACH_ROW(q, queries_at_once) {
    WAGGLE_EACH_ROW(v, Vectors) hn::StoreU(sums[v][q], d, out + ((query + q) * width) + (v * vector_floats));
  }
}

template <bool Manhattan>
void sum_tile(const panel_kernels::tile& of) {
  for (std::size_t query = 0; query < tile_queries; query += queries_at_once) {
    std::size_t row = 0;
    for (; row + (3 * vector_floats) <= of.width; row += 3 * vector_floats) sum_block<Manhattan, 3>(of, query, row);
    if (of.width - row == 2 * vector_floats) sum_block<Manhattan, 2>(of, query, row);
    if (of.width - row == vector_floats) sum_block<Manhattan, 1>(of, query, row);
  }
}

void combine(std::span<float> sums, float weight, const float* row_terms, float query_term) {
  constexpr float most = std::numeric_limits<float>::max();
  for (std::size_t i = 0; i < sums.size(); ++i) {
    const float sum = (sums[i] * weight) + row_terms[i] + query_term;
    sums[i] = sum < most ? sum : most;
  }
}

/// A key sorts like its value and ends in its position, so each result takes one pass without branches.
void smallest(std::span<const float> values, std::span<std::uint32_t> positions) {
  constexpr std::uint32_t position_mask = panel_kernels::rows_max - 1, last = ~0U, sign = 1U << 31U;
  const hn::RebindToUnsigned<float_tag> d;
  const hn::RebindToSigned<float_tag> ints;
  // Not initialized: only what is written is read.
  alignas(64) std::array<std::uint32_t, panel_kernels::rows_max> keys;
  auto position = hn::Iota(d, 0);
  const auto end = hn::Set(d, static_cast<std::uint32_t>(values.size()));
  for (std::size_t i = 0; i < values.size(); i += vector_floats) {
    const auto bits = hn::BitCast(ints, hn::LoadU(float_tag(), &values[i]));
    const auto flip = hn::Or(hn::BitCast(d, hn::BroadcastSignBit(bits)), hn::Set(d, sign));
    const auto key = hn::Or(hn::AndNot(hn::Set(d, position_mask), hn::Xor(hn::BitCast(d, bits), flip)), position);
    hn::Store(hn::IfThenElse(hn::Lt(position, end), key, hn::Set(d, last)), d, &keys[i]);
    position = hn::Add(position, hn::Set(d, vector_floats));
  }
  // The keys below `floor` have been taken. They wrap around, and become the largest.
  auto floor = hn::Zero(d);
  for (auto& found : positions) {
    auto least = hn::Set(d, last);
    for (std::size_t i = 0; i < values.size(); i += vector_floats)
      least = hn::Min(least, hn::Sub(hn::Load(d, &keys[i]), floor));
    const auto key = hn::Add(floor, hn::MinOfLanes(d, least));
    found = hn::GetLane(key) & position_mask;
    floor = hn::Add(key, hn::Set(d, 1));
  }
}

[[maybe_unused]] const panel_kernels* panel_table() {
  static constexpr panel_kernels functions{shift, transpose, sum_tile<false>, sum_tile<true>, combine, smallest};
  return &functions;
}

}  // namespace
}  // namespace waggle::HWY_NAMESPACE
HWY_AFTER_NAMESPACE();

#if HWY_ONCE
namespace waggle {

HWY_EXPORT(panel_table);

const panel_kernels& best_panel_kernels() { return *HWY_DYNAMIC_DISPATCH(panel_table)(); }

}  // namespace waggle
#endif
