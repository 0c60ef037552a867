#include "storage/index/coded_bounds.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <cmath>
#include <limits>
#include <numeric>

#include "storage/index/kernels.hpp"
#include "storage/index/vector_block.hpp"

namespace waggle {
namespace {

constexpr float code_max = 127, sum_max = 2147483000.0f;
constexpr float product_max = 1e30f;  // of lengths; sums of larger parts may overflow on the way
constexpr std::size_t rows_at_once = 128;

std::size_t lanes_of(std::size_t dimension) { return (dimension + code_lanes - 1) / code_lanes * code_lanes; }

float largest_of(const float* x, std::size_t n) {
  constexpr std::size_t lanes = 16;  // each has its own, or one comparison would wait for the other
  float most[lanes] = {};
  std::size_t i = 0;
  for (; i + lanes <= n; i += lanes)
    for (std::size_t lane = 0; lane < lanes; ++lane) most[lane] = std::max(most[lane], std::fabs(x[i + lane]));
  for (; i < n; ++i) most[0] = std::max(most[0], std::fabs(x[i]));
  return *std::max_element(most, most + lanes);
}

struct coded {
  float step;    ///< of the codes; 0: no step will do, as for a row of zeros
  float length;  ///< of the row
  float off;     ///< length of what the codes leave out
};

/// Codes from -most to most. Lengths are taken in steps, where squares neither get too large nor too small.
template <class Code>
coded encode(const float* x, std::size_t n, float most, Code* codes) {
  static thread_local aligned_array<float> scaled, rest;
  scaled.resize(n);
  rest.resize(n);
  const float largest = largest_of(x, n), steps = most / largest, step = largest / most;
  if (!std::isfinite(steps) || !(step >= std::numeric_limits<float>::min())) {
    std::fill_n(codes, n, Code{0});
    // Zeros, or numbers too small or too large to reckon with.
    const float length = largest == 0 ? 0 : std::numeric_limits<float>::infinity();
    return {0, length, length};
  }
  for (std::size_t i = 0; i < n; ++i) {
    scaled[i] = x[i] * steps;
    codes[i] = static_cast<Code>(scaled[i] + std::copysign(0.5f, scaled[i]));
    rest[i] = scaled[i] - static_cast<float>(codes[i]);
  }
  static const kernels& k = best_kernels();
  const auto length = [&](const float* v) { return step * std::sqrt(k.dot(v, v, n)); };
  return {step, length(scaled.data()), length(rest.data())};
}

/// More than n additions can be off by, as a part of what is added.
float rounding_of(std::size_t n) { return static_cast<float>(n + 16) * 0x1p-23f; }

}  // namespace

coded_bounds::coded_bounds(std::size_t rows, std::size_t dimension)
    : dimension_(dimension), lanes_(lanes_of(dimension)), codes_(rows * lanes_, std::int8_t{0}), numbers_(rows) {
  assert(suits(dimension));
}

void coded_bounds::set(std::size_t row, const float* x, float unit) {
  const auto found = encode(x, dimension_, code_max, codes_.data() + row * lanes_);
  const float length = unit * found.length, off = unit * found.off;
  numbers_[row] = {unit * found.step, length + off, off + 2 * rounding_of(dimension_) * (length + off), length * length};
}

bounding_query::bounding_query(const prepared_query& query)
    : squared_(query.measure() == metric::euclidean), values_(lanes_of(query.dimension())) {
  // As fine as the sum allows.
  const float most = std::floor(std::min<float>(code_query::value_max, sum_max / (code_max * static_cast<float>(values_.lanes()))));
  std::vector<std::int16_t> values(query.dimension());
  const auto found = encode(query.data(), query.dimension(), most, values.data());
  for (std::size_t i = 0; i < values.size(); ++i) values_.set(i, values[i]);
  step_ = found.step, length_ = found.length, off_ = found.off;
}

void bounding_query::least_distances(const coded_bounds& codes, std::size_t first, std::size_t count, float* out) const {
  assert(codes.lanes_ == values_.lanes());
  static const kernels& k = best_kernels();
  static const auto rows = [] {
    std::array<std::uint32_t, rows_at_once> all;
    std::iota(all.begin(), all.end(), 0u);
    return all;
  }();
  const float rounding = 4 * rounding_of(codes.dimension_), squares = length_ * length_, step = step_, off = off_, length = length_;
  for (; count != 0; first += rows_at_once, out += rows_at_once) {
    const auto n = std::min(count, rows_at_once);
    const auto* numbers = codes.numbers_.data() + first;
    for (std::size_t i = 0; i < n; i += code_lanes / sizeof *numbers) __builtin_prefetch(numbers + i);
    const std::span these(rows.data(), n);
    k.code_distances(values_, {codes.codes_.data() + first * codes.lanes_}, these, later_rows(values_, these), out);
    // Without a branch, so that several rows are done at once.
    for (std::size_t i = 0; i < n; ++i) {
      const auto& own = numbers[i];
      // The kernel gives the negative product.
      float least = step * out[i] * own.step - off * own.length - length * own.off - std::numeric_limits<float>::min();
      if (squared_) least = (1 - rounding) * (squares + own.squares) + 2 * least;
      const bool sound = (length * own.length < product_max) & (least <= std::numeric_limits<float>::max());
      out[i] = sound ? least : -std::numeric_limits<float>::infinity();
    }
    count -= n;
  }
}

}  // namespace waggle
