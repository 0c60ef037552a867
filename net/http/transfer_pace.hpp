#pragma once
// Whether a client has lately moved a body or a response at 1 MiB/s (ADR 0067). Pure; the connection's thread.
#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace waggle {

class transfer_pace {
 public:
  void start(std::int64_t now_us) { due_us_ = now_us + grace_us; }
  /// Lead and lag are capped, so a fast start does not pay for a trickle, and a client that speeds up recovers.
  void moved(std::size_t bytes, std::int64_t now_us) {
    const auto earned_us = static_cast<std::int64_t>(bytes) * 1'000'000 / bytes_per_second;
    due_us_ = std::clamp(due_us_ + earned_us, now_us - grace_us, now_us + grace_us);
  }
  /// For time that the node made the client wait.
  void excuse(std::int64_t waited_us) { due_us_ += waited_us; }
  bool is_behind(std::int64_t now_us) const { return now_us > due_us_; }

 private:
  static constexpr std::int64_t bytes_per_second = 1 << 20;
  /// Shorter than a request waits for memory, so that the waiting one is still served.
  static constexpr std::int64_t grace_us = 5'000'000;
  std::int64_t due_us_ = 0;
};

}  // namespace waggle
