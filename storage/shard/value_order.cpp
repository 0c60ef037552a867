#include "storage/shard/value_order.hpp"

#include <algorithm>

#include "base/work_limit.hpp"

namespace waggle {

void value_order::build(const values_of_row& values, std::chrono::steady_clock::time_point until) {
  constexpr std::size_t sorted_per_step = 256;
  const std::unique_lock lock(building_, std::try_to_lock);
  if (!lock || complete_ || too_large_) return;
  while (rows_read_ < rows_ || unsorted_ > 0) {
    work_limit::check();
    if (rows_read_ < rows_) {
      add_row(values(rows_read_));
    } else {
      for (std::size_t n = 0; n < sorted_per_step && unsorted_ > 0; ++n, --unsorted_)
        std::pop_heap(entries_.data(), entries_.data() + unsorted_);
    }
    if (too_large_ || std::chrono::steady_clock::now() >= until) return;
  }
  complete_.store(true, std::memory_order_release);
}

void value_order::add_row(const std::vector<long double>& values) {
  too_large_ = entries_.size() + values.size() > values_per_row_max * rows_;
  if (too_large_) {
    entries_ = std::vector<entry>();
  } else {
    if (!values.empty()) entries_.reserve(rows_);
    for (const auto value : values) {
      const auto rounded = static_cast<double>(value);
      entries_.push_back({rounded, static_cast<std::int32_t>(value - rounded), static_cast<std::uint32_t>(rows_read_)});
      std::push_heap(entries_.begin(), entries_.end());
    }
  }
  ++rows_read_;
  unsorted_ = entries_.size();
  bytes_.store(entries_.capacity() * sizeof(entry), std::memory_order_relaxed);
}

std::shared_ptr<value_order> value_order_cache::find(const payload_path& key, bool create) {
  const std::lock_guard hold(mutex_);
  if (const auto found = std::ranges::find(entries_, key, &entry::first); found != entries_.end()) {
    std::rotate(found, found + 1, entries_.end());
    return entries_.back().second;
  }
  if (!create) return nullptr;
  if (entries_.size() == entries_max) entries_.erase(entries_.begin());
  return entries_.emplace_back(key, std::make_shared<value_order>(rows_)).second;
}

std::size_t value_order_cache::bytes() const {
  const std::lock_guard hold(mutex_);
  std::size_t total = 0;
  for (const auto& one : entries_) total += one.second->bytes();
  return total;
}

}  // namespace waggle
