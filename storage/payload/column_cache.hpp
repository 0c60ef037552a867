#pragma once
// What facets, `order_by` and formulas derive from one `value_column` on first use (ADR 0099). The column owns it.
// Any thread; nothing is computed under the lock, so two first readers may both do the work.
#include <atomic>
#include <map>
#include <memory>
#include <mutex>

#include "storage/payload/doc_values.hpp"

namespace waggle {

class column_cache {
 public:
  using numbers = std::shared_ptr<const std::vector<std::uint32_t>>;
  /// An immutable set of rows, a bit each. Missing words count as zero.
  struct dead_bits {
    std::shared_ptr<const void> owner;
    std::span<const std::uint64_t> words;
  };

  /// `column` is the owner, here and below. Valid as long as the cache.
  const doc_values& by_row(const value_column& column);
  /// For each ordinal, its rows that are not dead. Reads only the rows in which `dead` differs from the last call's.
  numbers live_counts(const value_column& column, const dead_bits& dead);
  /// The rows of a value that have the least ids, ascending by id, as far as they were kept. May be null.
  numbers ties(std::uint32_t ordinal) const;
  /// Does nothing if as many are kept already.
  void keep_ties(std::uint32_t ordinal, const numbers& rows);
  std::size_t bytes() const { return bytes_.load(std::memory_order_relaxed); }

 private:
  std::atomic<std::size_t> bytes_{0};
  mutable std::mutex mutex_;
  std::unique_ptr<const doc_values> by_row_;
  numbers counts_;
  dead_bits dead_;  ///< those that `counts_` leaves out
  std::map<std::uint32_t, numbers> ties_;
};

}  // namespace waggle
