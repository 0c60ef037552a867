#pragma once
// Rows of 8-bit codes as kernels read them, and the part of those kernels that is the same for all instruction sets. Any thread.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>

namespace waggle {

/// Rows of codes, and queries for them, are filled up with zeros to a multiple of this: a cache line.
inline constexpr std::size_t code_lanes = 64;

/// Rows of the query's length without gaps, and what makes a distance of p, the negative sum of a row's products with the query.
struct code_rows {
  const std::int8_t* codes;
  const float* numbers = nullptr;  ///< one for each row; null: the distance is p
  float weight = 1;                ///< it is number + weight * p,
  bool scales = false;             ///< or number * p
  bool recompute_norms = false;    ///< the numbers are the rows' squared norms, which a kernel may compute instead of reading them
};

using four_floats = float __attribute__((vector_size(16)));
using four_rows = const std::int8_t* [4];

/// Into the second cache, which can wait for more lines at a time than the first.
/// GCC drops a call that it has not inlined yet, as having no effect.
[[gnu::always_inline]] inline void prefetch_far(const void* line) { __builtin_prefetch(line, 0, 2); }

// GCC keeps the sums of several rows in registers only when these loops are unrolled whole.
#define WAGGLE_EACH_ROW(r, rows) _Pragma("GCC unroll 8") for (std::size_t r = 0; r < rows; ++r)

[[gnu::always_inline]] inline four_floats add_weighted(four_floats numbers, float weight, four_floats products) {
  four_floats weighed = weight * products;
  asm("" : "+m"(weighed));  // rounded before it is added, also where a processor could do both at once
  return numbers + weighed;
}

/// A `kernels::code_fn`, of which `products(rows, ahead)` gives p of four rows, and meanwhile asks memory for four others, line by line.
template <class Products>
[[gnu::always_inline]] inline void measure_in_fours(const code_rows& from, std::size_t lanes, std::span<const std::uint32_t> rows,
                                                    std::span<const std::uint32_t> ahead, float* out, Products products) {
  std::uint32_t few[4], few_ahead[4];
  float of_few[4];
  const auto four_at_least = [](std::span<const std::uint32_t> list, std::uint32_t (&room)[4]) {
    if (list.size() >= 4 || list.empty()) return list;
    room[0] = room[3] = list.front(), room[1] = list[list.size() / 2], room[2] = list.back();
    return std::span<const std::uint32_t>(room);
  };
  const auto now = four_at_least(rows, few), next = ahead.empty() ? now : four_at_least(ahead, few_ahead);
  float* const to = rows.size() < 4 ? of_few : out;
  const auto [codes, numbers, weight, scales, recompute_norms] = from;
  std::size_t i = 0;
  for (; i < now.size(); i += 4) {
    // The last four may overlap those before them.
    const std::size_t first = std::min(i, now.size() - 4);
    const std::uint32_t *these = &now[first], *those = &next[std::min(i, next.size() - 4)];
    four_rows measured, asked;
    WAGGLE_EACH_ROW(r, 4) measured[r] = codes + these[r] * lanes, asked[r] = codes + those[r] * lanes;
    four_floats distances = products(measured, asked);
    if (numbers) {
      WAGGLE_EACH_ROW(r, 4) __builtin_prefetch(numbers + those[r]);
      const four_floats own = {numbers[these[0]], numbers[these[1]], numbers[these[2]], numbers[these[3]]};
      distances = scales ? own * distances : add_weighted(own, weight, distances);
    }
    std::memcpy(to + first, &distances, sizeof distances);
  }
  if (to != out && !rows.empty()) out[0] = of_few[0], out[rows.size() / 2] = of_few[1], out[rows.size() - 1] = of_few[2];
  for (; i < ahead.size(); ++i) {
    if (numbers) __builtin_prefetch(numbers + ahead[i]);
    for (std::size_t line = 0; line < lanes; line += code_lanes) prefetch_far(codes + ahead[i] * lanes + line);
  }
}

}  // namespace waggle
