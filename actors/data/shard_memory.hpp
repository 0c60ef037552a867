#pragma once
// What a loaded shard takes from the memory budget, and when it was last used. It is a part of the shard's view cell,
// so the charge lasts as long as readers keep the rows alive. Any thread, unless noted.
#include <atomic>
#include <cstdint>
#include <mutex>

#include "base/memory_budget.hpp"
#include "storage/log/collection_config.hpp"
#include "storage/log/fwd.hpp"
#include "storage/shard/shard_config.hpp"

namespace waggle {

class view_cell;

class shard_memory {
 public:
  struct usage {
    std::uint64_t unsealed = 0, unsealed_rows = 0, indexes = 0;
  };

  /// Charges the cell's view. Only the shard calls it, because only the writer may read a mutable segment's size.
  /// True on the first call.
  bool measure(memory_budget& budget, const view_cell& cell);
  /// Searches build payload indexes and filter caches without the shard's knowledge.
  void measure_indexes(const view_cell& cell);
  usage now() const;

  /// Reads first, so that concurrent searches share the cache line.
  void touch() {
    if (!touched_.load(std::memory_order_relaxed)) touched_ = true;
  }
  bool take_touched() { return touched_.exchange(false); }

  /// Steady times, for the reclaimer's thread alone; 0 is never.
  std::int64_t loaded_ms = 0, used_ms = 0, unload_asked_ms = 0;
  /// The node has moved the shard to disk, or that would free nothing.
  std::atomic<bool> moved_to_disk{false};

 private:
  std::atomic<bool> touched_{true};
  mutable std::mutex lock_;
  bool measured_ = false;
  memory_charge unsealed_, indexes_;
  std::uint64_t unsealed_rows_ = 0;
  std::uint64_t staying_bytes_ = 0;  ///< of rows that no seal would free
};

/// An estimate of what a write adds to mutable segments; 0 if it writes no row.
std::uint64_t added_row_bytes(const std::vector<operation>& ops, std::uint64_t dimension);
/// An estimate of the heap that a segment build takes for each row.
std::uint64_t build_bytes_per_row(const shard_config& config, bool encrypted);
/// An estimate of the heap that the codes of so many sealed points take.
std::uint64_t estimate_code_bytes(const collection_config& config, std::uint64_t points);
/// An estimate of the heap that `points` of `bytes` logical bytes take when they are loaded.
std::uint64_t estimate_load_bytes(const collection_config& config, std::uint64_t points, std::uint64_t bytes,
                                  bool encrypted);

}  // namespace waggle
