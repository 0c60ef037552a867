#pragma once
// What the columns of a table, or the members of a JSON record, mean for the graph. Pure; any thread.
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "tools/wagglectl/graph/graph_options.hpp"
#include "tools/wagglectl/graph/property_types.hpp"

namespace waggle::ctl {

enum class entity_kind : std::uint8_t { unknown, node, relationship };

/// One argument of --nodes or --relationships, or a plain file.
struct source_argument {
  entity_kind kind = entity_kind::unknown;
  std::vector<std::string> names;   ///< labels, or the one type
  std::vector<std::string> spaces;  ///< none, that of the ids, or those of the start and the end
  std::vector<std::string> paths;   ///< the first has the header
};

enum class field_role : std::uint8_t { none, id, label, start, end, type };

struct graph_field {
  std::string name;      ///< as written
  std::string property;  ///< "" = not stored as one
  field_role role = field_role::none;
  std::string space;
  property_type type;
};

struct graph_header {
  std::vector<graph_field> fields;
  std::vector<std::string> labels;  ///< of every node
  std::string type;                 ///< of a relationship that has none of its own
  /// Unknown for a table of APOC's, where a row is a relationship if it has a start.
  entity_kind kind = entity_kind::node;

  const graph_field* find(field_role role) const;
};

/// The types of --column-type, by name.
using declared_types = std::map<std::string, property_type, std::less<>>;

/// With `annotated`, names may have neo4j-admin's suffixes, as in `age:int` and `:ID(Space)`.
result<graph_header> read_header(const std::vector<std::string>& names, bool annotated, const source_argument& source,
                                 const graph_import_options& options, const declared_types& types);
/// Whether a name suggests that its row is a header.
bool is_graph_role_name(std::string_view name, const graph_import_options& options);

}  // namespace waggle::ctl
