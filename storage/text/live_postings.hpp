#pragma once
// Document frequencies without deleted rows. After a delete, only the newly deleted rows are looked up. Any thread.
#include "storage/text/growing_lists.hpp"
#include "storage/text/row_set.hpp"
#include "storage/text/sparse_lists.hpp"

namespace waggle {

/// Among the first `rows` rows, which include all of `dead`. `dead` may be null, and serves only one family of keys.
template <class Item>
std::uint64_t live_postings(const growing_lists<Item>& lists, std::uint64_t key, std::size_t rows,
                            const row_set* dead) {
  const auto length = lists.count(key, rows);
  if (dead == nullptr) return length;
  std::uint64_t found = 0;
  const auto all = [&] {
    lists.for_each(key, rows, [&](std::uint32_t row, const Item&) { found += dead->has(row) ? 1 : 0; });
    return found;
  };
  const auto among = [&](std::span<const std::uint32_t> added) {
    lists.for_each_among(key, added, [&found](std::size_t, const Item&) { ++found; });
    return found;
  };
  return length - dead->in_list(key, length, all, among);
}

inline std::uint64_t live_postings(const sparse_lists& lists, std::uint32_t index, const row_set* dead) {
  const auto items = lists.find(index);
  if (dead == nullptr) return items.size();
  std::uint64_t found = 0;
  const auto all = [&] {
    for (const auto& item : items) found += dead->has(item.row) ? 1 : 0;
    return found;
  };
  const auto among = [&](std::span<const std::uint32_t> added) {
    intersect_rows(items, added, [&found](std::size_t, const sparse_lists::item&) { ++found; });
    return found;
  };
  return items.size() - dead->in_list(index, items.size(), all, among);
}

}  // namespace waggle
