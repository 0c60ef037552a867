#pragma once
// The rows of a part that are visible and that the payload index does not rule out. One request owns it.
#include <bit>

#include "storage/payload/read_counters.hpp"
#include "storage/shard/ranking.hpp"

namespace waggle {

/// Parts that may have a match, with their selections. It waits for whole columns, which costs less than a scan.
inline std::vector<searched_part> matching_parts(shard_view::views shards, const filter& accept) {
  std::vector<searched_part> parts;
  for (const auto& view : shards)
    for (const auto& one : view->parts()) {
      if (one.live == 0) continue;
      searched_part part{&one, view->as_of().value};
      if (!accept.matches_all()) part.selected = select_rows(part, accept, collecting::all);
      if (!part.selected || part.selected->count != 0) parts.push_back(std::move(part));
    }
  return parts;
}

class candidate_rows {
 public:
  explicit candidate_rows(const searched_part& part) : part_(&part) {}

  const searched_part& part() const { return *part_; }
  /// Takes any row number: a column may be newer than the view.
  bool has(std::uint32_t row) {
    return row < part_->count() && (!part_->selected || part_->selected->has(row)) && visible(row);
  }

  /// Calls `visit(row)` for those in [first, end), ascending. Calls `work_limit::check`.
  template <class Visit>
  void for_each(std::size_t first, std::size_t end, Visit visit) {
    constexpr std::size_t rows_per_check = 256;
    end = std::min(end, part_->count());
    std::size_t read = 0;
    const auto offer = [&](std::size_t row) {
      if (++read % rows_per_check == 0) work_limit::check();
      if (visible(row)) visit(static_cast<std::uint32_t>(row));
    };
    if (!part_->selected) {
      for (auto row = first; row < end; ++row) offer(row);
    } else if (part_->selected->is_list()) {
      for (const auto row : part_->selected->list())
        if (row >= first && row < end) offer(row);
    } else {
      const auto& words = part_->selected->bits();
      for (auto at = first / 64; at * 64 < end; ++at)
        for (auto bits = words[at]; bits != 0; bits &= bits - 1)
          if (const auto row = at * 64 + static_cast<std::size_t>(std::countr_zero(bits)); row >= first && row < end)
            offer(row);
    }
    count_rows_read(read);
  }

 private:
  bool visible(std::size_t row) {
    if (row < stretch_.first || row >= stretch_.first + stretch_.block.count) stretch_ = part_->rows().stretch_at(row);
    return stretch_.visible(row - stretch_.first, part_->as_of);
  }

  const searched_part* part_;
  row_run::stretch stretch_{};  ///< of the last row
};

}  // namespace waggle
