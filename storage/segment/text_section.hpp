#pragma once
// Makes the postings of a new segment. Rows that were indexed before have their lists copied under their new numbers;
// only the others are analysed (ADR 0102). The bytes are the same either way. For a build's thread.
#include <atomic>
#include <span>
#include <string>

#include "storage/segment/row_source.hpp"
#include "storage/text/bm25.hpp"

namespace waggle {

struct picked_row;
struct segment_plan;

/// The text index that `rows` has: in `file`, or in memory, where it no longer grows.
struct indexed_text {
  const row_source* rows = nullptr;
  const text_analysis* analysis = nullptr;  ///< null: no row has text
  const postings_view* file = nullptr;
  const memory_postings* terms = nullptr;
  const growing_words* words = nullptr;

  /// Whether a segment with the analysis `wanted` can take it over.
  bool serves(const text_analysis& wanted) const;
};

/// Empty if no row has text, or once `cancel` is set.
std::string text_section(const segment_plan& plan, std::span<const picked_row> rows, const std::atomic<bool>& cancel);

}  // namespace waggle
