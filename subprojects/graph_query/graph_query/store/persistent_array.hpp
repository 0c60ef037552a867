#pragma once
// A sparse array whose copies share their pages: a copy-on-write radix tree. It finds an item by its number without
// comparing keys. Any threads may read and copy an array that nobody changes.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "graph_query/store/shared_array.hpp"

namespace waggle::graph_query {

/// A default `T` is `empty()`, and stands for no item. `LeafBytes` is best a size class of the allocator.
template <class T, std::size_t LeafBytes, unsigned BranchBits = 5>
class persistent_array {
 public:
  const T* find(std::uint64_t number) const {
    const auto* item = place_of(number);
    return item && !item->empty() ? item : nullptr;
  }
  void prefetch(std::uint64_t number) const {
    const auto* item = place_of(number);
    if (!item) return;
    prefetch_line(item);
    prefetch_line(reinterpret_cast<const char*>(item + 1) - 1);
  }

  /// Visits numbers and items in order, until `visit` returns false. Then so does the scan.
  template <class Visit>
  bool scan(const Visit& visit) const {
    return scan_page(root_, 0, visit);
  }

  /// Visits the numbers of the items that may differ from those of `other`. It skips the pages that both share.
  template <class Visit>
  bool scan_unshared(const persistent_array& other, const Visit& visit) const {
    const bool is_higher = root_bits_ >= other.root_bits_;
    const auto& high = is_higher ? *this : other;
    const auto& low = is_higher ? other : *this;
    return scan_unshared_below(high.root_, high.root_bits_, low.root_, low.root_bits_, 0, visit);
  }

  /// Passes the item, or an empty one, to `change`. To leave it empty removes it. The number is below 2^56.
  template <class Change>
  void update(std::uint64_t number, const Change& change) {
    for (; number / leaf_size >> root_bits_ != 0; root_bits_ += BranchBits) {
      if (root_.empty()) continue;
      page top{{}, new_branches()};
      top.branches.edit(0) = std::move(root_);
      root_ = std::move(top);
    }
    update_below(root_, root_bits_, number, change);
  }

  /// Of the pages, without what items point to.
  std::size_t heap_bytes() const { return heap_bytes_; }

 private:
  static constexpr std::size_t leaf_size = (LeafBytes - shared_array<T>::header_bytes) / sizeof(T);
  static constexpr std::size_t branch_count = std::size_t{1} << BranchBits;

  /// At least one of the two is empty.
  struct page {
    shared_array<T> items;
    shared_array<page> branches;
    bool empty() const { return items.empty() && branches.empty(); }
  };

  /// It reads no leaf.
  const T* place_of(std::uint64_t number) const {
    const auto leaf = number / leaf_size;
    if (leaf >> root_bits_ != 0) return nullptr;
    const page* p = &root_;
    for (auto bits = root_bits_; bits != 0;) {
      if (p->branches.empty()) return nullptr;
      bits -= BranchBits;
      p = &p->branches[(leaf >> bits) % branch_count];
    }
    return p->items.empty() ? nullptr : &p->items[number % leaf_size];
  }

  shared_array<page> new_branches() {
    heap_bytes_ += branch_count * sizeof(page);
    return shared_array<page>::of_defaults(branch_count);
  }

  template <class Visit>
  static bool scan_page(const page& p, std::uint64_t prefix, const Visit& visit) {
    auto number = prefix * leaf_size;
    for (const auto& item : p.items.items()) {
      if (!item.empty() && !visit(number, item)) return false;
      ++number;
    }
    prefix <<= BranchBits;
    for (const auto& below : p.branches.items())
      if (!scan_page(below, prefix++, visit)) return false;
    return true;
  }

  /// A lower page stands where the first branches of the higher one lead.
  template <class Visit>
  static bool scan_unshared_below(const page& high, unsigned bits, const page& low, unsigned low_bits,
                                  std::uint64_t prefix, const Visit& visit) {
    const auto visit_item = [&](std::uint64_t number, const T&) { return visit(number); };
    if (low.empty()) return scan_page(high, prefix, visit_item);
    if (high.empty()) return scan_page(low, prefix, visit_item);
    if (bits == low_bits && high.items.items().data() == low.items.items().data() &&
        high.branches.items().data() == low.branches.items().data())
      return true;
    for (std::size_t i = 0; i < high.items.size(); ++i)
      if (!(high.items[i].empty() && low.items[i].empty()) && !visit(prefix * leaf_size + i)) return false;
    const page none;
    for (std::size_t i = 0; i < high.branches.size(); ++i) {
      const auto& beside = bits == low_bits ? low.branches[i] : i == 0 ? low : none;
      if (!scan_unshared_below(high.branches[i], bits - BranchBits, beside, std::min(low_bits, bits - BranchBits),
                               (prefix << BranchBits) + i, visit))
        return false;
    }
    return true;
  }

  template <class Change>
  void update_below(page& p, unsigned bits, std::uint64_t number, const Change& change) {
    if (bits != 0) {
      if (p.branches.empty()) p.branches = new_branches();
      auto& below = p.branches.edit((number / leaf_size >> (bits - BranchBits)) % branch_count);
      update_below(below, bits - BranchBits, number, change);
      if (!below.empty() || !std::ranges::all_of(p.branches.items(), &page::empty)) return;
      heap_bytes_ -= branch_count * sizeof(page);
    } else {
      if (p.items.empty()) {
        p.items = shared_array<T>::of_defaults(leaf_size);
        heap_bytes_ += LeafBytes;
      }
      auto& item = p.items.edit(number % leaf_size);
      change(item);
      if (!item.empty() || !std::ranges::all_of(p.items.items(), &T::empty)) return;
      heap_bytes_ -= LeafBytes;
    }
    p = {};
  }

  page root_;
  /// How many bits of a leaf's number the branches consume.
  unsigned root_bits_ = 0;
  std::size_t heap_bytes_ = 0;
};

}  // namespace waggle::graph_query
