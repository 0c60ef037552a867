#pragma once
// Chooses the width of a graph search for each query, from the distances that it finds (ADR 0104). Where many rows are
// almost as near as the best, the links say little about the way, and more rows must be expanded. The search ends at
// the first rank n with
//
//   (distance[n] / distance[10] - 1) * sqrt(n) >= margin          distances are squared
//
// One search owns one.
#include <algorithm>
#include <cmath>
#include <cstddef>
#include <limits>

#include "storage/index/beam.hpp"

namespace waggle {

class adaptive_width {
 public:
  static constexpr std::size_t reference_rank = 10;

  /// `origin` is the distance of a row at the query's own place. `cutoff` replaces the tenth distance if it is less.
  adaptive_width(float margin, std::size_t width_min, float origin, float cutoff)
      : margin_(margin),
        origin_(origin),
        cutoff_(cutoff),
        width_min_(std::max(width_min, reference_rank)),
        width_(width_min_) {}

  /// Rows that are farther need no expansion, whatever else the search will find.
  float bound(const beam& found) {
    if (found.size() < width_min_) return std::numeric_limits<float>::infinity();
    const float reference = std::max(origin_, std::min(cutoff_, found[reference_rank - 1].distance));
    const auto bound_at = [&](std::size_t rank) {
      return reference + ((reference - origin_) * margin_ / std::sqrt(static_cast<float>(rank)));
    };
    width_ = std::min(width_, found.size());
    while (width_ > width_min_ && found[width_ - 1].distance > bound_at(width_)) --width_;
    while (width_ < found.size() && found[width_].distance <= bound_at(width_ + 1)) ++width_;
    return std::max(found[width_min_ - 1].distance, bound_at(width_));
  }

 private:
  float margin_, origin_, cutoff_;
  std::size_t width_min_;
  std::size_t width_;  ///< at the last call; it moves little between calls
};

}  // namespace waggle
