// The door to Highway. foreach_target.h includes this file once per instruction set; each pass defines one table of
// functions in its own namespace (N_AVX3, N_AVX2, …), and the last part, compiled once, lists the tables.
#include "storage/index/kernels.hpp"

#include <array>
#include <bit>
#include <cstring>
#include <limits>

#include "storage/index/vnni.hpp"

#undef HWY_TARGET_INCLUDE
#define HWY_TARGET_INCLUDE "storage/index/kernels.cpp"
#include <hwy/cache_control.h>
#include <hwy/foreach_target.h>  // must come before highway.h
#include <hwy/highway.h>

HWY_BEFORE_NAMESPACE();
namespace waggle {
namespace HWY_NAMESPACE {
namespace hn = hwy::HWY_NAMESPACE;

using tag = hn::ScalableTag<float>;
using lanes = hn::Vec<tag>;

// Rows computed together share the loads of the query. Four sums per row hide the latency of the multiply-add; AVX-512
// has 32 registers, the others 16.
#if HWY_TARGET == HWY_SCALAR
constexpr std::size_t group_rows = 1;
#elif HWY_TARGET <= HWY_AVX3
constexpr std::size_t group_rows = 4;
#else
constexpr std::size_t group_rows = 2;
#endif
constexpr float infinity = std::numeric_limits<float>::infinity();
constexpr std::size_t floats_per_line = 16;
// A row's first lines are asked for; the hardware streams the rest of a longer row.
constexpr std::size_t prefetch_floats_max = 24 * floats_per_line;

struct dot_step {
  template <class V>
  static HWY_INLINE V add(V q, V x, V sum) {
    return hn::MulAdd(q, x, sum);
  }
};
struct l2_step {
  template <class V>
  static HWY_INLINE V add(V q, V x, V sum) {
    const auto difference = hn::Sub(q, x);
    return hn::MulAdd(difference, difference, sum);
  }
};

struct l1_step {
  template <class V>
  static HWY_INLINE V add(V q, V x, V sum) {
    return hn::Add(hn::Abs(hn::Sub(q, x)), sum);
  }
};

/// The last `left` < Lanes floats before `end`, the other lanes zero. Never reads outside [end - dimension, end).
#if HWY_MEM_OPS_MIGHT_FAULT
HWY_INLINE lanes load_tail(tag d, const float* end, std::size_t left) {
  // A whole vector that overlaps lanes already counted, which are blanked.
  const std::size_t n = hn::Lanes(d);
  return hn::IfThenZeroElse(hn::FirstN(d, n - left), hn::LoadU(d, end - n));
}
#else
HWY_INLINE lanes load_tail(tag d, const float* end, std::size_t left) {
  return hn::MaskedLoad(hn::FirstN(d, left), d, end - left);
}
#endif

/// R rows against one query. The order of additions within a row does not depend on R.
template <class Step, std::size_t R>
HWY_INLINE void group(const float* HWY_RESTRICT query, std::size_t dimension, const float* const* rows, float* out) {
  const tag d;
  const std::size_t n = hn::Lanes(d);
  lanes s0[R], s1[R], s2[R], s3[R];
  const float* x[R];
  for (std::size_t r = 0; r < R; ++r) {
    s0[r] = s1[r] = s2[r] = s3[r] = hn::Zero(d);
    x[r] = rows[r];
  }
  std::size_t i = 0;
  for (; i + 4 * n <= dimension; i += 4 * n) {
    const auto q0 = hn::LoadU(d, query + i), q1 = hn::LoadU(d, query + i + n);
    const auto q2 = hn::LoadU(d, query + i + 2 * n), q3 = hn::LoadU(d, query + i + 3 * n);
    for (std::size_t r = 0; r < R; ++r) {
      s0[r] = Step::add(q0, hn::LoadU(d, x[r] + i), s0[r]);
      s1[r] = Step::add(q1, hn::LoadU(d, x[r] + i + n), s1[r]);
      s2[r] = Step::add(q2, hn::LoadU(d, x[r] + i + 2 * n), s2[r]);
      s3[r] = Step::add(q3, hn::LoadU(d, x[r] + i + 3 * n), s3[r]);
    }
  }
  for (; i + n <= dimension; i += n) {
    const auto q = hn::LoadU(d, query + i);
    for (std::size_t r = 0; r < R; ++r) s0[r] = Step::add(q, hn::LoadU(d, x[r] + i), s0[r]);
  }
  float rest[R] = {};
  if (const std::size_t left = dimension - i; left != 0) {
    if (!HWY_MEM_OPS_MIGHT_FAULT || dimension >= n) {
      const auto q = load_tail(d, query + dimension, left);
      for (std::size_t r = 0; r < R; ++r) s1[r] = Step::add(q, load_tail(d, x[r] + dimension, left), s1[r]);
    } else {
      // One lane at a time, by the same operations: plain C++ here would be fused or not as the compiler likes, and
      // one row's distance would depend on its neighbours in the list.
      const hn::CappedTag<float, 1> one;
      for (std::size_t r = 0; r < R; ++r) {
        auto sum = hn::Zero(one);
        for (std::size_t j = i; j < dimension; ++j)
          sum = Step::add(hn::LoadU(one, query + j), hn::LoadU(one, x[r] + j), sum);
        rest[r] = hn::GetLane(sum);
      }
    }
  }
  for (std::size_t r = 0; r < R; ++r) {
    const auto sum = hn::Add(hn::Add(s0[r], s1[r]), hn::Add(s2[r], s3[r]));
    out[r] = hn::GetLane(hn::SumOfLanes(d, sum)) + rest[r];
  }
}

template <class Step>
float pair(const float* a, const float* b, std::size_t dimension) {
  float out;
  group<Step, 1>(a, dimension, &b, &out);
  return out;
}

HWY_INLINE void prefetch_row(const float* row, std::size_t dimension) {
  const std::size_t floats = HWY_MIN(dimension, prefetch_floats_max);
  for (std::size_t i = 0; i < floats; i += floats_per_line) hwy::Prefetch(row + i);
}

template <class Step>
void many(const float* query, std::size_t dimension, const float* base, std::size_t stride_floats,
          const std::uint32_t* rows, std::size_t count, float* out) {
  const auto at = [&](std::size_t i) { return base + (rows ? std::size_t{rows[i]} : i) * stride_floats; };
  std::size_t i = 0;
  for (; i + group_rows <= count; i += group_rows) {
    const float* x[group_rows];
    for (std::size_t r = 0; r < group_rows; ++r) x[r] = at(i + r);
    const std::size_t ahead = HWY_MIN(count, i + 2 * group_rows);
    for (std::size_t j = i + group_rows; j < ahead; ++j) prefetch_row(at(j), dimension);
    group<Step, group_rows>(query, dimension, x, out + i);
  }
  for (; i < count; ++i) out[i] = pair<Step>(query, at(i), dimension);
}

using code_tag = hn::ScalableTag<std::int16_t>;
using sum_tag = hn::RepartitionToWide<code_tag>;

/// Minus the sum of the lanes of each.
HWY_INLINE four_floats negative_sums(const hn::Vec<sum_tag> (&sums)[4]) {
  const sum_tag d;
  float out[4];
#if HWY_TARGET <= HWY_AVX2
  const auto fold = [d](auto a, auto b) HWY_ATTR { return hn::Add(hn::InterleaveLower(d, a, b), hn::InterleaveUpper(d, a, b)); };
  const auto all = fold(fold(sums[0], sums[2]), fold(sums[1], sums[3]));
  const hn::Half<sum_tag> half;
  const auto halves = hn::Add(hn::LowerHalf(half, all), hn::UpperHalf(half, all));
#if HWY_TARGET == HWY_AVX2
  const auto four = halves;
#else
  const hn::Half<decltype(half)> quarter;
  const auto four = hn::Add(hn::LowerHalf(quarter, halves), hn::UpperHalf(quarter, halves));
#endif
  const hn::Full128<float> floats;
  hn::StoreU(hn::ConvertTo(floats, hn::Neg(four)), floats, out);
#else
  WAGGLE_EACH_ROW(r, 4) out[r] = static_cast<float>(-hn::GetLane(hn::SumOfLanes(d, sums[r])));
#endif
  return std::bit_cast<four_floats>(out);
}

template <bool RecomputeNorms>
HWY_FLATTEN void code_distances_with(const code_query& query, const code_rows& from, std::span<const std::uint32_t> rows, std::span<const std::uint32_t> ahead, float* out) {
  const std::int16_t* const values = query.values();
  const std::size_t lanes = query.lanes();
  const float weight = from.weight;
  measure_in_fours(RecomputeNorms ? code_rows{from.codes} : from, lanes, rows, ahead, out, [=](const four_rows& measured, const four_rows& asked) HWY_ATTR {
    const code_tag d;
    const hn::Rebind<std::int8_t, code_tag> narrow;
    hn::Vec<sum_tag> low[4], high[4], norm_low[4], norm_high[4];
    WAGGLE_EACH_ROW(r, 4) low[r] = high[r] = norm_low[r] = norm_high[r] = hn::Zero(sum_tag());
    for (std::size_t line = 0; line < lanes; line += code_lanes) {
      WAGGLE_EACH_ROW(r, 4) {
        prefetch_far(asked[r] + line);
        _Pragma("GCC unroll 4") for (std::size_t i = 0; i < code_lanes; i += hn::Lanes(d)) {
          const auto codes = hn::PromoteTo(d, hn::LoadU(narrow, measured[r] + line + i));
          low[r] = hn::ReorderWidenMulAccumulate(sum_tag(), hn::LoadU(d, values + line + i), codes, low[r], high[r]);
          if (RecomputeNorms) norm_low[r] = hn::ReorderWidenMulAccumulate(sum_tag(), codes, codes, norm_low[r], norm_high[r]);
        }
      }
    }
    WAGGLE_EACH_ROW(r, 4) low[r] = hn::Add(low[r], high[r]);
    if (!RecomputeNorms) return negative_sums(low);
    WAGGLE_EACH_ROW(r, 4) norm_low[r] = hn::Add(norm_low[r], norm_high[r]);
    return add_weighted(four_floats{} - negative_sums(norm_low), weight, negative_sums(low));
  });
}

void code_distances(const code_query& query, const code_rows& from, std::span<const std::uint32_t> rows, std::span<const std::uint32_t> ahead, float* out) {
  // Only there is a second `negative_sums` cheap.
  if (HWY_TARGET <= HWY_AVX2 && from.recompute_norms) return code_distances_with<true>(query, from, rows, ahead, out);
  code_distances_with<false>(query, from, rows, ahead, out);
}

/// For each byte the places of the bits that are set. Highway 1.0's `Compress` copies its own such table each time.
constexpr auto places_set = [] {
  std::array<std::array<std::uint8_t, 8>, 256> places{};
  for (unsigned byte = 0; byte < 256; ++byte)
    for (unsigned n = 0, left = byte; left != 0; left &= left - 1) places[byte][n++] = static_cast<std::uint8_t>(std::countr_zero(left));
  return places;
}();

std::size_t keys_within(const float* distances, const std::uint32_t* rows, std::size_t count, float bound, double* keys) {
  const hn::CappedTag<float, 8> d;
  const hn::RebindToSigned<decltype(d)> halves;
  const hn::Rebind<std::uint8_t, decltype(d)> bytes;
  std::size_t near = 0;
  for (std::size_t i = 0; i < count; i += hn::Lanes(d)) {
    const auto distance = hn::LoadU(d, distances + i);
    const auto within = hn::And(hn::Le(distance, hn::Set(d, bound)), hn::FirstN(d, HWY_MIN(count - i, hn::Lanes(d))));
    std::uint8_t bits[8];
    hn::StoreMaskBits(d, within, bits);
    const auto places = hn::IndicesFromVec(halves, hn::PromoteTo(halves, hn::LoadU(bytes, places_set[bits[0]].data())));
    const auto upper = hn::BitCast(halves, distance);
    const auto lower = hn::ShiftLeft<1>(hn::Xor(hn::LoadU(halves, reinterpret_cast<const std::int32_t*>(rows + i)), hn::BroadcastSignBit(upper)));
    hn::StoreInterleaved2(hn::TableLookupLanes(lower, places), hn::TableLookupLanes(upper, places), halves, reinterpret_cast<std::int32_t*>(keys + near));
    near += hn::CountTrue(d, within);
  }
  return near;
}

/// Four keys in one pass from the end, a stretch at a time. No branch asks where they belong: of two merged lists the nth is the greatest, over all j, of the
/// lesser of one's jth and the other's (n - j)th.
std::size_t insert_keys(double* sorted, std::size_t size, std::size_t width, const double* keys, std::size_t count) {
  constexpr std::size_t at_once = 4;
  constexpr double most = hwy::HighestValue<double>();
  const hn::CappedTag<double, key_margin> d;
  double least = most;
  for (std::size_t i = 0; i < count; i += at_once) {
    double few[at_once];
    WAGGLE_EACH_ROW(j, at_once) {
      few[j] = i + j < count ? keys[i + j] : most;
      WAGGLE_EACH_ROW(before, j) {
        const double lesser = HWY_MIN(few[j], few[before]);
        few[j] = HWY_MAX(few[j], few[before]);
        few[before] = lesser;
      }
      sorted[size + j] = most;
    }
    least = HWY_MIN(least, few[0]);
    size = HWY_MIN(width, size + HWY_MIN(at_once, count - i));
    for (double* stretch = sorted + (size - 1) / key_margin * key_margin;; stretch -= key_margin) {
      for (std::size_t at = key_margin; at > 0;) {
        at -= hn::Lanes(d);
        auto merged = hn::LoadU(d, stretch + at - at_once);
        WAGGLE_EACH_ROW(j, at_once) merged = hn::Max(merged, hn::Min(hn::LoadU(d, stretch + at - j), hn::Set(d, few[j])));
        hn::Store(merged, d, stretch + at);
      }
      if (stretch[-1] < few[0]) break;
    }
  }
  std::size_t first = 0;
  while (size > 0) {
    const std::size_t half = (size + 1) / 2;
    first += half & -std::size_t{sorted[first + half - 1] < least};
    size -= half;
  }
  return first;
}

#if HWY_TARGET == HWY_SCALAR
template <std::size_t R>
void bits_group(const std::uint8_t* query, std::size_t lanes, const std::uint64_t* const* rows, float* out) {
  for (std::size_t r = 0; r < R; ++r) {
    std::uint32_t sum = 0;
    for (std::size_t i = 0; i < lanes; ++i) sum += query[rows[r][i / 64] >> (i % 64) & 1 ? i : lanes + i];
    out[r] = static_cast<float>(sum);
  }
}
#else
template <std::size_t R>
HWY_INLINE void bits_group(const std::uint8_t* HWY_RESTRICT query, std::size_t lanes, const std::uint64_t* const* rows, float* out) {
  const hn::CappedTag<std::uint8_t, bit_lanes> d;
  const hn::Repartition<std::uint64_t, decltype(d)> wide;
  const std::size_t n = hn::Lanes(d);
  hn::Vec<decltype(wide)> sum[R];
  WAGGLE_EACH_ROW(r, R) sum[r] = hn::Zero(wide);
  for (std::size_t i = 0; i < lanes; i += n) {
    const auto set = hn::LoadU(d, query + i), clear = hn::LoadU(d, query + lanes + i);
    WAGGLE_EACH_ROW(r, R) {
      // Reads up to 8 bytes, whatever it needs: those behind the row.
      const auto bits = hn::LoadMaskBits(d, reinterpret_cast<const std::uint8_t*>(rows[r]) + i / 8);
      sum[r] = hn::Add(sum[r], hn::SumsOf8(hn::IfThenElse(bits, set, clear)));
    }
  }
  WAGGLE_EACH_ROW(r, R) out[r] = static_cast<float>(hn::GetLane(hn::SumOfLanes(wide, sum[r])));
}
#endif

void bits_many(const std::uint8_t* query, std::size_t lanes, const std::uint64_t* base, const std::uint32_t* rows, std::size_t count,
               float* out) {
  constexpr std::size_t at_once = 4;
  const std::size_t row_words = lanes / 64 + 1;
  const std::uint64_t* x[at_once];
  std::size_t i = 0;
  for (; i + at_once <= count; i += at_once) {
    for (std::size_t r = 0; r < at_once; ++r) x[r] = base + std::size_t{rows[i + r]} * row_words;
    bits_group<at_once>(query, lanes, x, out + i);
  }
  for (; i < count; ++i) {
    x[0] = base + std::size_t{rows[i]} * row_words;
    bits_group<1>(query, lanes, x, out + i);
  }
}

#if HWY_TARGET == HWY_SCALAR
float sketch_least(const sketch_tables& query, const std::uint8_t* group, std::uint64_t rows, float* least) {
  const std::size_t bytes = query.entries.size() / 32;
  for (std::size_t row = 0; row < sketch_rows; ++row) {
    std::uint32_t sum = 0, numbers = 0;
    for (std::size_t i = 0; i < bytes; ++i) {
      const unsigned bits = group[i * sketch_rows + sketch_place(row)];
      sum += query.entries[32 * i + bits % 16] + query.entries[32 * i + 16 + bits / 16];
    }
    std::memcpy(&numbers, group + bytes * sketch_rows + row * sizeof numbers, sizeof numbers);
    const float product = query.step * static_cast<float>(sum) + query.shift;
    least[row] = rows >> row & 1 ? std::bit_cast<float>(numbers & 0xffff0000) - std::bit_cast<float>(numbers << 16) * product : infinity;
  }
  return *std::min_element(least, least + sketch_rows);
}
#else
float sketch_least(const sketch_tables& query, const std::uint8_t* group, std::uint64_t rows, float* least) {
  constexpr std::size_t ahead = 2048;
  // The entries for so many bytes of a row add up to 8 bits.
  constexpr std::size_t at_once = 255 / (2 * sketch_tables::entry_max);
  static_assert(code_lanes / 8 % at_once == 0);
  const hn::CappedTag<std::uint8_t, sketch_rows> d8;
  const hn::Repartition<std::uint16_t, decltype(d8)> d16;
  const hn::Repartition<std::uint32_t, decltype(d8)> d32;
  const hn::Repartition<std::int32_t, decltype(d8)> whole;
  const hn::Repartition<float, decltype(d8)> d;
  constexpr std::size_t width = hn::MaxLanes(d8), parts = sketch_rows / width;
  const std::size_t bytes = query.entries.size() / 32;
  const std::uint8_t* entries = query.entries.data();
  const auto four_bits = hn::Set(d8, 15);
  // Two rows share a lane of `both`: the odd one's sum is taken out again at the end.
  hn::Vec<decltype(d16)> both[parts], odd[parts];
  WAGGLE_EACH_ROW(p, parts) both[p] = odd[p] = hn::Zero(d16);
  for (std::size_t first = 0; first < bytes; first += at_once) {
    hn::Vec<decltype(d8)> sum[parts];
    WAGGLE_EACH_ROW(p, parts) sum[p] = hn::Zero(d8);
    _Pragma("GCC unroll 2") for (std::size_t i = first; i < first + at_once; ++i) {
      hwy::Prefetch(group + i * sketch_rows + ahead);
      const auto of_low = hn::LoadDup128(d8, entries + 32 * i), of_high = hn::LoadDup128(d8, entries + 32 * i + 16);
      WAGGLE_EACH_ROW(p, parts) {
        const auto bits = hn::Load(d8, group + i * sketch_rows + p * width);
        const auto high = hn::And(hn::BitCast(d8, hn::ShiftRight<4>(hn::BitCast(d16, bits))), four_bits);
        sum[p] = hn::Add(sum[p], hn::Add(hn::TableLookupBytes(of_low, hn::And(bits, four_bits)), hn::TableLookupBytes(of_high, high)));
      }
    }
    WAGGLE_EACH_ROW(p, parts) {
      both[p] = hn::Add(both[p], hn::BitCast(d16, sum[p]));
      odd[p] = hn::Add(odd[p], hn::ShiftRight<8>(hn::BitCast(d16, sum[p])));
    }
  }
  const auto* numbers = reinterpret_cast<const std::uint32_t*>(group + bytes * sketch_rows);
  WAGGLE_EACH_ROW(quarter, 4) hwy::Prefetch(numbers + 16 * quarter + ahead / sizeof *numbers);
  const auto low_half = hn::Set(d32, 0xffff);
  auto lowest = hn::Set(d, infinity);
  WAGGLE_EACH_ROW(p, parts) {
    const auto evens = hn::BitCast(d32, hn::Sub(both[p], hn::ShiftLeft<8>(odd[p]))), odds = hn::BitCast(d32, odd[p]);
    const hn::Vec<decltype(d32)> sums[] = {hn::And(evens, low_half), hn::And(odds, low_half), hn::ShiftRight<16>(evens), hn::ShiftRight<16>(odds)};
    WAGGLE_EACH_ROW(quarter, 4) {
      const std::size_t row = 16 * quarter + p * width / 4;
      const auto own = hn::Load(d32, numbers + row);
      const auto product = hn::MulAdd(hn::Set(d, query.step), hn::ConvertTo(d, hn::BitCast(whole, sums[quarter])), hn::Set(d, query.shift));
      auto values = hn::NegMulAdd(hn::BitCast(d, hn::ShiftLeft<16>(own)), product, hn::BitCast(d, hn::AndNot(low_half, own)));
      if (const std::uint64_t these = rows >> row; ~rows != 0)
        values = hn::IfThenElse(hn::LoadMaskBits(d, reinterpret_cast<const std::uint8_t*>(&these)), values, hn::Set(d, infinity));
      hn::Store(values, d, least + row);
      lowest = hn::Min(lowest, values);
    }
  }
  return hn::GetLane(hn::MinOfLanes(d, lowest));
}
#endif

std::uint64_t at_most(const float* values, float bound) {
  const hn::CappedTag<float, sketch_rows> d;
  std::uint64_t all = 0;
  WAGGLE_EACH_ROW(i, sketch_rows / hn::MaxLanes(d)) {
    const std::size_t row = i * hn::MaxLanes(d);
    std::uint64_t mask = 0;
    hn::StoreMaskBits(d, hn::Le(hn::LoadU(d, values + row), hn::Set(d, bound)), reinterpret_cast<std::uint8_t*>(&mask));
    all |= mask << row;
  }
  return all;
}

const kernels* table() {
  static const kernels functions{hwy::TargetName(HWY_TARGET), pair<dot_step>, pair<l2_step>, many<dot_step>,
                                 many<l2_step>, many<l1_step>, code_distances, bits_many, sketch_least, at_most, keys_within, insert_keys};
  return &functions;
}

}  // namespace HWY_NAMESPACE
}  // namespace waggle
HWY_AFTER_NAMESPACE();

#if HWY_ONCE
namespace waggle {
namespace {

struct compiled_set {
  std::int64_t target;
  const kernels* (*table)();
};

// Highway keeps its own dispatch table private to one chosen target; tests must reach all of them.
constexpr compiled_set compiled_sets[] = {
#if HWY_TARGETS & HWY_AVX3
    {HWY_AVX3, N_AVX3::table},
#endif
#if HWY_TARGETS & HWY_AVX2
    {HWY_AVX2, N_AVX2::table},
#endif
#if HWY_TARGETS & HWY_SSE4
    {HWY_SSE4, N_SSE4::table},
#endif
#if HWY_TARGETS & HWY_SSSE3
    {HWY_SSSE3, N_SSSE3::table},
#endif
#if (HWY_STATIC_TARGET & (HWY_AVX3 | HWY_AVX2 | HWY_SSE4 | HWY_SSSE3)) == 0
    {HWY_STATIC_TARGET, HWY_STATIC_DISPATCH(table)},
#endif
};

}  // namespace

std::vector<const kernels*> all_kernels() {
  std::vector<const kernels*> found;
  for (const auto& set : compiled_sets)
    if (set.target == HWY_STATIC_TARGET || (hwy::SupportedTargets() & set.target)) found.push_back(set.table());
  if (const auto* faster = vnni_kernels(*found.front())) found.insert(found.begin(), faster);
  return found;
}

const kernels& best_kernels() {
  static const kernels& best = *all_kernels().front();
  return best;
}

}  // namespace waggle
#endif  // HWY_ONCE
