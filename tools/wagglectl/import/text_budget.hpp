#pragma once
// How much text a batch may give a model, so that its request is answered well before it times out. Any thread.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>

#include "tools/wagglectl/import/batch.hpp"

namespace waggle::ctl {

class text_budget {
 public:
  std::size_t bytes() const { return bytes_; }

  /// A batch with so much text was answered.
  void count(std::size_t text_bytes, std::chrono::duration<double> took) {
    const std::size_t now = bytes_;
    // The time of a batch that was closed early is mostly the request's own.
    if (text_bytes < now / 2 && took < wanted_time) return;
    const double fitting = static_cast<double>(text_bytes) * (wanted_time / std::max(took, wanted_time / growth_max));
    bytes_ = std::clamp(static_cast<std::size_t>(fitting), bytes_min, batch_body_bytes_max);
  }

 private:
  static constexpr std::chrono::duration<double> wanted_time{4};
  static constexpr double growth_max = 4;
  static constexpr std::size_t bytes_min = 4U << 10;
  static constexpr std::size_t first_bytes = 32U << 10;

  std::atomic<std::size_t> bytes_ = first_bytes;
};

}  // namespace waggle::ctl
