// APOC's functions on lists, `apoc.coll`.
#include <algorithm>
#include <iterator>
#include <unordered_map>
#include <utility>

#include "graph_query/budget.hpp"
#include "graph_query/error.hpp"
#include "graph_query/functions/functions.hpp"
#include "graph_query/values/arithmetic.hpp"
#include "graph_query/values/comparison.hpp"

namespace waggle::graph_query {
namespace {

/// How often each value of a list occurs.
class occurrence_table {
 public:
  explicit occurrence_table(std::span<const value> items) {
    for (const auto& item : items) {
      budget::spend();
      if (++counts_[item] > 1) continue;
      memory_.add(5 * sizeof(value));
      distinct_.push_back(item);
    }
  }

  std::int64_t count(const value& item) const {
    budget::spend();
    const auto found = counts_.find(item);
    return found == counts_.end() ? 0 : found->second;
  }
  /// In the order of their first occurrences.
  const value_list& distinct() const { return distinct_; }

 private:
  std::unordered_map<value, std::int64_t, by_equivalence, by_equivalence> counts_;
  value_list distinct_;
  reservation memory_;
};

/// Null counts as an empty list.
std::span<const value> items_of(const value& v) { return v.is_null() ? std::span<const value>() : v.as_list(); }

template <class Test>
value_list those(std::span<const value> items, const Test& is_kept) {
  value_list kept;
  std::ranges::copy_if(items, std::back_inserter(kept), is_kept);
  return kept;
}

value_list both_lists(const invocation& in) {
  value_list all;
  for (const auto& list : in.arguments) std::ranges::copy(items_of(list), std::back_inserter(all));
  return all;
}

template <bool InSecond>
value distinct_by_second(const invocation& in) {
  if (in[0].is_null()) return InSecond ? value::list({}) : value();
  const occurrence_table second(items_of(in[1]));
  return value::list(those(occurrence_table(in[0].as_list()).distinct(),
                           [&](const value& v) { return (second.count(v) > 0) == InSecond; }));
}

value without_second(const invocation& in) {
  if (in[0].is_null()) return {};
  const occurrence_table second(items_of(in[1]));
  return value::list(those(in[0].as_list(), [&](const value& v) { return second.count(v) == 0; }));
}

value in_just_one(const invocation& in) {
  const occurrence_table first(items_of(in[0]));
  const occurrence_table second(items_of(in[1]));
  const auto is_in_one = [&](const value& v) { return first.count(v) == 0 || second.count(v) == 0; };
  return value::list(those(occurrence_table(both_lists(in)).distinct(), is_in_one));
}

value contains_all(const invocation& in) {
  const occurrence_table first(items_of(in[0]));
  return value::boolean(!items_of(in[0]).empty() && in.has(1) &&
                        std::ranges::all_of(in[1].as_list(), [&](const value& v) { return first.count(v) > 0; }));
}

value have_same_items(const invocation& in) {
  const occurrence_table first(items_of(in[0]));
  const occurrence_table second(items_of(in[1]));
  return value::boolean(
      in[0].type() == in[1].type() && items_of(in[0]).size() == items_of(in[1]).size() &&
      std::ranges::all_of(first.distinct(), [&](const value& v) { return first.count(v) == second.count(v); }));
}

value repeated_items(const invocation& in) {
  const occurrence_table table(items_of(in[0]));
  return value::list(those(table.distinct(), [&](const value& v) { return table.count(v) > 1; }));
}

value frequencies_of(const invocation& in) {
  const occurrence_table table(items_of(in[0]));
  value_list entries;
  for (const auto& item : table.distinct())
    entries.push_back(value::map({{"count", value::integer(table.count(item))}, {"item", item}}));
  return value::list(std::move(entries));
}

value index_of_item(const invocation& in) {
  const auto items = items_of(in[0]);
  const auto found = std::ranges::find_if(items, [&](const value& v) { return by_equivalence()(v, in[1]); });
  return value::integer(found == items.end() ? -1 : found - items.begin());
}

void append_flattened(value_list& out, const value& item, std::size_t levels) {
  budget::spend();
  if (levels == 0 || !item.is(value_type::list)) return out.push_back(item);
  for (const auto& inner : item.as_list()) append_flattened(out, inner, levels - 1);
}

value flattened(const invocation& in) {
  value_list out;
  budget::require(in[0].weight());
  for (const auto& item : items_of(in[0])) append_flattened(out, item, in.has(1) && in[1].is_true() ? SIZE_MAX : 1);
  return value::list(std::move(out));
}

value sum_of_numbers(const invocation& in) {
  if (in[0].as_list().empty()) return {};
  double sum = 0;
  for (const auto& item : in[0].as_list()) {
    if (!item.is_in(types::number))
      fail(errors::wrong_argument, "A sum takes numbers, but got {}", name_of(item.type()));
    sum += item.as_number();
  }
  return value::floating(sum);
}

value mean_of_numbers(const invocation& in) {
  return divide(sum_of_numbers(in), value::integer(std::ssize(in[0].as_list())));
}

bool sorts_before(const value& a, const value& b) {
  budget::spend();
  return std::is_lt(order(a, b));
}

template <bool IsLargest>
value extreme_of(const invocation& in) {
  const auto& items = in[0].as_list();
  if (items.empty()) return {};
  return IsLargest ? std::ranges::max(items, sorts_before) : std::ranges::min(items, sorts_before);
}

value sorted_items(const invocation& in) {
  auto items = both_lists(in);
  std::stable_sort(items.begin(), items.end(), sorts_before);
  return value::list(std::move(items));
}

/// Descending, with those that lack the key first.
value sorted_maps(const invocation& in) {
  const auto key_of = [&](const value& map) {
    if (!map.is(value_type::map))
      fail(errors::wrong_argument, "apoc.coll.sortMaps() takes maps, but got {}", name_of(map.type()));
    const auto* found = find(map.as_map(), in[1].as_string());
    return found ? *found : value();
  };
  auto items = in[0].as_list();
  std::stable_sort(items.begin(), items.end(),
                   [&](const value& a, const value& b) { return sorts_before(key_of(b), key_of(a)); });
  return value::list(std::move(items));
}

/// Where the second list ends, its partner is null.
value zipped(std::span<const value> first, std::span<const value> second) {
  value_list pairs;
  for (std::size_t i = 0; i < first.size(); ++i)
    pairs.push_back(value::list({first[i], i < second.size() ? second[i] : value()}));
  return value::list(std::move(pairs));
}

template <bool WithLast>
value neighbouring_pairs(const invocation& in) {
  const std::span items(in[0].as_list());
  return items.empty() ? in[0] : zipped(WithLast ? items : items.first(items.size() - 1), items.subspan(1));
}

value partitioned(const invocation& in) {
  const auto& items = in[0].as_list();
  const auto size = in[1].as_integer();
  if (size < 1) fail(errors::out_of_range, "The size of a part must be 1 or more");
  value_list parts;
  for (auto first = items.begin(); first != items.end();) {
    const auto start = std::exchange(first, first + std::min(size, items.end() - first));
    parts.push_back(value::list({start, first}));
  }
  return value::list(std::move(parts));
}

/// A place outside the list changes nothing.
value spliced(const invocation& in, std::int64_t removed, std::span<const value> inserted) {
  if (!in.has(0) || !in.has(1)) return in[0];
  auto items = in[0].as_list();
  const auto at = in[1].as_integer();
  if (at < 0 || removed < 0 || at > std::ssize(items) - (removed > 0 ? 1 : 0)) return in[0];
  const auto gap = items.erase(items.begin() + at, items.begin() + at + std::min(removed, std::ssize(items) - at));
  items.insert(gap, inserted.begin(), inserted.end());
  return value::list(std::move(items));
}

value shuffled(const invocation& in) {
  auto items = in[0].as_list();
  for (auto i = items.size(); i > 1; --i) std::swap(items[i - 1], items[in.env.random() % i]);
  return value::list(std::move(items));
}

value random_item(const invocation& in) {
  const auto& items = in[0].as_list();
  return items.empty() ? value() : items[in.env.random() % items.size()];
}

}  // namespace

std::span<const function> apoc_collection_functions() {
  using namespace types;
  using call = const invocation&;
  constexpr auto lax = behaviour::takes_null;
  static constexpr auto table = std::to_array<function>({
      {"apoc.coll.toSet",
       {list},
       list,
       [](call in) { return value::list(occurrence_table(in[0].as_list()).distinct()); }},
      {"apoc.coll.union",
       {list, list},
       list,
       [](call in) { return value::list(occurrence_table(both_lists(in)).distinct()); },
       0,
       lax},
      {"apoc.coll.unionAll", {list, list}, list, [](call in) { return value::list(both_lists(in)); }, 0, lax},
      {"apoc.coll.intersection", {list, list}, list, distinct_by_second<true>, 0, lax},
      {"apoc.coll.subtract", {list, list}, list, distinct_by_second<false>, 0, lax},
      {"apoc.coll.removeAll", {list, list}, list, without_second, 0, lax},
      {"apoc.coll.disjunction", {list, list}, list, in_just_one, 0, lax},
      {"apoc.coll.contains",
       {list, any},
       boolean,
       [](call in) { return value::boolean(index_of_item(in).as_integer() >= 0); },
       0,
       lax},
      {"apoc.coll.containsAll", {list, list}, boolean, contains_all, 0, lax},
      {"apoc.coll.containsDuplicates",
       {list},
       boolean,
       [](call in) { return value::boolean(!repeated_items(in).as_list().empty()); },
       0,
       lax},
      {"apoc.coll.isEqualCollection", {list, list}, boolean, have_same_items, 0, lax},
      {"apoc.coll.duplicates", {list}, list, repeated_items, 0, lax},
      {"apoc.coll.frequencies", {list}, list, frequencies_of, 0, lax},
      {"apoc.coll.occurrences",
       {list, any},
       integer,
       [](call in) { return value::integer(occurrence_table(items_of(in[0])).count(in[1])); },
       0,
       lax},
      {"apoc.coll.indexOf", {list, any}, integer, index_of_item, 0, lax},
      {"apoc.coll.flatten", {list, boolean}, list, flattened, 1, lax},
      {"apoc.coll.sum", {list}, floating, sum_of_numbers},
      {"apoc.coll.avg", {list}, floating, mean_of_numbers},
      {"apoc.coll.min", {list}, any, extreme_of<false>},
      {"apoc.coll.max", {list}, any, extreme_of<true>},
      {"apoc.coll.sort", {list}, list, sorted_items, 0, lax},
      {"apoc.coll.sortMaps", {list, string}, list, sorted_maps},
      {"apoc.coll.zip", {list, list}, list, [](call in) { return zipped(in[0].as_list(), in[1].as_list()); }},
      {"apoc.coll.pairs", {list}, list, neighbouring_pairs<true>},
      {"apoc.coll.pairsMin", {list}, list, neighbouring_pairs<false>},
      {"apoc.coll.partition", {list, integer}, list, partitioned},
      {"apoc.coll.insert",
       {list, integer, any},
       list,
       [](call in) { return spliced(in, 0, {&in[2], in.has(2) ? 1U : 0U}); },
       0,
       lax},
      {"apoc.coll.insertAll",
       {list, integer, list},
       list,
       [](call in) { return spliced(in, 0, items_of(in[2])); },
       0,
       lax},
      {"apoc.coll.set",
       {list, integer, any},
       list,
       [](call in) { return in.has(2) ? spliced(in, 1, {&in[2], 1}) : in[0]; },
       0,
       lax},
      {"apoc.coll.remove",
       {list, integer, integer},
       list,
       [](call in) { return spliced(in, in.has(2) ? in[2].as_integer() : 1, {}); },
       1},
      {"apoc.coll.shuffle", {list}, list, shuffled, 0, behaviour::varies},
      {"apoc.coll.randomItem", {list}, any, random_item, 0, behaviour::varies},
  });
  return table;
}

}  // namespace waggle::graph_query
