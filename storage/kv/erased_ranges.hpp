#pragma once
// Where keys of the family `points` were erased, and when it is worth measuring how much of a range is left (ADR 0070).
// Only a hint: a range that is lost here waits for RocksDB's own compactions. Owned by kv_store; any thread.
#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "storage/kv/kv_batch.hpp"

namespace waggle {

class erased_ranges {
 public:
  using range = std::pair<std::string, std::string>;
  struct tally {
    std::uint64_t keys = 0;
    std::uint64_t due_keys = 0;  ///< an earlier measurement asks to wait for so many
    std::uint64_t position = 0;  ///< of its database, after the last erase
    std::int64_t first_us = 0, last_us = 0;
    /// Of a range that was erased as a whole: the store's `rewritten_bytes` at that time.
    std::optional<std::uint64_t> rewritten_before{};
  };
  using tallies = std::map<range, tally>;

  /// A range is due when erasing has paused, or has gone on for long.
  static constexpr std::int64_t quiet_us = 2'000'000, delay_us_max = 30'000'000;

  /// Single keys are counted by shard and kind.
  static tallies erased_by(const kv_batch& batch);
  static range with_prefix(std::string_view prefix);

  void add(const range& where, const tally& more);
  /// Whether `take_due` may return something, now or later, without another `add`.
  bool pending() const { return pending_; }
  tallies take_due(std::int64_t now_us);

 private:
  std::mutex mutex_;
  tallies ranges_;
  std::atomic<bool> pending_{false};
};

}  // namespace waggle
