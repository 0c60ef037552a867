#pragma once
// Nodes and relationships as the ids and payloads of points (docs/internals/formats/graph.md). Any thread that may use
// the graph. All may throw `query_error`.
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/json.hpp"
#include "graph_query/store/embedding.hpp"
#include "graph_query/store/graph.hpp"

namespace waggle {

struct entity_key {
  graph_query::entity_kind kind = graph_query::entity_kind::node;
  graph_query::entity_id id = 0;
};

/// "n000000000012": points sort as their entities do.
std::string entity_point_id(entity_key key);
std::optional<entity_key> parse_entity_point_id(std::string_view id);

/// The entity exists.
std::string entity_payload(const graph_query::graph& g, entity_key key);
/// Adds the entity to the graph. False if the payload is malformed, or names a node that the graph lacks.
bool put_entity(graph_query::graph& g, entity_key key, const json_value& payload,
                function_ref<graph_query::value(const graph_query::embedding::layout&)> open_embedding);

/// A missing list is empty. None unless it holds distinct names.
std::optional<std::vector<graph_query::token>> intern_names(graph_query::graph& g, const json_value& names);

}  // namespace waggle
