#include "actors/operations/match_queue.hpp"

#include "storage/apply/snapshot_task.hpp"
#include "storage/log/operation.hpp"
#include "storage/shard/view_damage.hpp"

namespace waggle::ops {

result<void> match_queue::fill(const row_check& check) {
  // Rows of remote shards come with their payloads.
  const std::size_t page_rows = shard_view::line_of(views_) ? 1000 : 16'384;
  while (!read_all_ && waiting_.size() <= single_entry_points_max) {
    const auto page = verified_matching(views_, *accept_, page_rows, read_through_);
    if (!page) return page.error();
    for (const auto& found : *page) {
      const auto& row = found.row;
      if (check)
        if (auto good = check(row); !good) return good;
      const auto vector_bytes =
          4 * views_.front()->dimension() + 8 * row.sparse.indices.size() + row.vectors.named_bytes();
      waiting_.push_back(
          {std::string(row.id), row.seq, row.id.size() + vector_bytes + row.payload.size() + added_bytes_});
      read_through_ = row.id;
    }
    read_all_ = page->size() < page_rows;
  }
  return {};
}

bool match_queue::fits_single_entry() const {
  std::size_t bytes = 0;
  for (const auto& one : waiting_) bytes += one.bytes;
  return waiting_.size() <= single_entry_points_max && bytes <= single_entry_bytes_max;
}

void match_queue::take(delete_points_op& into, bool all, bool bounded) {
  const std::size_t step_points = bounded ? bounded_step_size.points : 2048;
  const std::size_t step_bytes = bounded ? bounded_step_size.bytes : 2u << 20;
  std::size_t taken = 0, bytes = 0;
  while (taken < waiting_.size() && (all || (taken < step_points && bytes < step_bytes))) {
    auto& one = waiting_[taken++];
    into.ids.push_back(std::move(one.id));
    into.only_versions.push_back(one.version);
    bytes += one.bytes;
  }
  waiting_.erase(waiting_.begin(), waiting_.begin() + static_cast<std::ptrdiff_t>(taken));
}

}  // namespace waggle::ops
