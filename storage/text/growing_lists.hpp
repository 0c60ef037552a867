#pragma once
// An inverted index that grows while it is read: for each key the rows that have it, with an item of each. One writer
// adds; any thread reads the rows that it was told of, without a lock. Nothing moves and nothing is taken back; freed
// as a whole.
//
//   table: key ─► newest slice ─► the one before, half as long ─► … ─► the first, with room for one entry
//
// A larger table replaces a full one. Readers may go on in the old one: it has all the rows they were told of.
#include <algorithm>
#include <atomic>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <new>
#include <type_traits>
#include <vector>

#include "storage/text/row_intersection.hpp"

namespace waggle {

template <class Item>
class growing_lists {
 public:
  struct entry {
    std::uint32_t row;
    Item item;
  };

  growing_lists() = default;
  growing_lists(const growing_lists&) = delete;
  growing_lists& operator=(const growing_lists&) = delete;

  /// Writer only. `row` is not below any before.
  void add(std::uint64_t key, std::uint32_t row, Item item) { item_of(key, row, true) = item; }
  /// The row's last item of the key, a new one if it has none. To be changed until somebody is told of the row.
  Item& of(std::uint64_t key, std::uint32_t row) { return item_of(key, row, false); }
  std::size_t keys() const { return keys_; }

  /// f(row, item) for the rows below `rows` that have the key, each once, in no order. Any thread that was told of
  /// those rows after they were added.
  template <class F>
  void for_each(std::uint64_t key, std::size_t rows, F&& f) const {
    for (const slice* s = newest_slice(key); s; s = s->before) {
      const auto used = s->used.load(std::memory_order_acquire);
      for (std::uint32_t i = 0; i < used && s->entries()[i].row < rows; ++i)
        f(s->entries()[i].row, s->entries()[i].item);
    }
  }

  /// Once the writer has stopped: replaces `list` by the key's entries, rows ascending.
  void read(std::uint64_t key, std::vector<entry>& list) const {
    list.clear();
    for (const slice* s = tables_.empty() ? nullptr : tables_.back()->find(key).last.load(); s; s = s->before)
      list.insert(list.end(), std::reverse_iterator(s->entries() + s->used.load()), std::reverse_iterator(s->entries()));
    std::reverse(list.begin(), list.end());
  }
  /// Likewise: f(key, what `read` gives) for every key.
  template <class F>
  void for_each_list(F&& f) const {
    if (tables_.empty()) return;
    std::vector<entry> list;
    for (const slot& place : tables_.back()->slots) {
      if (!place.last.load()) continue;
      read(place.key, list);
      f(place.key, list);
    }
  }

  /// Writer only, before it adds to these keys. Each pass fetches what the next one reads, so the misses overlap.
  template <class Range, class Key = std::identity>
  void prefetch(const Range& all, Key key = {}) const {
    if (tables_.empty()) return;
    const table& now = *tables_.back();
    const auto last_of = [&](const auto& one) { return now.find(std::invoke(key, one)).last.load(std::memory_order_relaxed); };
    for (const auto& one : all) __builtin_prefetch(&now.slots[now.home_of(std::invoke(key, one))]);
    for (const auto& one : all) __builtin_prefetch(last_of(one));
    for (const auto& one : all)
      if (const slice* last = last_of(one)) __builtin_prefetch(last->entries() + last->used.load(std::memory_order_relaxed) - 1);
  }

  /// Writer only.
  std::size_t bytes() const { return bytes_; }

  /// As `for_each`, but f(position in `rows`, item) for these rows, which ascend.
  template <class F>
  void for_each_among(std::uint64_t key, std::span<const std::uint32_t> rows, F&& f) const {
    for (const slice* s = newest_slice(key); s && !rows.empty(); s = s->before) {
      const auto first = static_cast<std::size_t>(std::lower_bound(rows.begin(), rows.end(), s->entries()->row) - rows.begin());
      intersect_rows(std::span(s->entries(), s->used.load(std::memory_order_acquire)), rows.subspan(first),
                     [&](std::size_t at, const entry& e) { f(first + at, e.item); });
      rows = rows.first(first);
    }
  }
  /// How many rows `for_each` would visit.
  std::size_t count(std::uint64_t key, std::size_t rows) const {
    std::size_t total = 0;
    for (const slice* s = newest_slice(key); s; s = s->before) {
      auto used = s->used.load(std::memory_order_acquire);
      while (total == 0 && used != 0 && s->entries()[used - 1].row >= rows) --used;
      total += used;
    }
    return total;
  }

 private:
  static constexpr std::uint32_t slice_entries_max = 256;
  static constexpr std::size_t block_bytes_min = 512, block_bytes_max = 256 * 1024;
  static constexpr std::size_t slots_min = 64;

  static_assert(std::is_trivially_copyable_v<Item> && alignof(entry) <= alignof(void*));

  struct slice {  // its entries follow it
    const slice* before;
    std::uint32_t room;
    std::atomic<std::uint32_t> used;
    entry* entries() { return reinterpret_cast<entry*>(this + 1); }
    const entry* entries() const { return reinterpret_cast<const entry*>(this + 1); }
  };

  struct slot {
    std::uint64_t key = 0;  ///< written once, before `last`
    std::atomic<slice*> last{nullptr};
  };

  struct table {
    explicit table(std::size_t size) : slots(size) {}
    std::size_t home_of(std::uint64_t key) const { return (key * 0x9E3779B97F4A7C15ull >> 32) & (slots.size() - 1); }
    /// The key's slot, or the empty one where it would be; there is one always. The writer may give that one to another
    /// key while a reader looks, but for a row that the reader was not told of.
    template <class Self>
    static auto& find_in(Self& self, std::uint64_t key) {
      const auto mask = self.slots.size() - 1;
      for (std::size_t i = self.home_of(key);; i = (i + 1) & mask) {
        auto& s = self.slots[i];
        if (!s.last.load(std::memory_order_acquire) || s.key == key) return s;
      }
    }
    slot& find(std::uint64_t key) { return find_in(*this, key); }
    const slot& find(std::uint64_t key) const { return find_in(*this, key); }
    std::vector<slot> slots;  // a power of two
  };

  const slice* newest_slice(std::uint64_t key) const {
    const table* now = table_.load(std::memory_order_acquire);
    return now ? now->find(key).last.load(std::memory_order_acquire) : nullptr;
  }

  Item& item_of(std::uint64_t key, std::uint32_t row, bool another) {
    if (tables_.empty() || (keys_ + 1) * 4 > tables_.back()->slots.size() * 3) grow();
    slot& place = tables_.back()->find(key);
    slice* last = place.last.load(std::memory_order_relaxed);
    const auto used = last ? last->used.load(std::memory_order_relaxed) : 0;
    if (!another && used != 0 && last->entries()[used - 1].row == row) return last->entries()[used - 1].item;
    if (last && used != last->room) {
      last->entries()[used] = {row, {}};
      last->used.store(used + 1, std::memory_order_release);
      return last->entries()[used].item;
    }
    slice* next = make_slice(last);
    next->entries()[0] = {row, {}};
    next->used.store(1, std::memory_order_relaxed);
    if (!last) {
      place.key = key;
      ++keys_;
    }
    place.last.store(next, std::memory_order_release);
    return next->entries()[0].item;
  }

  void grow() {
    auto next = std::make_unique<table>(tables_.empty() ? slots_min : tables_.back()->slots.size() * 2);
    if (!tables_.empty())
      for (const auto& s : tables_.back()->slots)
        if (auto* last = s.last.load(std::memory_order_relaxed)) {
          slot& place = next->find(s.key);
          place.key = s.key;
          place.last.store(last, std::memory_order_relaxed);
        }
    bytes_ += next->slots.size() * sizeof(slot);
    tables_.push_back(std::move(next));
    table_.store(tables_.back().get(), std::memory_order_release);
  }

  slice* make_slice(const slice* before) {
    const auto room = before ? std::min(before->room * 2, slice_entries_max) : 1;
    const auto align = alignof(slice);
    const auto size = (sizeof(slice) + room * sizeof(entry) + align - 1) / align * align;
    if (size > left_) {
      left_ = std::max(size, std::clamp(blocks_bytes_, block_bytes_min, block_bytes_max));
      blocks_.push_back(std::make_unique_for_overwrite<std::byte[]>(left_));
      at_ = blocks_.back().get();
      blocks_bytes_ += left_;
      bytes_ += left_;
    }
    auto* made = new (at_) slice{before, room, 0};
    at_ += size;
    left_ -= size;
    return made;
  }

  std::atomic<const table*> table_{nullptr};
  std::vector<std::unique_ptr<table>> tables_;  // the last one is in use
  std::size_t keys_ = 0;
  std::vector<std::unique_ptr<std::byte[]>> blocks_;
  std::byte* at_ = nullptr;
  std::size_t left_ = 0, blocks_bytes_ = 0, bytes_ = 0;
};

}  // namespace waggle
