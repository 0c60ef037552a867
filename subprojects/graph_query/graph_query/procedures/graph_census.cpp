#include "graph_query/procedures/graph_census.hpp"

#include <algorithm>

namespace waggle::graph_query {

template <class Map>
auto& graph_census::entry_in(Map& entries, const typename Map::key_type& key) {
  constexpr std::size_t entry_bytes = 192;
  budget::spend();
  const auto [entry, is_new] = entries.try_emplace(key);
  if (is_new) memory_.add(entry_bytes);
  return entry->second;
}

void graph_census::count_in(group& counted, const property_list& properties) {
  ++counted.count;
  for (const auto& p : properties) {
    auto& use = entry_in(counted.properties, p.key);
    const bool is_embedding = p.content.is(value_type::embedding);
    if (use.count++ == 0) use.first_type = is_embedding ? value_type::list : p.content.type();
    const auto items = items_or_itself(p.content);
    const auto type = items.empty() ? value_type::string : items[0].type();
    use.types.emplace(is_embedding ? value_type::floating : type, is_embedding || p.content.is(value_type::list));
  }
}

void graph_census::count_link(const link& key, std::span<const token> others) {
  auto& use = entry_in(links, key);
  ++use.count;
  for (const auto label : others) ++entry_in(use.others, label);
}

graph_census::graph_census(const graph& g) {
  std::vector<token> sorted;
  g.scan(entity_kind::node, [&](entity_id id) {
    const auto& node = *g.node(id);
    sorted = node.labels;
    std::ranges::sort(sorted);
    if (!label_sets.contains(sorted)) memory_.add(sorted.size() * sizeof(token));
    count_in(entry_in(label_sets, sorted), node.properties);
    for (const auto label : node.labels) count_in(entry_in(labels, label), node.properties);
    return true;
  });
  g.scan(entity_kind::relationship, [&](entity_id id) {
    const auto& r = *g.relationship(id);
    count_in(entry_in(types, r.type), r.properties);
    const auto starts = g.view(entity_kind::node, r.start).labels;
    const auto ends = g.view(entity_kind::node, r.end).labels;
    for (const auto label : starts) count_link({label, r.type, direction::outgoing}, ends);
    for (const auto label : ends) count_link({label, r.type, direction::incoming}, starts);
    return true;
  });
}

}  // namespace waggle::graph_query
