#pragma once
// The payload index of one segment, sealed or mutable: which rows a filter accepts, and the columns of a key
// (ADR 0030, 0098). Any thread; a reader that cannot have a column yet does without.
#include <atomic>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "storage/payload/declared_index.hpp"
#include "storage/payload/filter.hpp"
#include "storage/payload/filter_tree.hpp"
#include "storage/payload/selected_rows.hpp"
#include "storage/payload/value_column.hpp"

namespace waggle {

class column_store;
class saved_column;
struct stored_column;

using id_of_row = std::function<std::string_view(std::uint32_t row)>;

/// The values of one key in the rows from `first` to before `end`. The column uses the segment's row numbers.
struct column_block {
  std::uint32_t first = 0, end = 0;
  std::shared_ptr<const value_column> values;
};
/// Consecutive, from row 0 on. A sealed segment has one block.
using column_blocks = std::shared_ptr<const std::vector<column_block>>;

/// How much of a key's missing values one request collects.
enum class collecting : std::uint8_t {
  a_share,  ///< for a search, which may need few rows
  all,      ///< for a caller that would otherwise read every payload itself
};

class value_index {
 public:
  using selected = std::shared_ptr<const selected_rows>;

  /// The columns take at most `bytes_max`. Without `id`, conditions on ids are left to the caller.
  value_index(std::uint32_t rows, payload_of_row payload, std::size_t bytes_max, id_of_row id = nullptr);
  ~value_index();

  /// Among the first `rows` rows; null if the index excludes none. Calls `work_limit::check`.
  selected select(const filter& accept, std::size_t rows, collecting missing) const;
  selected select(const filter& accept, collecting missing = collecting::a_share) const { return select(accept, rows_, missing); }
  /// Blocks that cover the first `rows` rows, and maybe later ones. Null if there is no room or they are not complete
  /// yet. With `words`, the values are the tokens of the key's strings. Calls `work_limit::check`.
  column_blocks columns(const payload_path& path, std::size_t rows, collecting missing, const tokenizer& words = nullptr) const;
  /// The blocks that the key has now, of values or of words; null if none. Collects nothing.
  column_blocks built_columns(const payload_path& path) const;
  /// The same, but never those of words.
  column_blocks existing_columns(const payload_path& path) const;

  /// Of a sealed segment, before it is read: these keys need no payloads.
  void adopt(std::vector<stored_column> stored);
  void adopt_saved(std::vector<std::shared_ptr<const saved_column>> saved);
  /// Collects these keys, as far as there is room, and forgets those that are no longer declared. Reads all payloads
  /// once per key: one background thread at a time. False if cancelled.
  bool declare(const std::vector<declared_index>& indexes, const std::atomic<bool>& cancel) const;
  /// Whether these are the last that `declare` completed.
  bool has_declared(const std::vector<declared_index>& indexes) const;

  /// For the writer of a mutable segment: one more row can be read. Indexes the declared keys in small batches.
  void append(std::size_t payload_bytes, std::span<const declared_index> indexes);

  std::size_t bytes() const;

 private:
  using cached_filter = std::pair<std::string, selected>;
  selected cached(std::string_view text) const;
  void cache(std::string_view text, const selected& rows) const;

  std::atomic<std::uint32_t> rows_;
  const std::unique_ptr<column_store> columns_;
  std::uint32_t batch_rows_ = 0;  ///< the writer's: appended since it last indexed
  std::size_t batch_bytes_ = 0;   ///< their payloads
  mutable std::mutex mutex_;      ///< guards what follows
  mutable std::vector<declared_index> declared_;
  mutable std::vector<cached_filter> cached_;  ///< the most recently used first
};

}  // namespace waggle
