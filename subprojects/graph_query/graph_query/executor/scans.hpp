#pragma once
// Operators that find nodes or relationships without starting from one. A seek may find more than its condition allows,
// so the condition is tested afterwards as well. The syntax tree outlives them.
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
