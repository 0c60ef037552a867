#pragma once
// Which rows of a segment a filter accepts, without reading their payloads: from the values of the keys that it asks for. A key's values are
// collected when filters ask for it, for some time in each search until all are there, and kept with the segment; those of a declared index
// are collected in the background. Any thread; who can't have them yet does without.
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "storage/payload/declared_index.hpp"
#include "storage/payload/filter.hpp"
#include "storage/payload/filter_tree.hpp"
#include "storage/payload/value_column.hpp"

namespace waggle {

/// Rows that a filter may accept.
struct selected_rows {
  row_bits bits;
  std::size_t count = 0;  ///< of bits that are set
  bool exact = true;      ///< false: the filter has to be asked about each of them, and accepts no other
  bool has(std::uint32_t row) const { return bits[row / 64] >> (row % 64) & 1; }
};

/// How much of a key's missing values one question collects.
enum class collecting : std::uint8_t {
  a_share,  ///< for a search, which may need few rows
  all,      ///< for a caller that would otherwise read every payload itself
};

class value_index {
 public:
  /// At most `bytes_max` are kept.
  value_index(std::uint32_t rows, payload_of_row payload, std::size_t bytes_max);
  ~value_index();

  /// Null when the values don't narrow the rows down. The rows of the last filters are kept: the next search often has the same. Calls
  /// `work_limit::check`.
  std::shared_ptr<const selected_rows> select(const filter& accept, collecting missing = collecting::a_share) const;
  /// Collects these keys, as far as there is room, and forgets those that are declared no longer. Reads all payloads once for each: one
  /// background thread at a time. False: cancelled.
  bool declare(const std::vector<declared_index>& indexes, const std::atomic<bool>& cancel) const;
  /// Whether these were the last that `declare` has done.
  bool has_declared(const std::vector<declared_index>& indexes) const;
  std::size_t bytes() const { return bytes_.load(std::memory_order_relaxed) + kept_bytes_.load(std::memory_order_relaxed); }

 private:
  class selection;
  struct key;
  using column = std::shared_ptr<const value_column>;
  using selected = std::shared_ptr<const selected_rows>;
  struct kept_filter {
    std::string text;
    selected rows;
    std::size_t bytes() const { return text.size() + rows->bits.size() * sizeof(std::uint64_t); }
  };
  selected kept(std::string_view text) const;
  void keep(std::string_view text, const selected& rows) const;
  /// Null: it can't tell, or not yet. With `words`: the column of these.
  column column_of(const payload_path& path, const predicate& test, collecting missing, tokenizer words = nullptr) const;
  /// Null: not yet, or never. Goes on collecting for so long, or until there is more text than `text_max`, unless somebody else does.
  column collected(const payload_path& path, tokenizer words, std::size_t text_max, std::chrono::microseconds at_most) const;
  /// Under `mutex_`. Null: nobody has asked for it, or there was no room.
  key* find(const payload_path& path, tokenizer words) const;

  const std::uint32_t rows_;
  const payload_of_row payload_;
  const std::size_t bytes_max_;
  mutable std::atomic<std::size_t> bytes_{0};
  mutable std::mutex mutex_;
  mutable std::vector<std::unique_ptr<key>> keys_;  ///< guarded by mutex_
  mutable std::vector<declared_index> declared_;    ///< likewise
  mutable std::atomic<std::size_t> kept_bytes_{0};
  mutable std::mutex kept_mutex_;
  mutable std::vector<kept_filter> kept_;  ///< the last used first; guarded by kept_mutex_
};

}  // namespace waggle
