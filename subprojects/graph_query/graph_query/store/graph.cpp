#include "graph_query/store/graph.hpp"

#include <algorithm>

namespace waggle::graph_query {

const value* find(const property_list& properties, token key) {
  const auto at =
      std::partition_point(properties.begin(), properties.end(), [&](const auto& p) { return p.key < key; });
  return at != properties.end() && at->key == key ? &at->content : nullptr;
}

value index_key(const index_definition& index, const entity_view& entity) {
  if (std::ranges::find(entity.labels, index.label) == entity.labels.end()) return {};
  value_list parts;
  for (const auto key : index.properties) {
    const auto* part = find(*entity.properties, key);
    if (!part) return {};
    if (index.properties.size() == 1) return *part;
    parts.push_back(*part);
  }
  return value::list(std::move(parts));
}

entity_view graph::view(entity_kind kind, entity_id id) const {
  if (kind == entity_kind::node) {
    const auto* record = node(id);
    return record ? entity_view{record->labels, &record->properties} : entity_view{};
  }
  const auto* record = relationship(id);
  return record ? entity_view{{&record->type, 1}, &record->properties} : entity_view{};
}

const index_definition* graph::find_index(std::string_view name) const {
  for (const auto* index : indexes())
    if (index->name == name) return index;
  return nullptr;
}

}  // namespace waggle::graph_query
