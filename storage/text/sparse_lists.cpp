#include "storage/text/sparse_lists.hpp"

#include <algorithm>
#include <chrono>
#include <thread>

#include "base/mapping_guard.hpp"
#include "base/work_limit.hpp"

namespace waggle {
namespace {

constexpr std::size_t steps_between_checks = 4096;

}  // namespace

void sparse_lists::complete() const {
  while (!whole_.load(std::memory_order_acquire)) {
    work_limit::check();
    const std::unique_lock lock(at_work_, std::try_to_lock);
    if (!lock) {
      // Somebody else's work, which may end by his limit.
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    } else if (!whole_.load(std::memory_order_relaxed)) {
      count_uses();
      if (starts_.empty()) place_lists();
      fill_lists();
      // Searches rely on the order of rows, which only a damaged file breaks.
      const auto misordered = [](const item& a, const item& b) { return a.row >= b.row; };
      for (std::size_t i = 0; i < indices_.size(); ++i) {
        const auto list = std::span(items_).subspan(starts_[i], starts_[i + 1] - starts_[i]);
        if (std::ranges::adjacent_find(list, misordered) == list.end()) continue;
        mapping_guard::mark_address_damaged(offsets_.data());
        indices_.clear();
      }
      next_ = {};
      whole_.store(true, std::memory_order_release);
    }
  }
}

void sparse_lists::count_uses() const {
  for (; counted_ < row_indices_.size(); ++counted_) {
    if (counted_ % steps_between_checks == 0) work_limit::check();
    ++next_[row_indices_[counted_]];
  }
}

void sparse_lists::place_lists() const {
  indices_.clear();
  for (const auto& [index, uses] : next_) indices_.push_back(index);
  std::sort(indices_.begin(), indices_.end());
  items_.resize(row_indices_.size());
  starts_.reserve(indices_.size() + 1);
  starts_.push_back(0);
  for (const auto index : indices_) {
    auto& uses = next_[index];
    const auto start = starts_.back();
    starts_.push_back(start + uses);
    uses = start;
  }
}

void sparse_lists::fill_lists() const {
  for (; filled_ + 1 < offsets_.size(); ++filled_) {
    if (filled_ % steps_between_checks == 0) work_limit::check();
    // The mapped offsets and indices may have been damaged since they were checked and counted.
    const auto end = offsets_[filled_ + 1];
    if (end > items_.size()) continue;
    for (auto i = offsets_[filled_]; i < end; ++i)
      if (const auto at = next_[row_indices_[i]]++; at < items_.size()) items_[at] = {static_cast<std::uint32_t>(filled_), row_values_[i]};
  }
}

std::span<const sparse_lists::item> sparse_lists::find(std::uint32_t index) const {
  complete();
  const auto found = std::lower_bound(indices_.begin(), indices_.end(), index);
  if (found == indices_.end() || *found != index) return {};
  const auto i = static_cast<std::size_t>(found - indices_.begin());
  return std::span(items_).subspan(starts_[i], starts_[i + 1] - starts_[i]);
}

std::size_t sparse_lists::bytes() const {
  if (!whole_.load(std::memory_order_acquire)) return 0;
  return indices_.capacity() * sizeof(std::uint32_t) + starts_.capacity() * sizeof(std::uint64_t) +
         items_.capacity() * sizeof(item);
}

}  // namespace waggle
