#pragma once
// Of the filters whose matches in one file are scanned again and again: the sketch of those rows alone (ADR 0047). Together they have no more rows than
// the file. Any thread.
#include <cstdint>
#include <memory>
#include <mutex>
#include <vector>

#include "storage/index/row_codes.hpp"
#include "storage/index/row_sketch.hpp"
#include "storage/payload/value_index.hpp"

namespace waggle {

struct sketch_excerpt {
  std::vector<std::uint32_t> rows;  ///< of the file, ascending
  row_sketch sketch;
};

class sketch_excerpts {
 public:
  /// Making one takes about as long as it saves in so many scans.
  static constexpr std::uint32_t scans_min = 32;
  /// A filter is known by its rows, for as long as the file's values keep those.
  using matches = std::shared_ptr<const selected_rows>;

  explicit sketch_excerpts(std::size_t file_rows) : rows_max_(file_rows) {}
  /// Null: there is none.
  std::shared_ptr<const sketch_excerpt> find(const matches& of) const;
  /// These were scanned without one, by `codes`, which have a sketch. May make theirs, and calls `work_limit::check` then.
  void count_scan(const matches& of, const row_distances& codes);
  std::size_t bytes() const;

 private:
  struct entry {
    std::weak_ptr<const selected_rows> of;
    std::uint64_t counted_since = 0;  ///< on `clock_`, as the next one
    mutable std::uint64_t used = 0;
    std::uint32_t scans = 0;
    std::size_t rows = 0;  ///< that it has room for; without an `excerpt` somebody is making it
    std::shared_ptr<const sketch_excerpt> excerpt = nullptr;
  };
  /// True: the caller has room for their excerpt, and is to make it.
  bool is_due(const matches& of);
  /// Null: it was not made.
  void keep(const matches& of, std::shared_ptr<const sketch_excerpt> made);

  const std::size_t rows_max_;
  mutable std::mutex mutex_;
  mutable std::uint64_t clock_ = 0;  ///< counts uses and scans
  std::vector<entry> entries_;
};

}  // namespace waggle
