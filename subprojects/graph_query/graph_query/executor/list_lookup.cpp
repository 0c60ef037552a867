#include "graph_query/executor/list_lookup.hpp"

#include <algorithm>

namespace waggle::graph_query {

const list_lookup::known_list* list_lookup::hashed(const value& list) {
  constexpr std::size_t searches_min = 3;
  constexpr std::size_t item_bytes = 48;
  auto* entry = std::ranges::find_if(known_, [&](const auto& known) { return known && known->list.is_same(list); });
  if (entry == known_.end()) {
    // Lists that change with each row take turns in one place, and leave the others.
    entry = std::ranges::min_element(known_, {}, [](const auto& known) { return known ? known->searches : 0; });
    *entry = std::make_unique<known_list>();
    (*entry)->list = list;
  }
  auto& known = **entry;
  if (++known.searches == searches_min && budget::fits(2 * item_bytes * list.as_list().size())) {
    known.memory.add(item_bytes * list.as_list().size());
    budget::spend(list.as_list().size());
    known.items.insert(list.as_list().begin(), list.as_list().end());
    known.has_null = known.items.contains({});
  }
  return known.items.empty() ? nullptr : &known;
}

std::optional<bool> list_lookup::contains(const value& list, const value& item) {
  constexpr std::size_t size_min = 32;
  const auto items = items_or_itself(list);
  // For these types, what is equivalent is equal, NaN aside.
  if (items.size() >= size_min && item.is_in(types::scalar | types::entity)) {
    if (const auto* known = hashed(list)) {
      if (known->items.contains(item) && equals(item, item) == true) return true;
      return known->has_null ? std::nullopt : std::optional(false);
    }
  }
  budget::spend(items.size());
  std::optional<bool> found = false;
  for (const auto& other : items) {
    const auto same = equals(item, other);
    if (same == true) return true;
    if (!same.has_value()) found.reset();
  }
  return found;
}

}  // namespace waggle::graph_query
