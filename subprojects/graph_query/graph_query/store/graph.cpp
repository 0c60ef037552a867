#include "graph_query/store/graph.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "graph_query/budget.hpp"

namespace waggle::graph_query {

bool has_indexed_label(const index_definition& index, const entity_view& entity) {
  if (index.label == no_token) return entity.properties != nullptr;
  return std::ranges::any_of(entity.labels, [&](token label) {
    return label == index.label || std::ranges::find(index.more_labels, label) != index.more_labels.end();
  });
}

value index_key(const index_definition& index, const entity_view& entity) {
  if (index.kind != index_kind::range || !has_indexed_label(index, entity)) return {};
  value_list parts;
  if (index.properties.size() > 1) parts.reserve(index.properties.size());
  for (const auto key : index.properties) {
    const auto* part = find(*entity.properties, key);
    if (!part) return {};
    if (index.properties.size() == 1) return *part;
    parts.push_back(*part);
  }
  return value::list(std::move(parts));
}

bool indexed_vector(const index_definition& index, const entity_view& entity, std::vector<float>& out) {
  if (index.kind != index_kind::vector || !has_indexed_label(index, entity)) return false;
  const auto* stored = find(*entity.properties, index.properties[0]);
  if (!stored || !stored->is(value_type::list) || stored->as_list().size() != index.dimensions) return false;
  budget::spend_on_bytes(index.dimensions * sizeof(value));
  out.resize(index.dimensions);
  auto next = out.begin();
  bool is_zero = true;
  for (const auto& item : stored->as_list()) {
    if (!item.is_in(types::number) || !(std::abs(item.as_number()) <= std::numeric_limits<float>::max())) return false;
    *next = static_cast<float>(item.as_number());
    is_zero = is_zero && *next == 0;
    ++next;
  }
  return !is_zero || index.similarity != vector_similarity::cosine;
}

entity_view graph::view(entity_kind kind, entity_id id) const {
  if (kind == entity_kind::node) {
    const auto* record = node(id);
    return record ? entity_view{record->labels, &record->properties} : entity_view{};
  }
  const auto* record = relationship(id);
  return record ? entity_view{{&record->type, 1}, &record->properties} : entity_view{};
}

bool graph::scan_indexed(const index_definition& index, id_visitor visit) const {
  const bool has_one_label =
      index.entities == entity_kind::node && index.label != no_token && index.more_labels.empty();
  return has_one_label ? scan_label(index.label, visit) : scan(index.entities, visit);
}

const index_definition* graph::find_index(std::string_view name) const {
  for (const auto* index : indexes())
    if (index->name == name) return index;
  return nullptr;
}

}  // namespace waggle::graph_query
