#pragma once
// An ordered map whose copies share their pages: a copy-on-write B+ tree. A change copies the pages on its path, unless
// the same editor made them. Any threads may read and copy a map that nobody changes.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iterator>
#include <memory>
#include <utility>
#include <vector>

namespace waggle::graph_query {

/// Names who may change a page in place. Once a map has been copied, no change to either may use an earlier editor.
enum class editor : std::uint64_t {};

/// The value type of a map that is used as a set.
struct no_value {};

template <class Key, class Value, class Less = std::less<>, std::size_t PageSize = 64>
class persistent_map {
 public:
  std::size_t size() const { return size_; }

  template <class Probe>
  const Value* find(const Probe& key) const {
    const page* p = root_.get();
    if (!p) return nullptr;
    while (!p->is_leaf()) p = p->children[child_index(*p, key)].get();
    const auto i = key_index(*p, key);
    return holds(*p, i, key) ? &p->values[i] : nullptr;
  }

  /// Visits entries in order, from the first key for which `is_before` is false, until `visit` returns false.
  template <class IsBefore, class Visit>
  void scan(const IsBefore& is_before, const Visit& visit) const {
    if (root_) scan_page(*root_, &is_before, visit);
  }

  void put(editor e, Key key, Value value) {
    if (!root_) root_ = new_page(e);
    auto right = put_below(e, root_, key, value);
    if (!right) return;
    auto top = new_page(e);
    top->keys.push_back(separator_of(*right));
    top->children = {std::move(root_), std::move(right)};
    root_ = std::move(top);
  }

  /// Pages are not merged, but an empty one is removed.
  void erase(editor e, const Key& key) {
    if (!find(key)) return;
    if (erase_below(e, root_, key)) root_.reset();
    while (root_ && root_->children.size() == 1) root_ = page_ptr(root_->children[0]);
    --size_;
  }

 private:
  struct page;
  using page_ptr = std::shared_ptr<page>;
  /// In an inner page, `keys[i]` is at most the first key below `children[i + 1]`.
  struct page {
    editor made_by{};
    std::vector<Key> keys;
    std::vector<Value> values;
    std::vector<page_ptr> children;
    bool is_leaf() const { return children.empty(); }
  };

  static page_ptr new_page(editor e) { return std::make_shared<page>(page{e, {}, {}, {}}); }

  static page& editable(editor e, page_ptr& p) {
    if (p->made_by != e) {
      p = std::make_shared<page>(*p);
      p->made_by = e;
    }
    return *p;
  }

  template <class Probe>
  static std::size_t child_index(const page& p, const Probe& key) {
    return std::upper_bound(p.keys.begin(), p.keys.end(), key, Less()) - p.keys.begin();
  }
  template <class Probe>
  static std::size_t key_index(const page& p, const Probe& key) {
    return std::lower_bound(p.keys.begin(), p.keys.end(), key, Less()) - p.keys.begin();
  }
  template <class Probe>
  static bool holds(const page& p, std::size_t i, const Probe& key) {
    return i < p.keys.size() && !Less()(key, p.keys[i]);
  }

  /// `is_before` is null once the start has been found.
  template <class IsBefore, class Visit>
  static bool scan_page(const page& p, const IsBefore* is_before, const Visit& visit) {
    std::size_t i = is_before ? std::partition_point(p.keys.begin(), p.keys.end(), *is_before) - p.keys.begin() : 0;
    if (p.is_leaf()) {
      for (; i < p.keys.size(); ++i)
        if (!visit(p.keys[i], p.values[i])) return false;
      return true;
    }
    for (; i < p.children.size(); ++i)
      if (!scan_page(*p.children[i], std::exchange(is_before, nullptr), visit)) return false;
    return true;
  }

  template <class T>
  static std::vector<T> cut_tail(std::vector<T>& items, std::size_t from) {
    const auto start = items.begin() + static_cast<std::ptrdiff_t>(std::min(from, items.size()));
    std::vector<T> tail(std::make_move_iterator(start), std::make_move_iterator(items.end()));
    items.erase(start, items.end());
    items.shrink_to_fit();
    return tail;
  }

  /// A page that was just split off still has the separator as its first key. Only a leaf keeps it.
  static Key separator_of(page& right) {
    Key separator = right.keys.front();
    if (!right.is_leaf()) right.keys.erase(right.keys.begin());
    return separator;
  }

  /// Returns the new right sibling if the page had to be split.
  page_ptr put_below(editor e, page_ptr& at, Key& key, Value& value) {
    page& p = editable(e, at);
    const auto i = p.is_leaf() ? key_index(p, key) : child_index(p, key);
    const auto place = static_cast<std::ptrdiff_t>(i);
    if (!p.is_leaf()) {
      auto right = put_below(e, p.children[i], key, value);
      if (!right) return nullptr;
      p.keys.insert(p.keys.begin() + place, separator_of(*right));
      p.children.insert(p.children.begin() + place + 1, std::move(right));
    } else if (holds(p, i, key)) {
      p.values[i] = std::move(value);
    } else {
      p.keys.insert(p.keys.begin() + place, std::move(key));
      p.values.insert(p.values.begin() + place, std::move(value));
      ++size_;
    }
    if (p.keys.size() <= PageSize) return nullptr;
    // Ids ascend, so a page that grows at its end stays nearly full.
    const auto kept = i == PageSize ? PageSize - PageSize / 8 - 1 : PageSize / 2;
    return std::make_shared<page>(
        page{e, cut_tail(p.keys, kept), cut_tail(p.values, kept), cut_tail(p.children, kept + 1)});
  }

  /// Returns whether the page is empty now.
  static bool erase_below(editor e, page_ptr& at, const Key& key) {
    page& p = editable(e, at);
    if (p.is_leaf()) {
      const auto place = static_cast<std::ptrdiff_t>(key_index(p, key));
      p.keys.erase(p.keys.begin() + place);
      p.values.erase(p.values.begin() + place);
      return p.keys.empty();
    }
    const auto i = child_index(p, key);
    if (!erase_below(e, p.children[i], key)) return false;
    const auto place = static_cast<std::ptrdiff_t>(i);
    p.children.erase(p.children.begin() + place);
    if (!p.keys.empty()) p.keys.erase(p.keys.begin() + std::max<std::ptrdiff_t>(place - 1, 0));
    return p.children.empty();
  }

  page_ptr root_;
  std::size_t size_ = 0;
};

}  // namespace waggle::graph_query
