#pragma once
// Operators that find nodes or relationships without starting from one. Except for `seek_index`, a seek may find more
// than its condition allows, so the condition is tested afterwards as well. The syntax tree outlives them.
#include <string>
#include <vector>

#include "graph_query/executor/plan.hpp"

namespace waggle::graph_query {

struct scan_target {
  entity_kind kind;
  slot variable;
};

row_step scan_nodes(slot variable);
row_step scan_label(slot variable, const symbol& label);
/// Of these types, or of all if there are none.
row_step scan_relationships(slot variable, const std::vector<symbol>& types);
/// Puts the number of entities, or the sum of those of the labels, into each result.
row_step count_entities(entity_kind kind, std::vector<symbol> labels, std::vector<slot> results);

/// With `many`, the expression is a list of what is sought.
row_step seek_ids(scan_target target, const expression& ids, bool many, bool element_ids);
/// One key per property of the index. `many` needs an index of one property.
row_step seek_index(scan_target target, std::string index, std::vector<const expression*> keys, bool many);
/// One bound may be null.
row_step seek_range(scan_target target, std::string index, const expression* low, const expression* high);
row_step seek_prefix(scan_target target, std::string index, const expression& prefix);

/// Keeps the rows in which a variable from an earlier clause is a node that exists.
row_step require_node(slot variable, offset at);

}  // namespace waggle::graph_query
