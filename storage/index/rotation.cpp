#include "storage/index/rotation.hpp"

#include <bit>
#include <cmath>
#include <cstring>
#include <random>

namespace waggle {
namespace {

/// Each value and the one `step` places further become their sum and their difference.
[[gnu::always_inline]] inline void mix(float* x, std::size_t width, std::size_t step) {
  for (std::size_t first = 0; first + step < width; first += 2 * step) {
    float *__restrict low = x + first, *__restrict high = low + step;
    for (std::size_t i = 0; i < step; ++i) {
      const float a = low[i], b = high[i];
      low[i] = a + b;
      high[i] = a - b;
    }
  }
}

using four = float __attribute__((vector_size(16)));

four load(const float* from) {
  four values;
  std::memcpy(&values, from, sizeof values);
  return values;
}

/// The factors, and `mix` with the steps 1 and 2, which the compiler would do one value at a time.
four scaled_and_mixed(const float* x, const float* factors) {
  four v = load(x) * load(factors);
  v = __builtin_shufflevector(v, v, 1, 0, 3, 2) + v * four{1, -1, 1, -1};
  return __builtin_shufflevector(v, v, 2, 3, 0, 1) + v * four{1, 1, -1, -1};
}

}  // namespace

rotation::rotation(std::size_t dimension) : dimension_(dimension), width_(std::bit_floor(dimension)) {
  std::mt19937_64 random(dimension);
  const float scale = 1 / std::sqrt(static_cast<float>(width_));
  for (std::size_t i = 0; i < (width_ == dimension ? 1 : 2) * width_; ++i) factors_.push_back(random() >> 63 ? scale : -scale);
}

void rotation::turn(float* x) const {
  transform(x, factors_.data());
  if (width_ != dimension_) {
    // The last places, and then each with one from the other half.
    transform(x + dimension_ - width_, factors_.data() + width_);
    constexpr float half_turn = 0.70710678f;
    const std::size_t half = dimension_ / 2;
    float* other = x + dimension_ - half;
    for (std::size_t i = 0; i < half; ++i) {
      const float a = x[i] * half_turn, b = other[i] * half_turn;
      x[i] = a + b;
      other[i] = a - b;
    }
  }
  for (std::size_t i = 0; i < dimension_; ++i) x[i] = std::isfinite(x[i]) ? x[i] : 0.0f;
}

void rotation::transform(float* x, const float* factors) const {
  const std::size_t width = width_;
  std::size_t step = width < 16 ? 1 : 16;
  for (std::size_t i = 0; i < width && step == 1; ++i) x[i] *= factors[i];
  for (std::size_t i = 0; i < width && step == 16; i += 16) {
    four part[4];
    for (std::size_t n = 0; n < 4; ++n) part[n] = scaled_and_mixed(x + i + 4 * n, factors + i + 4 * n);
    const four a = part[0] + part[1], b = part[0] - part[1], c = part[2] + part[3], d = part[2] - part[3];
    const four mixed[4] = {a + c, b + d, a - c, b - d};
    std::memcpy(x + i, mixed, sizeof mixed);
  }
  for (; step < width; step *= 2) mix(x, width, step);
}

}  // namespace waggle
