#include "graph_query/store/graph.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "graph_query/budget.hpp"
#include "graph_query/limits.hpp"
#include "graph_query/store/embedding.hpp"
#include "graph_query/values/comparison.hpp"

namespace waggle::graph_query {

bool has_indexed_label(const index_definition& index, const entity_view& entity) {
  if (index.label == no_token) return entity.properties != nullptr;
  return std::ranges::any_of(entity.labels, [&](token label) {
    return label == index.label || std::ranges::find(index.more_labels, label) != index.more_labels.end();
  });
}

value index_key(const index_definition& index, const entity_view& entity) {
  if (!is_ordered(index.kind) || !has_indexed_label(index, entity)) return {};
  value_list parts;
  if (index.properties.size() > 1) parts.reserve(index.properties.size());
  for (const auto key : index.properties) {
    const auto* part = find(*entity.properties, key);
    if (!part) return {};
    if (index.properties.size() == 1) return readable(*part);
    parts.push_back(readable(*part));
  }
  return value::list(std::move(parts));
}

bool indexed_vector(const index_definition& index, const entity_view& entity, std::vector<double>& out) {
  if (index.kind != index_kind::vector || !has_indexed_label(index, entity)) return false;
  const auto* stored = find(*entity.properties, index.properties[0]);
  if (!stored || !(stored->is(value_type::list) || stored->is(value_type::embedding))) return false;
  const auto size = stored->is(value_type::list) ? stored->as_list().size() : stored->as_embedding().shape.size;
  if (index.dimensions == 0 ? size == 0 || size > limits::vector_dimensions : size != index.dimensions) return false;
  if (!read_numbers(*stored, out) ||
      !std::ranges::all_of(out, [](double x) { return std::abs(x) <= std::numeric_limits<float>::max(); }))
    return false;
  return index.similarity != vector_similarity::cosine ||
         std::ranges::any_of(out, [](double x) { return static_cast<float>(x) != 0; });
}

std::weak_ordering index_range::place_of(const value& key) const {
  const auto* part = &key;
  if (prefix) {
    const auto& parts = key.as_list();
    for (std::size_t i = 0; i < prefix->size(); ++i)
      if (const auto place = order(parts[i], (*prefix)[i]); std::is_neq(place)) return place;
    if (prefix->size() == parts.size()) return std::weak_ordering::equivalent;
    part = &parts[prefix->size()];
  }
  if (low.is_same(high)) return low.is_null() ? std::weak_ordering::equivalent : order(*part, low);
  if (low.is_null() ? rank_of(part->type()) < rank_of(high.type()) : std::is_lt(order(*part, low)))
    return std::weak_ordering::less;
  const bool is_after = high.is_null() ? rank_of(part->type()) > rank_of(low.type()) : std::is_gt(order(*part, high));
  return is_after ? std::weak_ordering::greater : std::weak_ordering::equivalent;
}

bool graph::expand_between(entity_id from, entity_id to, direction way, std::span<const token> types,
                           function_ref<bool(const edge&)> visit) const {
  constexpr std::int64_t few = 8;
  const auto near_degree = estimated_degree(from, way, types);
  const bool turns = near_degree > few && estimated_degree(to, opposite(way), types) < near_degree;
  return expand(turns ? to : from, turns ? opposite(way) : way, types, [&](const edge& e) {
    return e.neighbour != (turns ? from : to) || visit({e.relationship, e.type, to});
  });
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
