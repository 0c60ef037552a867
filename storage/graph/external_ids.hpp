#pragma once
// A node's external id is its property `_id`, which a constraint on all nodes keeps unique. Any thread that may use the
// graph; all may throw `query_error`.
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "graph_query/store/writer.hpp"

namespace waggle {

inline constexpr std::string_view external_id_key = "_id";

/// What happens if a node has the external id already.
enum class conflict_policy : std::uint8_t { error, match, replace };

struct new_node {
  std::vector<graph_query::token> labels;
  graph_query::value_map properties;
  /// A string, an integer or null.
  graph_query::value external_id;
};

struct placed_node {
  graph_query::entity_id id = 0;
  bool created = false;
};

std::optional<graph_query::entity_id> find_by_external_id(const graph_query::graph& g, const graph_query::value& id);
/// Null if it has none.
graph_query::value external_id_of(const graph_query::graph& g, graph_query::entity_id node);

/// Creates the constraint unless it exists.
void require_external_ids(const graph_query::graph& g, graph_query::graph_writer& writer);
/// So does this, for a node with an external id.
placed_node place_node(const graph_query::graph& g, graph_query::graph_writer& writer, new_node node,
                       conflict_policy policy);

}  // namespace waggle
