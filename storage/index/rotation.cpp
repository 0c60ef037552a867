#include "storage/index/rotation.hpp"

#include <bit>
#include <cmath>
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
  for (std::size_t i = 0; i < width_; ++i) x[i] *= factors[i];
  // Short steps are done several at a time only where the compiler knows them.
  _Pragma("GCC unroll 5") for (std::size_t step = 1; step < 32; step *= 2) mix(x, width_, step);
  for (std::size_t step = 32; step < width_; step *= 2) mix(x, width_, step);
}

}  // namespace waggle
