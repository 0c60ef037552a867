#pragma once
// Decides when to stop waiting for a backlog that the node reports as stalled. One thread at a time.
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

namespace waggle::ctl {

class stall_watch {
 public:
  explicit stall_watch(std::uint32_t retries) : patience_(retries * std::chrono::seconds(30)) {}

  /// Takes each report's `stalled`, which is "" while the backlog shrinks. True for the first of a stall.
  bool begins(std::string_view reason) {
    const bool is_first = reason_.empty() && !reason.empty();
    if (is_first) since_ = std::chrono::steady_clock::now();
    reason_ = reason;
    return is_first;
  }
  bool has_lasted() const { return !reason_.empty() && std::chrono::steady_clock::now() - since_ >= patience_; }
  const std::string& reason() const { return reason_; }

 private:
  std::chrono::seconds patience_;
  std::string reason_;
  std::chrono::steady_clock::time_point since_;
};

}  // namespace waggle::ctl
