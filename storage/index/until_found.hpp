#pragma once
// Distances for a graph search that only asks whether it comes upon a certain row. One search owns one.
#include <algorithm>
#include <limits>
#include <span>

#include "storage/index/row_codes.hpp"

namespace waggle {

/// Once `row` or one as near has been seen, all rows are infinitely far, which ends the search.
class until_found final : public row_distances {
 public:
  /// `all` outlives the object.
  until_found(const row_distances& all, std::uint32_t row) : all_(&all), row_(row) { all.distances_to(&row, 1, &own_); }

  void distances_to(const std::uint32_t* rows, std::size_t count, float* out) const override {
    distances_before(rows, count, {}, out);
  }
  void prefetch(const std::uint32_t* rows, std::size_t count) const override { all_->prefetch(rows, count); }
  void distances_before(const std::uint32_t* rows, std::size_t count, std::span<const std::uint32_t> next,
                        float* out) const override {
    found_ = found_ || std::ranges::count(next, row_) != 0;
    if (found_) {
      std::fill_n(out, count, std::numeric_limits<float>::infinity());
      return;
    }
    all_->distances_before(rows, count, next, out);
    found_ = std::count_if(out, out + count, [this](float distance) { return distance <= own_; }) != 0;
  }

  bool found() const { return found_; }

 private:
  const row_distances* all_;
  std::uint32_t row_;
  float own_ = 0;
  mutable bool found_ = false;
};

}  // namespace waggle
