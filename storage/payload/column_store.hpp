#pragma once
// The columns of one segment, by key. As a mutable segment grows, a key gains immutable blocks, which readers merge
// geometrically, so a payload is parsed once per key (ADR 0098). Any thread; no lock is held while a block is built.
#include <limits>

#include "storage/payload/column_builder.hpp"
#include "storage/payload/stored_column.hpp"

namespace waggle {

class column_store {
 public:
  static constexpr std::size_t any_text = std::numeric_limits<std::size_t>::max();

  column_store(indexed_rows source, std::size_t bytes_max) : source_(std::move(source)), bytes_max_(bytes_max) {}

  /// As `value_index::columns`. Collecting pauses at `text_max` bytes of distinct values.
  column_blocks read(const column_key& key, std::uint32_t rows, collecting missing, std::size_t text_max = any_text);
  /// For a background thread, which may sleep. False if cancelled.
  bool complete(const column_key& key, std::uint32_t rows, const std::atomic<bool>& cancel);
  /// For the writer: indexes up to row `end`, unless rows before `first` are missing too. Never merges.
  void append(const column_key& key, std::uint32_t first, std::uint32_t end);
  /// Each stands in for the payloads when its key is first collected.
  void adopt(std::vector<stored_column> stored, saved_columns saved);
  bool has_saved() const { return has_saved_; }
  /// For a lookup in a key that is saved, and has no block yet: as `saved_column::excerpt`. Otherwise null.
  column_blocks excerpt(const column_key& key, std::uint32_t rows, const std::vector<std::string>& values,
                        bool prefixes) const;
  void forget(const column_key& key);
  /// As `value_index::built_columns`.
  column_blocks built(const payload_path& path) const;
  /// Null if the key has no block yet.
  column_blocks existing(const column_key& key) const;
  bool has_blocks(const column_key& key) const { return existing(key) != nullptr; }

  const indexed_rows& source() const { return source_; }
  void allow_more(std::size_t bytes) { bytes_max_ += bytes; }
  std::size_t bytes() const;

 private:
  struct entry;
  using lock = std::unique_lock<std::mutex>;

  // These require the lock.
  /// Null if there is no room for the key.
  std::shared_ptr<entry> entry_for(const column_key& key, std::uint32_t rows);
  std::size_t room() const;
  std::shared_ptr<const saved_column> find_saved(const column_key& key) const;
  /// Gives the entry a builder that replaces the blocks from number `kept` on and reaches row `end`.
  void start_block(entry& column, std::size_t kept, std::uint32_t end);
  /// Runs the entry's builder without the lock. True if its block is now in place.
  static bool resume(lock& held, entry& column, std::chrono::microseconds at_most, std::size_t text_max,
                     bool for_request);
  /// For about as long as a scan of `rows` takes, at most. Scans would starve a background build, whose priority is
  /// low.
  static void wait_for_builder(lock& held, entry& column, std::uint32_t rows);
  /// While another thread builds: the entry's blocks, with a private one for a few missing rows. May release the lock.
  column_blocks read_busy(lock& held, const entry& column, std::uint32_t rows) const;

  const indexed_rows source_;
  std::atomic<std::size_t> bytes_max_;
  mutable std::mutex mutex_;
  std::vector<std::shared_ptr<entry>> entries_;
  std::vector<stored_column> stored_;
  saved_columns saved_;
  std::atomic<bool> has_saved_{false};
};

}  // namespace waggle
