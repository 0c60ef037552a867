#include "graph_query/store/property_list.hpp"

#include <algorithm>
#include <memory>

namespace waggle::graph_query {

property_list::property_list(std::initializer_list<property> items) : property_list() {
  reserve(items.size());
  for (const auto& item : items) push_back(item);
}

property_list::property_list(const property_list& other) : property_list() {
  if (other.is_inline()) {
    std::construct_at(&one_, other.one_);
  } else if (!other.empty()) {
    const auto size = other.many_.size;
    many_ = {no_token, size, size, std::allocator<property>().allocate(size)};
    std::uninitialized_copy_n(other.many_.items, size, many_.items);
  }
}

property_list& property_list::operator=(property_list other) noexcept {
  destroy();
  take(other);
  return *this;
}

void property_list::take(property_list& other) noexcept {
  if (other.is_inline()) {
    std::construct_at(&one_, std::move(other.one_));
    std::destroy_at(&other.one_);
  } else {
    std::construct_at(&many_, other.many_);
  }
  std::construct_at(&other.many_);
}

void property_list::destroy() noexcept {
  if (is_inline()) {
    std::destroy_at(&one_);
  } else if (many_.items) {
    std::destroy_n(many_.items, many_.size);
    std::allocator<property>().deallocate(many_.items, many_.capacity);
  }
}

void property_list::move_to_heap(std::size_t capacity) {
  const heap_items moved{no_token, static_cast<std::uint32_t>(size()), static_cast<std::uint32_t>(capacity),
                         std::allocator<property>().allocate(capacity)};
  std::uninitialized_move_n(begin(), moved.size, moved.items);
  destroy();
  std::construct_at(&many_, moved);
}

void property_list::reserve(std::size_t capacity) {
  if (capacity > 1 && capacity * sizeof(property) > heap_bytes()) move_to_heap(capacity);
}

void property_list::shrink_to_fit() {
  if (is_inline() || !many_.items) return;
  if (size() <= 1) {
    *this = empty() ? property_list() : property_list{back()};
  } else if (many_.size < many_.capacity) {
    move_to_heap(size());
  }
}

void property_list::insert(const property* before, property item) {
  if (!is_inline() && !many_.items && item.key != no_token) {
    std::construct_at(&one_, std::move(item));
    return;
  }
  const auto place = before - begin();
  if (is_inline() || many_.size == many_.capacity) move_to_heap(size() + size() / 2 + 1);
  auto* last = std::construct_at(many_.items + many_.size++);
  std::move_backward(many_.items + place, last, last + 1);
  many_.items[place] = std::move(item);
}

void property_list::erase(const property* first, const property* last) {
  if (first == last) return;
  if (is_inline()) {
    *this = {};
    return;
  }
  auto* rest = std::move(begin() + (last - begin()), end(), begin() + (first - begin()));
  std::destroy(rest, end());
  many_.size = static_cast<std::uint32_t>(rest - many_.items);
}

}  // namespace waggle::graph_query
