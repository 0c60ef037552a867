#include "storage/index/vnni.hpp"

#include <algorithm>

#if defined(__x86_64__)
// GCC 12 takes the undefined lanes of its own intrinsics for a mistake of whoever calls them.
#pragma GCC diagnostic ignored "-Wmaybe-uninitialized"
#include <immintrin.h>

#define WAGGLE_VNNI __attribute__((target("avx512f,avx512bw,avx512vl,avx512vnni")))

namespace waggle {
namespace {

constexpr std::size_t lanes_at_once = 64, rows_at_once = 4;
static_assert(code_lanes % lanes_at_once == 0);

/// The sum of all lanes of each.
WAGGLE_VNNI inline __m128i sum_each(const __m512i (&of)[rows_at_once]) {
  const __m512i ab = _mm512_add_epi32(_mm512_unpacklo_epi32(of[0], of[1]), _mm512_unpackhi_epi32(of[0], of[1]));
  const __m512i cd = _mm512_add_epi32(_mm512_unpacklo_epi32(of[2], of[3]), _mm512_unpackhi_epi32(of[2], of[3]));
  const __m512i all = _mm512_add_epi32(_mm512_unpacklo_epi64(ab, cd), _mm512_unpackhi_epi64(ab, cd));
  const __m256i half = _mm256_add_epi32(_mm512_castsi512_si256(all), _mm512_extracti64x4_epi64(all, 1));
  return _mm_add_epi32(_mm256_castsi256_si128(half), _mm256_extracti128_si256(half, 1));
}

/// The instruction multiplies unsigned bytes by signed ones, so a row's value becomes x + 128, which adds 128 times the query's sum
/// to each product. What overflows on the way cancels out.
WAGGLE_VNNI void code_dot_many(const code_query& query, const std::int8_t* base, const std::uint32_t* rows, std::size_t count,
                               std::span<const std::uint32_t> ahead, float* out) {
  const std::size_t lanes = query.lanes();
  const std::int8_t *const high_query = query.high(), *const low_query = query.low();
  const __m512i sign = _mm512_set1_epi8(-128);
  const __m128i added = _mm_set1_epi32(static_cast<int>(128u * static_cast<std::uint32_t>(query.sum())));
  for (std::size_t i = 0; i < count; i += rows_at_once) {
    const std::int8_t *x[rows_at_once], *asked[rows_at_once];
    __m512i high[rows_at_once], low[rows_at_once];
    _Pragma("GCC unroll 4") for (std::size_t r = 0; r < rows_at_once; ++r) {
      x[r] = base + std::size_t{rows[std::min(i + r, count - 1)]} * lanes;
      asked[r] = base + std::size_t{ahead[std::min(i + r, ahead.size() - 1)]} * lanes;
      high[r] = low[r] = _mm512_setzero_si512();
    }
    for (std::size_t l = 0; l < lanes; l += lanes_at_once) {
      const __m512i q_high = _mm512_load_si512(high_query + l), q_low = _mm512_load_si512(low_query + l);
      _Pragma("GCC unroll 4") for (std::size_t r = 0; r < rows_at_once; ++r) {
        __builtin_prefetch(asked[r] + l);
        const __m512i row = _mm512_xor_si512(_mm512_loadu_si512(x[r] + l), sign);
        high[r] = _mm512_dpbusd_epi32(high[r], row, q_high);
        low[r] = _mm512_dpbusd_epi32(low[r], row, q_low);
      }
    }
    _Pragma("GCC unroll 4") for (std::size_t r = 0; r < rows_at_once; ++r)
        low[r] = _mm512_add_epi32(low[r], _mm512_slli_epi32(high[r], 8));
    const __m128 products = _mm_cvtepi32_ps(_mm_sub_epi32(added, sum_each(low)));
    const std::size_t left = count - i;
    _mm_mask_storeu_ps(out + i, static_cast<__mmask8>(left < rows_at_once ? (1u << left) - 1 : 0xf), products);
  }
}

}  // namespace

const kernels* vnni_kernels(const kernels& others) {
  if (!__builtin_cpu_supports("avx512vnni") || !__builtin_cpu_supports("avx512bw") || !__builtin_cpu_supports("avx512vl")) return nullptr;
  static const kernels functions = [&] {
    kernels k = others;
    k.name = "AVX3_VNNI";
    k.code_dot_many = code_dot_many;
    return k;
  }();
  return &functions;
}

}  // namespace waggle
#else
namespace waggle {
const kernels* vnni_kernels(const kernels&) { return nullptr; }
}  // namespace waggle
#endif
