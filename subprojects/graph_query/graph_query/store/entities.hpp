#pragma once
// Reads nodes and relationships through the values that refer to them. Any thread that may read the graph.
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "graph_query/store/graph.hpp"
#include "graph_query/values/value.hpp"

namespace waggle::graph_query {

inline entity_kind kind_of(const value& entity) {
  return entity.is(value_type::node) ? entity_kind::node : entity_kind::relationship;
}

/// The value that refers to an existing entity.
value entity_value(const graph& g, entity_kind kind, entity_id id);

/// Fails if the statement has deleted the entity.
entity_view existing(const graph& g, const value& entity);

/// A map of an entity's properties. A map stays as it is. The embeddings among `unread` are left null.
value properties_of(const graph& g, const value& entity_or_map, std::span<const std::string> unread = {});

/// "n12" or "r12".
std::string element_id(entity_kind kind, entity_id id);
std::optional<entity_id> parse_element_id(entity_kind kind, std::string_view text);

/// As a literal, with nodes, relationships and paths in the notation of patterns.
std::string literal_text(const graph& g, const value& v);

}  // namespace waggle::graph_query
