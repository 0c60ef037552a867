#pragma once
// A sealed segment's rows sorted by id, so that a page can seek to its cursor (ADR 0074). The pages that need the order
// build it, each continuing where the last one stopped. Owned by the `sealed_run`; any thread, and none waits.
#include <atomic>
#include <chrono>
#include <mutex>
#include <vector>

#include "storage/shard/shard_view.hpp"

namespace waggle {

/// A page scans fewer candidates than this and reads no other id, so a tiny segment has no id order.
inline constexpr std::size_t listed_rows_min = 128;

inline id_place sort_key(const row_fields& row, id_collation by) {
  return {row.id, by == id_collation::integers_first && row.integer_id};
}

class id_order {
 public:
  id_order(const row_source& source, std::size_t rows, id_collation by) : source_(source), rows_(rows), by_(by) {}

  /// Row numbers, deleted rows included. Empty until the order is complete.
  std::span<const std::uint32_t> rows() const;
  /// Sorts for one step, and on until `until`, unless another thread is sorting. Calls `work_limit::check`.
  void build(std::chrono::steady_clock::time_point until);
  std::size_t bytes() const { return bytes_.load(std::memory_order_relaxed); }

 private:
  struct block_head {
    id_place key;
    std::size_t at;  ///< in `blocks_`
    bool operator<(const block_head& other) const { return other.key < key; }
  };
  void sort_block();
  void merge_step();
  void push_head(std::size_t at);

  const row_source& source_;
  const std::size_t rows_;
  const id_collation by_;
  std::atomic<std::size_t> bytes_{0};
  std::atomic<bool> complete_{false};  ///< nothing below changes any more
  std::mutex building_;
  std::vector<std::uint32_t> blocks_;  ///< rows, sorted within blocks of equal size
  std::vector<block_head> heads_;      ///< a heap with the least id on top
  std::vector<std::uint32_t> sorted_;
};

}  // namespace waggle
