#pragma once
// The writes of one collection that wait for the memory budget. Pure; owned by the collection actor, on its thread.
#include <cstdint>
#include <functional>
#include <vector>

#include "actors/data/shard_memory.hpp"
#include "base/memory_budget.hpp"

namespace waggle {

class write_throttle {
 public:
  /// Called with null when the write may go on.
  using continuation = std::function<void(const failure*)>;
  static constexpr std::int64_t delay_us_max = 2'000'000;

  explicit write_throttle(memory_budget& budget) : budget_(budget) {}

  /// Whether a write that adds `bytes` to a collection of this size need not wait.
  bool admits(std::uint64_t bytes, const shard_memory::usage& held) const;
  /// For at most half of the request's remaining time, so that the delay does not end in a 504.
  void delay(std::uint64_t bytes, std::int64_t now_us, std::int64_t left_us, continuation then);
  /// Continues those that fit or have waited long enough; refuses the latter if the budget is full.
  void recheck(const shard_memory::usage& held, std::int64_t now_us);
  void release_all();
  /// Without calling them.
  void clear() { delayed_.clear(); }
  bool empty() const { return delayed_.empty(); }

 private:
  struct delayed_write {
    std::uint64_t bytes;
    std::int64_t until_us;
    continuation then;
  };

  memory_budget& budget_;
  std::vector<delayed_write> delayed_;
};

}  // namespace waggle
