#pragma once
// A sealed segment's rows sorted by the numbers under one payload key, so that a page with `order_by` can seek to its
// first value (ADR 0074). Pages build it in resumable steps. Owned by the `sealed_run`; any thread.
#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <span>
#include <vector>

#include "storage/payload/path.hpp"

namespace waggle {

class value_order {
 public:
  struct entry {
    double rounded;
    std::int32_t remainder;  ///< what a double loses of a 64-bit integer
    std::uint32_t row;
    long double value() const { return static_cast<long double>(rounded) + remainder; }
    bool operator<(const entry& other) const {
      return rounded != other.rounded ? rounded < other.rounded : remainder < other.remainder;
    }
  };
  /// Doubles and 64-bit integers.
  using values_of_row = std::function<std::vector<long double>(std::size_t row)>;
  /// A segment with more values per row, on average, never gets an order.
  static constexpr std::size_t values_per_row_max = 4;

  explicit value_order(std::size_t rows) : rows_(rows) {}

  /// Works for one step, and on until `until`, unless another thread is at it. Calls `work_limit::check`.
  void build(const values_of_row& values, std::chrono::steady_clock::time_point until);
  bool complete() const { return complete_.load(std::memory_order_acquire); }
  /// Only once it is complete. Ascending, ties in any order, deleted rows included.
  std::span<const entry> entries() const { return entries_; }
  std::size_t bytes() const { return bytes_.load(std::memory_order_relaxed); }

 private:
  void add_row(const std::vector<long double>& values);

  const std::size_t rows_;
  std::atomic<std::size_t> bytes_{0};
  std::atomic<bool> complete_{false};  ///< nothing below changes any more
  std::mutex building_;
  std::vector<entry> entries_;  ///< a heap of `unsorted_` entries, then the sorted ones: heapsort can pause anywhere
  std::size_t rows_read_ = 0, unsorted_ = 0;
  bool too_large_ = false;
};

/// A segment's orders for the keys that were last paged by.
class value_order_cache {
 public:
  explicit value_order_cache(std::size_t rows) : rows_(rows) {}

  /// Null if the key has none, unless `create`.
  std::shared_ptr<value_order> find(const payload_path& key, bool create);
  std::size_t bytes() const;

 private:
  using entry = std::pair<payload_path, std::shared_ptr<value_order>>;
  static constexpr std::size_t entries_max = 4;

  const std::size_t rows_;
  mutable std::mutex mutex_;
  std::vector<entry> entries_;  ///< the most recently used last
};

}  // namespace waggle
