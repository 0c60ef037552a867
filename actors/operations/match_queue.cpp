#include "actors/operations/match_queue.hpp"

#include "actors/data/collection_reader.hpp"

namespace waggle::ops {

result<void> match_queue::fill(const row_check& check) {
  // Rows of remote shards come with their payloads.
  const std::size_t page_rows = shard_view::line_of(views_) ? 1000 : 16'384;
  while (!read_all_ && waiting_.size() <= single_entry_points_max) {
    const auto page = shard_view::matching(views_, accept_, page_rows, read_through_, false);
    for (const auto& found : page) {
      const auto& row = found.row;
      if (check)
        if (auto good = check(row); !good) return good;
      const auto vector_bytes = 4 * views_.front()->dimension() + 8 * row.sparse.indices.size();
      if (!is_skipped(row.id))
        waiting_.push_back(
            {std::string(row.id), row.seq, row.id.size() + vector_bytes + row.payload.size() + added_bytes_});
      read_through_ = row.id;
    }
    read_all_ = page.size() < page_rows;
  }
  return {};
}

bool match_queue::fits_single_entry() const {
  std::size_t bytes = 0;
  for (const auto& one : waiting_) bytes += one.bytes;
  return waiting_.size() <= single_entry_points_max && bytes <= single_entry_bytes_max;
}

delete_points_op match_queue::peek(bool all) const {
  constexpr std::size_t step_points = 2048, step_bytes = 2u << 20;
  delete_points_op next;
  std::size_t bytes = 0;
  for (const auto& one : waiting_) {
    if (!all && (next.ids.size() == step_points || bytes >= step_bytes)) break;
    next.ids.push_back(one.id);
    next.only_versions.push_back(one.version);
    bytes += one.bytes;
  }
  return next;
}

void match_queue::pop(std::size_t count) {
  waiting_.erase(waiting_.begin(), waiting_.begin() + static_cast<std::ptrdiff_t>(count));
}

void match_queue::skip_through(std::span<const std::string> ids, std::uint32_t shard_count) {
  skipped_through_.resize(shard_count);
  for (const auto& id : ids) {
    auto& last = skipped_through_[shard_of(id, shard_count).value];
    if (id > last) last = id;
  }
  std::erase_if(waiting_, [this](const match& one) { return is_skipped(one.id); });
}

bool match_queue::is_skipped(std::string_view id) const {
  const auto shards = static_cast<std::uint32_t>(skipped_through_.size());
  return shards > 0 && id <= skipped_through_[shard_of(id, shards).value];
}

}  // namespace waggle::ops
