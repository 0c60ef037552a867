#pragma once
// Operators that find nodes or relationships without starting from one. Between bounds, a seek may find more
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

struct index_seek {
  scan_target target;
  std::string index;
  bool is_composite = false;
  /// For the first properties: a value, or with `many` a list of them.
  struct key {
    const expression* sought;
    bool many;
  };
  std::vector<key> keys;
  /// For the next property. Each may be null.
  const expression *low = nullptr, *high = nullptr, *prefix = nullptr;
  bool descending = false;
};
row_step seek_index(index_seek seek);
/// All nodes of a label, in the order of the one property of its index. Those that lack it count as null.
row_step scan_label_in_order(index_seek seek, const symbol& label, const symbol& key);
/// What any of the steps finds, once.
row_step unite(slot variable, std::vector<row_step> steps);
/// Puts the number of a node's relationships into `result`.
row_step count_relationships(slot node, direction way, const std::vector<symbol>& types, slot result);

/// Keeps the rows in which a variable from an earlier clause is a node that exists.
row_step require_node(slot variable, offset at);

}  // namespace waggle::graph_query
