#include "storage/payload/column_cache.hpp"

#include <algorithm>
#include <bit>

#include "base/work_limit.hpp"
#include "storage/payload/read_counters.hpp"
#include "storage/payload/value_column.hpp"

namespace waggle {
namespace {

constexpr std::uint32_t compared_words = 64;
using bit_words = std::span<const std::uint64_t>;

/// Calls `visit(row, is_set_after)` for the bits that differ in the words from `first` to before `end`.
template <class Visit>
void for_each_difference(bit_words before, bit_words after, std::uint32_t first, std::uint32_t end, Visit visit) {
  const auto word_at = [](bit_words words, std::uint32_t at) { return at < words.size() ? words[at] : 0; };
  for (; first < end; first += compared_words) {
    const auto next = std::min(end, first + compared_words);
    if (next <= std::min(before.size(), after.size()) &&
        std::equal(before.data() + first, before.data() + next, after.data() + first))
      continue;
    work_limit::check();
    for (auto at = first; at < next; ++at)
      for (auto bits = word_at(before, at) ^ word_at(after, at); bits != 0; bits &= bits - 1) {
        const auto bit = static_cast<std::uint32_t>(std::countr_zero(bits));
        visit(at * 64 + bit, (word_at(after, at) >> bit & 1) != 0);
      }
  }
}

std::vector<std::uint32_t> count_all_rows(const doc_values& rows, std::uint32_t ordinals) {
  constexpr std::uint32_t rows_per_check = 4096;
  std::vector<std::uint32_t> counts(ordinals);
  for (auto row = rows.first(); row < rows.end(); ++row) {
    if (row % rows_per_check == 0) work_limit::check();
    for (const auto ordinal : rows.of(row)) ++counts[ordinal];
  }
  count_rows_read(rows.end() - rows.first());
  return counts;
}

}  // namespace

const doc_values& column_cache::by_row(const value_column& column) {
  std::unique_lock hold(mutex_);
  if (by_row_) return *by_row_;
  hold.unlock();
  auto made = std::make_unique<const doc_values>(column);
  hold.lock();
  if (!by_row_) {
    bytes_ += made->bytes();
    by_row_ = std::move(made);
  }
  return *by_row_;
}

column_cache::numbers column_cache::live_counts(const value_column& column, const dead_bits& dead) {
  std::unique_lock hold(mutex_);
  if (counts_ && dead_.owner == dead.owner) return counts_;
  const auto known = counts_;
  const auto dead_before = dead_;
  hold.unlock();

  const auto& rows = by_row(column);
  auto counts = std::make_shared<std::vector<std::uint32_t>>(known ? *known : count_all_rows(rows, column.values()));
  std::size_t changed = 0;
  // An older view has fewer dead rows, so counts also go up.
  const auto adjust = [&](std::uint32_t row, bool died) {
    ++changed;
    for (const auto ordinal : rows.of(row)) died ? --(*counts)[ordinal] : ++(*counts)[ordinal];
  };
  for_each_difference(dead_before.words, dead.words, rows.first() / 64, (rows.end() + 63) / 64, adjust);
  count_rows_read(changed);

  hold.lock();
  if (!counts_) bytes_ += counts->size() * sizeof(std::uint32_t);
  bytes_ += dead.words.size_bytes();
  bytes_ -= dead_.words.size_bytes();
  counts_ = std::move(counts);
  dead_ = dead;
  return counts_;
}

column_cache::numbers column_cache::ties(std::uint32_t ordinal) const {
  const std::lock_guard hold(mutex_);
  const auto found = ties_.find(ordinal);
  return found == ties_.end() ? nullptr : found->second;
}

void column_cache::keep_ties(std::uint32_t ordinal, const numbers& rows) {
  constexpr std::size_t entry_bytes = 112;  // a node of the map and a shared vector
  const std::lock_guard hold(mutex_);
  auto& kept = ties_[ordinal];
  const auto before = kept ? kept->size() : 0;
  if (before >= rows->size()) return;
  bytes_ += (rows->size() - before) * sizeof(std::uint32_t) + (kept ? 0 : entry_bytes);
  kept = rows;
}

}  // namespace waggle
