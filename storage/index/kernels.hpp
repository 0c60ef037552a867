#pragma once
// Float distance kernels, compiled once per instruction set and chosen at run time: one portable binary uses AVX-512
// or AVX2 where the CPU has it. Pure functions over memory that the caller owns; any thread.
//
// Every path adds up one row in the same order whether it is asked for alone or in a group, so equal rows get
// bit-equal distances and ties can be broken by row. Different paths may differ in the last bits.
// Distances of codes are sums of integers, equal on every path.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "storage/index/aligned_array.hpp"
#include "storage/index/code_rows.hpp"

namespace waggle {

/// Rows of single bits, and queries for them, are filled up with zeros to a multiple of this.
inline constexpr std::size_t bit_lanes = 64;
/// Places before and behind the keys of `insert_keys`, and behind the lists of `keys_within`.
inline constexpr std::size_t key_margin = 16;

/// A query for codes, in the two forms that kernels want: each value whole, and taken apart into 256 * high + low.
class code_query {
 public:
  static constexpr std::int16_t value_max = 127 * 256 + 127;
  /// All zeros. `lanes` a multiple of `code_lanes`.
  explicit code_query(std::size_t lanes) : values_(lanes, 0), parts_(2 * lanes, 0) {}
  /// Once for each lane. -value_max <= value <= value_max.
  void set(std::size_t lane, std::int16_t value) {
    const auto low = static_cast<std::int8_t>(value);
    values_[lane] = value;
    parts_[lane] = static_cast<std::int8_t>((value - low) / 256);
    parts_[lanes() + lane] = low;
    sum_ += value;
  }
  std::size_t lanes() const { return values_.size(); }
  const std::int16_t* values() const { return values_.data(); }
  const std::int8_t* high() const { return parts_.data(); }
  const std::int8_t* low() const { return parts_.data() + lanes(); }
  std::int32_t sum() const { return sum_; }

 private:
  aligned_array<std::int16_t> values_;
  aligned_array<std::int8_t> parts_;
  std::int32_t sum_ = 0;
};

/// Rows of a sketch that lie together: a byte of each, then the next byte of each, and at last 32 bits of each.
inline constexpr std::size_t sketch_rows = 64;
/// Where a row's byte is among those of the others: their sums come out in four vectors.
constexpr std::size_t sketch_place(std::size_t row) { return row % 16 * 4 + row / 16; }

/// A query for a sketch. A row's sum is that of the entries which its bits choose, and less than 2^16.
struct sketch_tables {
  static constexpr std::size_t entry_max = 15;
  aligned_array<std::uint8_t> entries;  ///< 16 for each four bits
  float step = 0, shift = 0;
};

/// One instruction set's functions. Lengths are in floats; rows need no alignment beyond a float's; nothing outside
/// a row is read.
struct kernels {
  using pair_fn = float (*)(const float* a, const float* b, std::size_t dimension);
  /// out[i] for the row at `base + rows[i] * stride_floats`, i < count. `rows` null means rows 0..count-1.
  /// Rows that come later in the list are prefetched while earlier ones are computed.
  using many_fn = void (*)(const float* query, std::size_t dimension, const float* base, std::size_t stride_floats,
                           const std::uint32_t* rows, std::size_t count, float* out);

  /// out[i] = the distance of rows[i]; no sum of products may pass 2^31. Bit by bit memory is asked for all of `ahead`.
  using code_fn = void (*)(const code_query& query, const code_rows& from, std::span<const std::uint32_t> rows, std::span<const std::uint32_t> ahead, float* out);

  /// For rows of bits, each followed by 8 bytes of something else: out[i] = the sum over all lanes of query[lane] where the
  /// row's bit is set, query[lanes + lane] where it is not. `lanes` a multiple of `bit_lanes`, up to 65536.
  using bits_fn = void (*)(const std::uint8_t* query, std::size_t lanes, const std::uint64_t* base, const std::uint32_t* rows,
                           std::size_t count, float* out);

  /// least[i] = offset - scale * (step * sum + shift) for those of `sketch_rows` rows whose bit is set in `rows`, infinity for the others; returns the least of all.
  /// Offset and scale are the upper halves of two finite floats, in the high and the low half of the row's 32 bits. `least` begins a cache line.
  using sketch_fn = float (*)(const sketch_tables& query, const std::uint8_t* group, std::uint64_t rows, float* least);
  /// A bit for each of `sketch_rows` values that is `bound` or less.
  using at_most_fn = std::uint64_t (*)(const float* values, float bound);

  /// `beam::key_of` those of `count` rows that are no farther than `bound`, in their order; returns how many. All three lists have `key_margin` places more.
  using within_fn = std::size_t (*)(const float* distances, const std::uint32_t* rows, std::size_t count, float bound, double* keys);

  /// Puts `count` >= 1 keys among `size` ascending ones, of which `width` stay at most; all differ. Returns the first place that may have changed. Before
  /// `sorted` lie `key_margin` keys that are less than all; as many places behind `width` may be written to.
  using insert_fn = std::size_t (*)(double* sorted, std::size_t size, std::size_t width, const double* keys, std::size_t count);

  const char* name;    ///< "AVX3_VNNI", "AVX3" (AVX-512), "AVX2", "SSE4", "SSSE3", "SCALAR", …
  pair_fn dot;         ///< sum a*b
  pair_fn l2_squared;  ///< sum (a-b)^2
  many_fn dot_many;
  many_fn l2_many;
  many_fn l1_many;  ///< sum |a-b|
  code_fn code_distances;
  bits_fn bits_many;
  sketch_fn sketch_least;
  at_most_fn at_most;
  within_fn keys_within;
  insert_fn insert_keys;
};

/// What a `code_fn` asks for in a long list: the rows that come 4 KiB later.
inline std::span<const std::uint32_t> later_rows(const code_query& query, std::span<const std::uint32_t> rows) {
  return rows.subspan(std::min(rows.size(), std::max<std::size_t>(4, 4096 / query.lanes())));
}

/// The fastest set that this CPU supports; chosen once.
const kernels& best_kernels();

/// Every compiled set that this CPU supports, fastest first, the portable one last. Never empty.
std::vector<const kernels*> all_kernels();

}  // namespace waggle
