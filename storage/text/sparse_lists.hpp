#pragma once
// The sparse vectors of a segment turned round: for each index the rows that have it, with their values. Made by the segment's build, or
// when a search first asks: whoever asks works at it until his work_limit, the next one goes on from there. Any thread.
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <span>
#include <unordered_map>
#include <vector>

namespace waggle {

class sparse_lists {
 public:
  struct item {
    std::uint32_t row;
    float value;
  };
  /// Row r has the indices and values [offsets[r], offsets[r+1]); there is one offset more than rows. The spans outlive
  /// this.
  sparse_lists(std::span<const std::uint64_t> offsets, std::span<const std::uint32_t> indices,
               std::span<const float> values)
      : offsets_(offsets), row_indices_(indices), row_values_(values) {}

  /// Rows ascending. Calls work_limit::check.
  std::span<const item> find(std::uint32_t index) const;
  /// Memory beside the vectors; 0 until the lists are whole.
  std::size_t bytes() const;
  /// Makes the lists now. Calls work_limit::check.
  void complete() const;

 private:
  void count_uses() const;
  void place_lists() const;
  void fill_lists() const;

  std::span<const std::uint64_t> offsets_;
  std::span<const std::uint32_t> row_indices_;
  std::span<const float> row_values_;

  mutable std::atomic<bool> whole_{false};  ///< nothing below changes any more
  mutable std::mutex at_work_;
  /// First the uses of an index, then where its next item goes.
  mutable std::unordered_map<std::uint32_t, std::uint64_t> next_;
  mutable std::size_t counted_ = 0;             // of the indices
  mutable std::size_t filled_ = 0;              // rows
  mutable std::vector<std::uint32_t> indices_;  // ascending
  mutable std::vector<std::uint64_t> starts_;   // one more than indices
  mutable std::vector<item> items_;
};

}  // namespace waggle
