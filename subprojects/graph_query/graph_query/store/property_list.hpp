#pragma once
// The properties of a node or relationship: a vector that needs no heap for a single one, as most relationships have.
// Any threads may read one that nobody changes.
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <utility>

#include "graph_query/values/value.hpp"

namespace waggle::graph_query {

struct property {
  token key = no_token;
  value content;
};

/// In a graph it is sorted by key, without nulls. A change invalidates iterators, and so does a move.
class property_list {
 public:
  using value_type = property;

  property_list() : many_() {}
  property_list(std::initializer_list<property> items);
  property_list(const property_list& other);
  property_list(property_list&& other) noexcept { take(other); }
  property_list& operator=(property_list other) noexcept;
  ~property_list() { destroy(); }

  std::size_t size() const { return is_inline() ? 1 : many_.size; }
  bool empty() const { return size() == 0; }
  const property* begin() const { return is_inline() ? &one_ : many_.items; }
  const property* end() const { return begin() + size(); }
  property* begin() { return is_inline() ? &one_ : many_.items; }
  property* end() { return begin() + size(); }
  const property& operator[](std::size_t i) const { return begin()[i]; }
  property& operator[](std::size_t i) { return begin()[i]; }
  const property& back() const { return end()[-1]; }
  /// Without the contents of values.
  std::size_t heap_bytes() const { return is_inline() ? 0 : many_.capacity * sizeof(property); }

  void reserve(std::size_t capacity);
  void shrink_to_fit();
  void insert(const property* before, property item);
  void push_back(property item) { insert(end(), std::move(item)); }
  void erase(const property* first, const property* last);

 private:
  struct heap_items {
    /// It shares its place with the key of `one_`, and so tells which of the two is there.
    token marker = no_token;
    std::uint32_t size = 0;
    std::uint32_t capacity = 0;
    property* items = nullptr;
  };

  bool is_inline() const { return many_.marker != no_token; }
  void move_to_heap(std::size_t capacity);
  /// Into this list while it has no member.
  void take(property_list& other) noexcept;
  void destroy() noexcept;

  union {
    property one_;
    heap_items many_;
  };
};

/// Null if the key is absent.
inline const value* find(const property_list& properties, token key) {
  const auto* first = properties.begin();
  auto size = properties.size();
  for (constexpr std::size_t searched_in_turn = 8; size > searched_in_turn; size -= size / 2)
    if (first[size / 2].key <= key) first += size / 2;
  for (; size > 0; --size, ++first)
    if (first->key == key) return &first->content;
  return nullptr;
}

}  // namespace waggle::graph_query
