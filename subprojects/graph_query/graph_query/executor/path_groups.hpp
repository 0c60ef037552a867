#pragma once
// Quantified path patterns. The syntax tree outlives what is made of it.
#include <span>
#include <vector>

#include "graph_query/executor/traversal.hpp"

namespace waggle::graph_query {

/// One relationship of a pattern, in the direction in which it is searched.
struct path_hop {
  const relationship_pattern* pattern;
  direction way;
  /// The slots in which the tests read its nodes. `no_slot` for one that has its value already.
  slot from, to;
  std::vector<const expression*> tests;

  /// Visits the relationships from the node that pass the tests. Its slots hold them meanwhile.
  bool visit(entity_id node, context& c, function_ref<bool(const edge&)> visitor) const;
};

/// Those of a path of fixed length, without tests.
std::vector<path_hop> hops_of(const path_pattern& path, bool reversed);

/// In both, `elements` are the nodes and relationships of all repetitions, from left to right.
void bind_repetitions(const relationship_pattern& repeated, std::span<const value> elements, context& c);
bool holds_in_each_repetition(const path_group& group, const std::vector<const expression*>& tests,
                              std::span<const value> elements, context& c);

/// For a pattern that has a group. What that reads from outside is bound.
row_step expand_group(traversal t);

}  // namespace waggle::graph_query
