// APOC's functions on maps, `apoc.map`. A node or a relationship stands for its properties.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "graph_query/budget.hpp"
#include "graph_query/error.hpp"
#include "graph_query/functions/functions.hpp"
#include "graph_query/store/entities.hpp"
#include "graph_query/values/comparison.hpp"
#include "graph_query/values/printing.hpp"

namespace waggle::graph_query {
namespace {

/// Null has none.
value_map entries_of(const invocation& in, const value& given) {
  if (given.is_null()) return {};
  if (!given.is_in(types::map | types::entity))
    fail(errors::wrong_argument, "Expected a MAP, but got {}", name_of(given.type()));
  auto map = properties_of(in.env.data, given);
  budget::spend(map.as_map().size());
  return map.as_map();
}

std::string key_text(const value& key) {
  if (!key.is_in(types::scalar)) fail(errors::wrong_argument, "A key must be a STRING, but is {}", name_of(key.type()));
  return scalar_text(key);
}

value merged(const invocation& in, std::span<const value> maps) {
  value_map all;
  reservation memory;
  for (const auto& map : maps) {
    for (auto& entry : entries_of(in, map)) {
      memory.add(sizeof(entry) + entry.first.size());
      all.push_back(std::move(entry));
    }
  }
  return value::map(std::move(all));
}

value with_key(const invocation& in) {
  auto entries = entries_of(in, in[0]);
  entries.emplace_back(key_text(in[1]), in[2]);
  return value::map(std::move(entries));
}

value_map without_keys(const invocation& in) {
  std::set<std::string> keys;
  for (const auto& key : items_or_itself(in[1])) keys.insert(key_text(key));
  auto entries = entries_of(in, in[0]);
  std::erase_if(entries, [&](const auto& entry) { return keys.contains(entry.first); });
  return entries;
}

value cleaned(const invocation& in) {
  auto entries = without_keys(in);
  std::erase_if(entries, [&](const auto& entry) {
    budget::spend(in[2].as_list().size());
    return entry.second.is_null() || std::ranges::any_of(in[2].as_list(), [&](const value& unwanted) {
             return by_equivalence()(unwanted, entry.second);
           });
  });
  return value::map(std::move(entries));
}

value from_pairs(const invocation& in) {
  value_map entries;
  for (const auto& pair : in[0].as_list()) {
    const auto parts = items_or_itself(pair);
    if (!parts.empty()) entries.emplace_back(key_text(parts[0]), parts.size() > 1 ? parts[1] : value());
  }
  return value::map(std::move(entries));
}

value from_lists(const invocation& in) {
  const auto& keys = in[0].as_list();
  if (keys.size() != in[1].as_list().size())
    fail(errors::invalid_argument, "The keys and the values must be equally many");
  value_map entries;
  for (std::size_t i = 0; i < keys.size(); ++i) entries.emplace_back(key_text(keys[i]), in[1].as_list()[i]);
  return value::map(std::move(entries));
}

value from_alternating(const invocation& in) {
  const auto& items = in[0].as_list();
  value_map entries;
  for (std::size_t i = 0; i < items.size(); i += 2)
    if (!items[i].is_null()) entries.emplace_back(key_text(items[i]), i + 1 < items.size() ? items[i + 1] : value());
  return value::map(std::move(entries));
}

value values_of_keys(const invocation& in) {
  const auto entries = entries_of(in, in[0]);
  value_list found;
  for (const auto& key : in.has(1) ? in[1].as_list() : value_list()) {
    const auto* item = find(entries, key_text(key));
    if (item || (in.has(2) && in[2].is_true())) found.push_back(item ? *item : value());
  }
  return value::list(std::move(found));
}

/// The fourth argument says whether a missing key without a default is an error.
value value_or_default(const invocation& in, const value_map& entries, const std::string& key, const value& otherwise) {
  if (const auto* found = find(entries, key)) return *found;
  if (otherwise.is_null() && (!in.has(3) || in[3].is_true()))
    fail(errors::invalid_argument, "The map has no key `{}`", key);
  return otherwise;
}

value submap_of(const invocation& in) {
  const auto entries = entries_of(in, in[0]);
  const auto defaults = in.has(2) ? std::span(in[2].as_list()) : std::span<const value>();
  value_map chosen;
  for (const auto& key : in[1].as_list()) {
    const auto otherwise = chosen.size() < defaults.size() ? defaults[chosen.size()] : value();
    chosen.emplace_back(key_text(key), value_or_default(in, entries, key_text(key), otherwise));
  }
  return value::map(std::move(chosen));
}

void add_flattened(value_map& out, const value_map& entries, const std::string& prefix, const std::string& separator,
                   reservation& memory) {
  for (const auto& [key, item] : entries) {
    memory.add(sizeof(value_map::value_type) + prefix.size() + key.size() + separator.size());
    if (item.is(value_type::map)) {
      add_flattened(out, item.as_map(), std::string(prefix).append(key).append(separator), separator, memory);
    } else {
      out.emplace_back(prefix + key, item);
    }
  }
}

value flattened_map(const invocation& in) {
  value_map out;
  reservation memory;
  add_flattened(out, entries_of(in, in[0]), "", in.has(1) ? in[1].as_string() : ".", memory);
  return value::map(std::move(out));
}

template <bool KeepsAll>
value grouped(const invocation& in) {
  std::map<std::string, value_list> groups;
  reservation memory;
  for (const auto& item : in[0].as_list()) {
    const auto entries = entries_of(in, item);
    const auto* key = find(entries, in[1].as_string());
    if (!key || key->is_null()) continue;
    memory.add(key->weight() + sizeof(value_list));
    groups[key_text(*key)].push_back(item);
  }
  value_map out;
  for (auto& [key, items] : groups) out.emplace_back(key, KeepsAll ? value::list(std::move(items)) : items.back());
  return value::map(std::move(out));
}

}  // namespace

std::span<const function> apoc_map_functions() {
  using namespace types;
  using call = const invocation&;
  constexpr auto lax = behaviour::takes_null;
  constexpr auto maps = map | entity;
  static constexpr auto table = std::to_array<function>({
      {"apoc.map.merge", {maps, maps}, map, [](call in) { return merged(in, in.arguments); }, 0, lax},
      {"apoc.map.mergeList", {list}, map, [](call in) { return merged(in, in[0].as_list()); }},
      {"apoc.map.setKey", {maps, string, any}, map, with_key, 0, lax},
      {"apoc.map.setEntry", {maps, string, any}, map, with_key, 0, lax},
      {"apoc.map.removeKey", {maps, string}, map, [](call in) { return value::map(without_keys(in)); }},
      {"apoc.map.removeKeys", {maps, list}, map, [](call in) { return value::map(without_keys(in)); }},
      {"apoc.map.clean", {maps, list, list}, map, cleaned},
      {"apoc.map.fromPairs", {list}, map, from_pairs},
      {"apoc.map.fromLists", {list, list}, map, from_lists},
      {"apoc.map.fromValues", {list}, map, from_alternating},
      {"apoc.map.values", {maps, list, boolean}, list, values_of_keys, 2},
      {"apoc.map.get",
       {maps, string, any, boolean},
       any,
       [](call in) {
         return value_or_default(in, entries_of(in, in[0]), key_text(in[1]), in.has(2) ? in[2] : value());
       },
       2,
       lax},
      {"apoc.map.submap", {maps, list, list, boolean}, map, submap_of, 2},
      {"apoc.map.flatten", {maps, string}, map, flattened_map, 1},
      {"apoc.map.groupBy", {list, string}, map, grouped<false>},
      {"apoc.map.groupByMulti", {list, string}, map, grouped<true>},
  });
  return table;
}

}  // namespace waggle::graph_query
