#pragma once
// An ordered map whose copies share their pages: a copy-on-write B+ tree. A change copies the shared pages on its path.
// A small map is one page of just its size. Any threads may read and copy a map that nobody changes.
#include <algorithm>
#include <cstddef>
#include <functional>
#include <optional>
#include <utility>

#include "graph_query/store/shared_array.hpp"

namespace waggle::graph_query {

/// The value type of a map that is used as a set.
struct no_value {};

template <class Key, class Value, class Less = std::less<>, std::size_t PageSize = 63>
class persistent_map {
 public:
  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  void prefetch_root() const {
    root_.entries.prefetch();
    root_.branches.prefetch();
  }

  template <class Probe>
  const Value* find(const Probe& key) const {
    const page* p = &root_;
    while (!p->is_leaf()) p = &p->branches[branch_index(*p, key)].below;
    const auto i = entry_index(*p, key);
    return holds(*p, i, key) ? &p->entries[i].value : nullptr;
  }

  /// Visits entries in order, from the first key for which `is_before` is false, until `visit` returns false.
  template <class IsBefore, class Visit>
  void scan(const IsBefore& is_before, const Visit& visit) const {
    scan_page(root_, &is_before, visit);
  }
  /// From the first entry. Returns false if `visit` did.
  template <class Visit>
  bool scan(const Visit& visit) const {
    return scan_page<bool (*)(const Key&)>(root_, nullptr, visit);
  }

  /// From the last key for which `is_before` is true, towards the first.
  template <class IsBefore, class Visit>
  void scan_backward(const IsBefore& is_before, const Visit& visit) const {
    scan_page_backward(root_, is_before, visit);
  }

  /// Passes the key's value to `change`. A new key has a default value.
  template <class Change>
  void update(Key key, const Change& change) {
    auto right = update_below(root_, key, change);
    if (!right) return;
    page top;
    top.branches.insert(0, {Key(), std::move(root_)});
    top.branches.insert(1, std::move(*right));
    root_ = std::move(top);
  }
  void put(Key key, Value value) {
    update(std::move(key), [&](Value& stored) { stored = std::move(value); });
  }

  /// Pages are not merged, but they shrink, and an empty one is removed.
  void erase(const Key& key) {
    if (!find(key)) return;
    erase_below(root_, key);
    while (root_.branches.size() == 1) root_ = page(root_.branches[0].below);
    --size_;
  }

 private:
  struct entry {
    Key key;
    [[no_unique_address]] Value value;
  };
  struct branch;
  /// One of the two is empty.
  struct page {
    shared_array<entry> entries;
    shared_array<branch> branches;
    bool is_leaf() const { return branches.empty(); }
  };
  /// The key is at most the first one below. That of a page's first branch is never read.
  struct branch {
    Key key;
    page below;
  };

  template <class Item, class IsBefore>
  static std::size_t count_before(std::span<const Item> items, const IsBefore& is_before) {
    return static_cast<std::size_t>(
        std::partition_point(items.begin(), items.end(), [&](const Item& item) { return is_before(item.key); }) -
        items.begin());
  }
  template <class Probe>
  static std::size_t branch_index(const page& p, const Probe& key) {
    return count_before(p.branches.items().subspan(1), [&](const Key& k) { return !Less()(key, k); });
  }
  template <class Probe>
  static std::size_t entry_index(const page& p, const Probe& key) {
    return count_before(p.entries.items(), [&](const Key& k) { return Less()(k, key); });
  }
  template <class Probe>
  static bool holds(const page& p, std::size_t i, const Probe& key) {
    return i < p.entries.size() && !Less()(key, p.entries[i].key);
  }

  /// `is_before` is null once the start has been found.
  template <class IsBefore, class Visit>
  static bool scan_page(const page& p, const IsBefore* is_before, const Visit& visit) {
    if (p.is_leaf()) {
      const auto entries = p.entries.items();
      for (auto i = is_before ? count_before(entries, *is_before) : 0; i < entries.size(); ++i)
        if (!visit(entries[i].key, entries[i].value)) return false;
      return true;
    }
    const auto branches = p.branches.items();
    for (auto i = is_before ? count_before(branches.subspan(1), *is_before) : 0; i < branches.size(); ++i)
      if (!scan_page(branches[i].below, std::exchange(is_before, nullptr), visit)) return false;
    return true;
  }

  template <class IsBefore, class Visit>
  static bool scan_page_backward(const page& p, const IsBefore& is_before, const Visit& visit) {
    if (p.is_leaf()) {
      for (auto i = count_before(p.entries.items(), is_before); i-- > 0;)
        if (!visit(p.entries[i].key, p.entries[i].value)) return false;
      return true;
    }
    for (auto i = 1 + count_before(p.branches.items().subspan(1), is_before); i-- > 0;)
      if (!scan_page_backward(p.branches[i].below, is_before, visit)) return false;
    return true;
  }

  /// Ids ascend, so a page that grows at its end stays nearly full. It gives up one item, or else descending
  /// keys would each get a page of their own.
  static std::size_t kept_by_split(std::size_t inserted_at) {
    return inserted_at == PageSize ? PageSize - 1 : PageSize / 2;
  }

  /// Returns the new right sibling if the page had to be split.
  template <class Change>
  std::optional<branch> update_below(page& p, Key& key, const Change& change) {
    if (!p.is_leaf()) {
      const auto i = branch_index(p, key);
      auto right = update_below(p.branches.edit(i).below, key, change);
      if (!right) return std::nullopt;
      p.branches.insert(i + 1, std::move(*right));
      if (p.branches.size() <= PageSize) return std::nullopt;
      auto tail = p.branches.cut_tail(kept_by_split(i + 1));
      return branch{tail[0].key, {{}, std::move(tail)}};
    }
    const auto i = entry_index(p, key);
    if (!holds(p, i, key)) {
      p.entries.insert(i, {std::move(key), Value()});
      ++size_;
    }
    change(p.entries.edit(i).value);
    if (p.entries.size() <= PageSize) return std::nullopt;
    auto tail = p.entries.cut_tail(kept_by_split(i));
    return branch{tail[0].key, {std::move(tail), {}}};
  }

  static void erase_below(page& p, const Key& key) {
    if (p.is_leaf()) return p.entries.erase(entry_index(p, key));
    const auto i = branch_index(p, key);
    auto& below = p.branches.edit(i).below;
    erase_below(below, key);
    if (below.is_leaf() && below.entries.empty()) p.branches.erase(i);
  }

  page root_;
  std::size_t size_ = 0;
};

}  // namespace waggle::graph_query
