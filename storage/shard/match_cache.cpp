#include "storage/shard/match_cache.hpp"

#include <algorithm>

namespace waggle {

match_cache::matches match_cache::find(const key& filter_key) {
  const std::lock_guard hold(mutex_);
  const auto found = std::ranges::find(entries_, filter_key, &entry::first);
  if (found == entries_.end()) return nullptr;
  std::rotate(found, found + 1, entries_.end());
  return entries_.back().second;
}

void match_cache::put(const key& filter_key, matches rows) {
  const std::lock_guard hold(mutex_);
  std::erase_if(entries_, [&](const entry& known) { return known.first == filter_key; });
  if (entries_.size() == entries_max) entries_.erase(entries_.begin());
  entries_.emplace_back(filter_key, std::move(rows));
}

std::size_t match_cache::bytes() const {
  const std::lock_guard hold(mutex_);
  std::size_t total = 0;
  for (const auto& known : entries_) total += known.second->bytes();
  return total;
}

}  // namespace waggle
