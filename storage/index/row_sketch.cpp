#include "storage/index/row_sketch.hpp"

#include <algorithm>
#include <bit>
#include <cassert>
#include <cmath>
#include <cstring>

#include "base/work_limit.hpp"
#include "storage/index/row_codes.hpp"

namespace waggle {
namespace {

// The signs' product with a query q is off by some 0.6 |q|, as in binary_codes.
constexpr float deviation = 0.6f, deviations = 2.5f;
// One row in thirty is off by so many.
constexpr float suspect_deviations = 1.8f;

/// The upper half of a float that is no less in size, or no greater.
std::uint32_t upper_half(float value, bool larger) { return (std::bit_cast<std::uint32_t>(value) + (larger ? 0xffff : 0)) >> 16; }

}  // namespace

std::unique_ptr<sketch_query> row_distances::sketched() const { return nullptr; }

row_sketch::row_sketch(std::size_t rows, std::size_t lanes)
    : lanes_(lanes), rotation_(lanes), groups_((rows + sketch_rows - 1) / sketch_rows * sketch_rows * row_bytes(), 0) {
  assert(lanes <= lanes_max);
}

row_sketch::row_sketch(const row_sketch& whole, std::span<const std::uint32_t> rows) : row_sketch(rows.size(), whole.lanes_) {
  for (std::size_t row = 0, bytes = lanes_ / 8; row < rows.size(); ++row) {
    if (row % (16 * sketch_rows) == 0) work_limit::check();
    const std::uint8_t* from = &whole.groups_[whole.bits_at(rows[row])];
    std::uint8_t* to = &groups_[bits_at(row)];
    for (std::size_t byte = 0; byte < bytes; ++byte) to[byte * sketch_rows] = from[byte * sketch_rows];
    std::memcpy(&groups_[numbers_at(row)], &whole.groups_[whole.numbers_at(rows[row])], sizeof(std::uint32_t));
  }
}

void row_sketch::set(std::size_t row, const std::int8_t* codes, float offset, float factor) {
  static const kernels& k = best_kernels();
  float turned[lanes_max], signs[lanes_max];
  std::copy_n(codes, lanes_, turned);
  rotation_.turn(turned);
  for (std::size_t i = 0; i < lanes_; ++i) signs[i] = turned[i] > 0 ? 1.0f : -1.0f;
  for (std::size_t byte = 0; byte < lanes_ / 8; ++byte) {
    unsigned bits = 0;
    for (unsigned bit = 0; bit < 8; ++bit) bits |= unsigned{turned[8 * byte + bit] > 0} << bit;
    groups_[bits_at(row) + byte * sketch_rows] = static_cast<std::uint8_t>(bits);
  }
  const float sizes = k.dot(turned, signs, lanes_), scale = sizes > 0 ? k.dot(turned, turned, lanes_) / sizes : 0.0f;
  const std::uint32_t numbers = upper_half(offset, offset < 0) << 16 | upper_half(std::fmin(factor * scale, 1e38f), true);
  std::memcpy(&groups_[numbers_at(row)], &numbers, sizeof numbers);
}

sketch_query::sketch_query(const row_sketch& sketch, const code_query& query, float weight) : sketch_(sketch), least_(best_kernels().sketch_least) {
  const std::size_t lanes = sketch.lanes_, tables = lanes / 4;
  aligned_array<float> turned(query.values(), query.values() + lanes);
  sketch.rotation_.turn(turned.data());
  // An entry is the sum of the sizes of those of its four values that have the row's sign: the product is twice that, less all sizes.
  float sizes = 0, largest = 1;
  for (std::size_t t = 0; t < tables; ++t) {
    float four = 0;
    for (std::size_t i = 4 * t; i < 4 * t + 4; ++i) four += std::fabs(turned[i]);
    sizes += four, largest = std::max(largest, four);
  }
  const float steps = static_cast<float>(sketch_tables::entry_max) / largest;
  tables_.entries.resize(16 * tables);
  for (std::size_t t = 0; t < tables; ++t) {
    const float* four = &turned[4 * t];
    float sums[16] = {0.5f};  // rounds
    for (unsigned i = 0; i < 4; ++i) sums[0] += steps * std::max(0.0f, -four[i]);
    _Pragma("GCC unroll 15") for (unsigned bits = 1; bits < 16; ++bits) sums[bits] = sums[bits & (bits - 1)] + steps * four[std::countr_zero(bits)];
    for (unsigned bits = 0; bits < 16; ++bits) tables_.entries[16 * t + bits] = static_cast<std::uint8_t>(sums[bits]);
  }
  const float length = std::sqrt(best_kernels().dot(turned.data(), turned.data(), lanes));
  tables_.step = weight * 2 / steps;
  // Each entry is rounded.
  deviation_ = std::hypot(weight * deviation * length, tables_.step * std::sqrt(static_cast<float>(tables) / 12));
  tables_.shift = deviations * deviation_ - weight * sizes;
}

bool sketch_query::misjudges(std::span<const neighbor> nearest) const {
  auto strict = tables_;
  strict.shift -= (deviations - suspect_deviations) * deviation_;
  alignas(64) float least[sketch_rows];
  const auto is_off = [&](const neighbor& n) { return least_(strict, group_of(sketch_, n.row / sketch_rows), std::uint64_t{1} << n.row % sketch_rows, least) > n.distance; };
  return 3 * static_cast<std::size_t>(std::ranges::count_if(nearest, is_off)) > nearest.size();
}

}  // namespace waggle
