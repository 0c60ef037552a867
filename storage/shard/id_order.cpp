#include "storage/shard/id_order.hpp"

#include <algorithm>

#include "base/work_limit.hpp"

namespace waggle {
namespace {
// One step must fit a worker's time slice.
constexpr std::size_t sort_block_rows = 1024;
}  // namespace

std::span<const std::uint32_t> id_order::rows() const {
  if (!complete_.load(std::memory_order_acquire)) return {};
  return sorted_;
}

void id_order::build(std::chrono::steady_clock::time_point until) {
  const std::unique_lock lock(building_, std::try_to_lock);
  if (!lock || complete_) return;
  blocks_.reserve(rows_);
  sorted_.reserve(rows_);
  bytes_ = 2 * rows_ * sizeof(std::uint32_t);
  while (sorted_.size() < rows_) {
    work_limit::check();
    if (blocks_.size() < rows_)
      sort_block();
    else
      merge_step();
    if (std::chrono::steady_clock::now() >= until) return;
  }
  blocks_ = std::vector<std::uint32_t>();
  heads_ = std::vector<block_head>();
  bytes_ = rows_ * sizeof(std::uint32_t);
  complete_.store(true, std::memory_order_release);
}

void id_order::sort_block() {
  const auto first = blocks_.size(), end = std::min(rows_, first + sort_block_rows);
  std::vector<std::pair<id_place, std::uint32_t>> block;
  block.reserve(end - first);
  for (auto n = first; n < end; ++n) block.emplace_back(sort_key(source_.keys(n), by_), static_cast<std::uint32_t>(n));
  std::sort(block.begin(), block.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  for (const auto& entry : block) blocks_.push_back(entry.second);
  push_head(first);
}

void id_order::merge_step() {
  for (std::size_t n = 0; n < sort_block_rows && !heads_.empty(); ++n) {
    std::pop_heap(heads_.begin(), heads_.end());
    const auto at = heads_.back().at;
    heads_.pop_back();
    sorted_.push_back(blocks_[at]);
    if (at + 1 < rows_ && (at + 1) % sort_block_rows != 0) push_head(at + 1);
  }
}

void id_order::push_head(std::size_t at) {
  heads_.push_back({sort_key(source_.keys(blocks_[at]), by_), at});
  std::push_heap(heads_.begin(), heads_.end());
}

}  // namespace waggle
