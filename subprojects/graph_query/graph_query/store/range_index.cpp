#include "graph_query/store/range_index.hpp"

#include <utility>

#include "graph_query/budget.hpp"
#include "graph_query/values/comparison.hpp"

namespace waggle::graph_query {
namespace {

/// A key of several properties is a list of its own. A property that is a list counts the same.
std::size_t bytes_of_entry(const value& key) {
  constexpr std::size_t in_page = 30;
  constexpr std::size_t list_header = 64;
  return in_page + (key.is(value_type::list) ? list_header + key.as_list().size() * sizeof(value) : 0);
}

}  // namespace

bool range_index::entry::operator<(const entry& other) const {
  const auto by_key = order(key, other.key);
  return std::is_eq(by_key) ? id < other.id : std::is_lt(by_key);
}

bool range_index::contains(const value& key) const {
  return !scan({key, key}, [](entity_id) { return false; });
}

void range_index::update(entity_id id, const value& old_key, value new_key) {
  if (std::is_eq(order(old_key, new_key))) return;
  if (!old_key.is_null()) {
    entries_.erase({old_key, id});
    heap_bytes_ -= bytes_of_entry(old_key);
    if (!contains(old_key)) --distinct_keys_;
  }
  if (!new_key.is_null()) {
    if (!contains(new_key)) ++distinct_keys_;
    heap_bytes_ += bytes_of_entry(new_key);
    entries_.put({std::move(new_key), id}, {});
  }
}

bool range_index::scan(const index_range& range, graph::id_visitor visit) const {
  bool wanted = true;
  const auto visit_within = [&](const entry& e, no_value) {
    if (std::is_neq(range.place_of(e.key))) return false;
    budget::spend();
    wanted = visit(e.id);
    return wanted;
  };
  if (range.descending) {
    entries_.scan_backward([&](const entry& e) { return std::is_lteq(range.place_of(e.key)); }, visit_within);
  } else {
    entries_.scan([&](const entry& e) { return std::is_lt(range.place_of(e.key)); }, visit_within);
  }
  return wanted;
}

}  // namespace waggle::graph_query
