#pragma once
// A graph's index definitions as the payload of one point, and where its vector indexes keep their vectors
// (docs/internals/formats/graph.md). Any thread that may use the graph.
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "base/json.hpp"
#include "base/text_out.hpp"
#include "graph_query/store/graph.hpp"
#include "storage/graph/entity_codec.hpp"

namespace waggle {

/// What the store knows of a graph's indexes beyond their definitions.
struct graph_schema {
  /// The named vector of the graph's points that holds a vector index.
  struct space {
    std::uint64_t number = 0;
    /// False until every entity that the index covers has its vector.
    bool filled = false;
    /// Those of the index, or if that has none, of its first vector. Until then 0, and the named vector is not
    /// declared.
    std::uint32_t dimensions = 0;
    std::string name() const { return "v" + std::to_string(number); }
  };
  /// The entities that have one of these properties are still to be written again, from `next` on, to gain or lose a
  /// vector. Nodes come first.
  struct rewrite {
    std::set<std::string> keys;
    entity_key next;
  };

  std::map<std::string, space> spaces;  ///< by the name of the index
  std::uint64_t spaces_made = 0;
  std::optional<rewrite> pending;
  /// The spaces of dropped indexes. They may hold the only copy of an embedding until `pending` is done.
  std::set<std::uint64_t> retired;
  /// For each of these sizes, a named vector holds the embeddings that no index covers.
  std::set<std::uint32_t> plain_sizes;
};

/// The members of an index, as the schema and `GET /schema/indexes` have them.
void write_index_members(json_writer& w, const graph_query::graph& g, const graph_query::index_definition& index);
/// Reads those. None if one is malformed.
std::optional<graph_query::index_definition> read_index(graph_query::graph& g, const json_value& json);

std::string encode_graph_schema(const graph_query::graph& g, const graph_schema& schema);
/// Adds the indexes to the graph. None if the payload is malformed; may throw `query_error`.
std::optional<graph_schema> load_graph_schema(graph_query::graph& g, const json_value& payload);

}  // namespace waggle
