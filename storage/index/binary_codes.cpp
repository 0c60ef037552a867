#include "storage/index/binary_codes.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>
#include <limits>
#include <numbers>

#include "storage/index/kernels.hpp"
#include "storage/index/readable_row.hpp"
#include "storage/index/vector_block.hpp"

namespace waggle {
namespace {

constexpr std::size_t sample_rows_max = 1024;
constexpr int query_zero = 128, query_most = 127;  // of a byte

// The signs' product with a query q is off by some 0.6 |q|: the sine between a row and its signs, which rotation makes the same for all.
constexpr float deviation = 0.6f, deviations = 2;

}  // namespace

binary_codes::binary_codes(const vector_block& block)
    : count_(block.count),
      lanes_((block.dimension + bit_lanes - 1) / bit_lanes * bit_lanes),
      row_words_(lanes_ / 64 + 1),
      centre_(block.dimension, 0.0f),
      rotation_(lanes_),
      words_(count_ * row_words_, 0) {
  if (count_ == 0) return;
  const std::size_t step = (count_ + sample_rows_max - 1) / sample_rows_max;
  const float share = static_cast<float>(step) / static_cast<float>((count_ + step - 1) / step * step);
  for (std::size_t r = 0; r < count_; r += step) {
    const float part = share * (block.measure == metric::cosine ? block.inverse_norms[r] : 1.0f);
    const float* x = readable_row(block, r);
    for (std::size_t i = 0; i < block.dimension; ++i) centre_[i] += part * x[i];
  }
  aligned_array<float> turned(lanes_);
  for (std::size_t r = 0; r < count_; ++r) encode(block, r, turned);
}

void binary_codes::encode(const vector_block& block, std::size_t r, std::span<float> turned) {
  const float* x = readable_row(block, r);
  const float unit = block.measure == metric::cosine ? block.inverse_norms[r] : 1.0f;
  float to_centre = 0, squares = 0, sizes = 0;
  for (std::size_t i = 0; i < block.dimension; ++i) {
    turned[i] = x[i] * unit - centre_[i];
    to_centre += turned[i] * centre_[i];
    squares += turned[i] * turned[i];
  }
  std::fill(turned.begin() + static_cast<std::ptrdiff_t>(block.dimension), turned.end(), 0.0f);
  turn(turned);
  std::uint64_t* words = words_.data() + r * row_words_;
  for (std::size_t i = 0; i < lanes_; ++i) {
    words[i / 64] |= std::uint64_t{turned[i] > 0} << (i % 64);
    sizes += std::fabs(turned[i]);
  }
  // (x - c)·(q - c) is about the signs' product with the turned q - c, times |x - c|² / the sum of sizes.
  const float scale = sizes > 0 && std::isfinite(squares / sizes) ? squares / sizes : 0.0f;
  const bool squared = block.measure == metric::euclidean;
  const numbers own{squared ? squares : -to_centre, squared ? -2 * scale : -scale};
  static_assert(sizeof own == sizeof *words);
  std::memcpy(words + row_words_ - 1, &own, sizeof own);
}

void binary_codes::turn(std::span<float> x) const {
  // After one turn a row of few dimensions still shows a pattern.
  for (int i = 0; i < 2; ++i) rotation_.turn(x.data());
}

binary_codes::numbers binary_codes::numbers_of(std::uint32_t r) const {
  numbers own;
  std::memcpy(&own, row(r) + row_words_ - 1, sizeof own);
  return own;
}

float binary_codes::separation(std::uint32_t a, std::uint32_t b, metric measure) const {
  constexpr float pi = std::numbers::pi_v<float>;
  int different = 0;
  for (std::size_t i = 0; i + 1 < row_words_; ++i) different += std::popcount(row(a)[i] ^ row(b)[i]);
  const auto lanes = static_cast<float>(lanes_);
  // A turned row's values are about normal, so the sum of their sizes follows from its length.
  const float length_per_scale = std::sqrt(2 / pi * lanes) / (measure == metric::euclidean ? 2.0f : 1.0f);
  const float of_a = length_per_scale * std::fabs(numbers_of(a).scale), of_b = length_per_scale * std::fabs(numbers_of(b).scale);
  return of_a * of_a + of_b * of_b - 2 * of_a * of_b * std::cos(pi * static_cast<float>(different) / lanes);
}

binary_query::binary_query(const binary_codes& codes, const prepared_query& query) : codes_(codes), values_(2 * codes.lanes_) {
  aligned_array<float> turned(codes.lanes_, 0.0f);
  float squares = 0, to_centre = 0;
  for (std::size_t i = 0; i < query.dimension(); ++i) {
    turned[i] = query.data()[i] - codes.centre_[i];
    squares += turned[i] * turned[i];
    to_centre += query.data()[i] * codes.centre_[i];
  }
  length_ = std::sqrt(squares);
  shift_ = query.measure() == metric::euclidean ? squares : -to_centre;
  codes.turn(turned);
  float largest = 0;
  for (const float v : turned) largest = std::max(largest, std::fabs(v));
  if (!(largest > 0) || !std::isfinite(query_most / largest)) largest = 1;
  step_ = largest / query_most;
  for (std::size_t i = 0; i < codes.lanes_; ++i) {
    const int value = static_cast<int>(std::nearbyint(std::clamp(turned[i] / step_, -float{query_most}, float{query_most})));
    values_[i] = static_cast<std::uint8_t>(query_zero + value);
    values_[codes.lanes_ + i] = static_cast<std::uint8_t>(query_zero - value);
  }
}

void binary_query::distances_to(const std::uint32_t* rows, std::size_t count, float* out) const {
  static const kernels& k = best_kernels();
  k.bits_many(values_.data(), codes_.lanes_, codes_.row(0), rows, count, out);
  const float zero = static_cast<float>(query_zero) * static_cast<float>(codes_.lanes_);
  for (std::size_t i = 0; i < count; ++i) {
    const auto own = codes_.numbers_of(rows[i]);
    const float distance = shift_ + own.offset + own.scale * step_ * (out[i] - zero);
    out[i] = distance == distance ? distance : std::numeric_limits<float>::infinity();
  }
}

std::unique_ptr<row_distances> binary_codes::distances_from(const prepared_query& query) const { return std::make_unique<binary_query>(*this, query); }

std::optional<float> binary_query::least(const neighbor& n) const {
  return n.distance - deviations * deviation * length_ * std::fabs(codes_.numbers_of(n.row).scale);
}

}  // namespace waggle
