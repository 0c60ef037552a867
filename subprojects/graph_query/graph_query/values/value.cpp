#include "graph_query/values/value.hpp"

#include <algorithm>

#include "graph_query/budget.hpp"
#include "graph_query/error.hpp"
#include "graph_query/limits.hpp"

namespace waggle::graph_query {

struct value::measure {
  std::size_t own_bytes = 0;
  std::size_t weight_of_parts = 0;
  std::uint32_t depth = 0;

  void add(const value& part) {
    if (!part.is_shared()) return;
    weight_of_parts += part.data_.shared->weight;
    depth = std::max(depth, part.data_.shared->depth);
  }
};

template <class T>
value value::share(value_type t, T contents, const measure& m) {
  if (m.depth > limits::value_depth)
    fail(errors::too_large, "Lists and maps nest at most {} deep", limits::value_depth);
  const auto bytes = sizeof(box<T>) + m.own_bytes;
  budget::spend_on_bytes(bytes);
  budget::check_weight(m.weight_of_parts);
  budget::charge(bytes);
  value result;
  result.data_.shared = new box<T>(std::move(contents));
  result.type_ = t;
  result.data_.shared->depth = m.depth;
  result.data_.shared->charged_bytes = bytes;
  result.data_.shared->weight = bytes + m.weight_of_parts;
  return result;
}

void value::release() const noexcept {
  if (data_.shared->references.fetch_sub(1, std::memory_order_acq_rel) != 1) return;
  budget::release(data_.shared->charged_bytes);
  delete data_.shared;
}

value value::string(std::string utf8) {
  const measure m{utf8.capacity()};
  return share(value_type::string, std::move(utf8), m);
}

value value::sequence(value_type t, value_list items) {
  measure m{items.capacity() * sizeof(value)};
  for (const auto& item : items) m.add(item);
  ++m.depth;
  return share(t, std::move(items), m);
}

value value::list(value_list items) { return sequence(value_type::list, std::move(items)); }

value value::path(value_list elements) { return sequence(value_type::path, std::move(elements)); }

value value::map(value_map entries) {
  using entry = value_map::value_type;
  const auto out_of_order = [](const entry& a, const entry& b) { return a.first >= b.first; };
  if (std::adjacent_find(entries.begin(), entries.end(), out_of_order) != entries.end()) {
    const auto same_key = [](const entry& a, const entry& b) { return a.first == b.first; };
    std::stable_sort(entries.begin(), entries.end(), [](const entry& a, const entry& b) { return a.first < b.first; });
    entries.erase(entries.begin(), std::unique(entries.rbegin(), entries.rend(), same_key).base());
  }
  measure m{entries.capacity() * sizeof(entry)};
  for (const auto& [key, item] : entries) {
    m.own_bytes += key.size();
    m.add(item);
  }
  ++m.depth;
  return share(value_type::map, std::move(entries), m);
}

value value::of(temporal t) {
  const auto type = t.type;
  const measure m{t.zone.name.size()};
  return share(type, std::move(t), m);
}

value value::of(const duration& d) { return share(value_type::duration, d, {}); }

value value::of(const spatial_point& p) { return share(value_type::point, p, {}); }

value value::of(std::shared_ptr<const embedding> e) {
  constexpr std::size_t bytes_without_numbers = 256;
  return share(value_type::embedding, std::move(e), {bytes_without_numbers});
}

value value::bytes(std::string contents) {
  const measure m{contents.capacity()};
  return share(value_type::bytes, std::move(contents), m);
}

const value* find(const value_map& entries, std::string_view key) {
  const auto at = std::partition_point(entries.begin(), entries.end(), [&](const auto& e) { return e.first < key; });
  return at != entries.end() && at->first == key ? &at->second : nullptr;
}

}  // namespace waggle::graph_query
