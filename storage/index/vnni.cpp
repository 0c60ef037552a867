#include "storage/index/vnni.hpp"

#if defined(__x86_64__)
// GCC 12 takes the undefined lanes of its own intrinsics for a mistake of whoever calls them.
#pragma GCC diagnostic ignored "-Wmaybe-uninitialized"
#include <immintrin.h>

#define WAGGLE_VNNI __attribute__((target("avx512f,avx512bw,avx512vl,avx512vnni")))

namespace waggle {
namespace {

static_assert(code_lanes == sizeof(__m512i));

/// The sum of all lanes of each.
WAGGLE_VNNI inline __m128i sum_each(const __m512i (&of)[4]) {
  const __m512i ab = _mm512_add_epi32(_mm512_unpacklo_epi32(of[0], of[1]), _mm512_unpackhi_epi32(of[0], of[1]));
  const __m512i cd = _mm512_add_epi32(_mm512_unpacklo_epi32(of[2], of[3]), _mm512_unpackhi_epi32(of[2], of[3]));
  const __m512i all = _mm512_add_epi32(_mm512_unpacklo_epi64(ab, cd), _mm512_unpackhi_epi64(ab, cd));
  const __m256i half = _mm256_add_epi32(_mm512_castsi512_si256(all), _mm512_extracti64x4_epi64(all, 1));
  return _mm_add_epi32(_mm256_castsi256_si128(half), _mm256_extracti128_si256(half, 1));
}

/// The instruction multiplies unsigned bytes by signed ones, so a row's value becomes x + 128, which adds 128 times the query's sum
/// to each product. What overflows on the way cancels out.
[[gnu::flatten]] WAGGLE_VNNI void code_distances(const code_query& query, const code_rows& from, std::span<const std::uint32_t> rows,
                                                 std::span<const std::uint32_t> ahead, float* out) {
  const std::size_t lanes = query.lanes();
  const std::int8_t *const high_query = query.high(), *const low_query = query.low();
  const auto added = static_cast<int>(128u * static_cast<std::uint32_t>(query.sum()));
  measure_in_fours(from, lanes, rows, ahead, out, [=](const four_rows& measured, const four_rows& asked) WAGGLE_VNNI -> four_floats {
    __m512i high[4], low[4];
    WAGGLE_EACH_ROW(r, 4) high[r] = low[r] = _mm512_setzero_si512();
    for (std::size_t line = 0; line < lanes; line += code_lanes) {
      const __m512i q_high = _mm512_load_si512(high_query + line), q_low = _mm512_load_si512(low_query + line);
      WAGGLE_EACH_ROW(r, 4) {
        prefetch_far(asked[r] + line);
        const __m512i row = _mm512_xor_si512(_mm512_loadu_si512(measured[r] + line), _mm512_set1_epi8(-128));
        high[r] = _mm512_dpbusd_epi32(high[r], row, q_high);
        low[r] = _mm512_dpbusd_epi32(low[r], row, q_low);
      }
    }
    WAGGLE_EACH_ROW(r, 4) low[r] = _mm512_add_epi32(low[r], _mm512_slli_epi32(high[r], 8));
    return _mm_cvtepi32_ps(_mm_sub_epi32(_mm_set1_epi32(added), sum_each(low)));
  });
}

}  // namespace

const kernels* vnni_kernels(const kernels& others) {
  if (!__builtin_cpu_supports("avx512vnni") || !__builtin_cpu_supports("avx512bw") || !__builtin_cpu_supports("avx512vl")) return nullptr;
  static const kernels functions = [&] {
    kernels k = others;
    k.name = "AVX3_VNNI";
    k.code_distances = code_distances;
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
