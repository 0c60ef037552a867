// Rows whose vectors are lost. Their runs stay in memory: in a file they would pass for points that never had a vector.
#include <algorithm>
#include <utility>

#include "storage/shard/shard_core.hpp"

namespace waggle {

result<void> shard_core::restore_incomplete(seq_range range, std::vector<row>&& rows, std::span<const seq_no> lost) {
  std::vector<std::pair<seq_no, std::int64_t>> expiring;
  for (const auto& one : rows)
    if (one.seq > last_row_ && one.data.expires_ms != 0) expiring.emplace_back(one.seq, one.data.expires_ms);
  if (range.last > last_row_) {
    freeze();
    last_row_ = range.last;
    last_seq_ = std::max(last_seq_, range.last);
    start_active();
  }
  const bool had_column = default_column_;
  auto restored = restore_rows(range, std::move(rows));
  default_column_ = had_column;
  if (!restored) return restored;
  for (auto& u : units_)
    if (u.range.first >= range.first && u.range.last <= range.last) u.incomplete = true;
  for (const auto& [seq, at_ms] : expiring) note_end(seq, at_ms);
  lost_.insert(lost.begin(), lost.end());
  live_.lost = lost_.size();
  return {};
}

bool shard_core::has_incomplete_runs() const { return std::ranges::any_of(units_, &unit::incomplete); }

}  // namespace waggle
