#pragma once
// The rows of a sealed segment that match the filters of its latest listings and counts, so that the pages of one
// listing evaluate their filter once (ADR 0074). Searches do not read it: their plan must not change between pages.
// Owned by the `sealed_run`; any thread.
#include <array>
#include <memory>
#include <mutex>
#include <vector>

#include "storage/payload/value_index.hpp"

namespace waggle {

class match_cache {
 public:
  /// SHA-256 of the filter's text, which may be megabytes long.
  using key = std::array<std::uint8_t, 32>;
  /// Deleted rows are included, so an entry holds for every view.
  using matches = std::shared_ptr<const selected_rows>;

  /// Null if unknown.
  matches find(const key& filter_key);
  void put(const key& filter_key, matches rows);
  std::size_t bytes() const;

 private:
  using entry = std::pair<key, matches>;
  static constexpr std::size_t entries_max = 8;

  mutable std::mutex mutex_;
  std::vector<entry> entries_;  ///< the most recently used last
};

}  // namespace waggle
