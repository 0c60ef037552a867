#include "graph_query/semantics/anchors.hpp"

#include <algorithm>
#include <set>

#include "graph_query/budget.hpp"

namespace waggle::graph_query {
namespace {

/// Removes the nodes of every path that touches something known, until none is left that does.
void follow_paths(const match_clause& match, bool shortest_too, std::set<slot>& unreached) {
  const auto is_reached = [&](const node_pattern& node) { return !unreached.contains(node.id.variable); };
  // An empty list of relationships has no ends.
  const auto is_given = [](const relationship_pattern& r) { return r.id.was_bound && !r.variable_length; };
  for (std::size_t before = 0; before != unreached.size();) {
    before = unreached.size();
    for (const auto& path : match.paths) {
      budget::spend(path.nodes.size());
      if (path.selector != path_selector::every && !shortest_too) continue;
      if (std::ranges::none_of(path.nodes, is_reached) && std::ranges::none_of(path.relationships, is_given)) continue;
      for (const auto& node : path.nodes) unreached.erase(node.id.variable);
    }
  }
}

/// Whether a condition raises no error, whatever the `nodes` of its pattern hold.
bool cannot_fail(const expression& test, const std::set<slot>& nodes) {
  using kind = expression_kind;
  const auto is_node = [&](const expression& e) { return e.kind == kind::variable && nodes.contains(e.variable); };
  const auto is_plain = [&](const expression_ptr& e) {
    return e->kind == kind::literal || e->kind == kind::parameter || e->kind == kind::variable ||
           (e->kind == kind::property && is_node(e->operand(0)));
  };
  switch (test.kind) {
    case kind::label:
    case kind::any_label: return true;
    case kind::has_labels: return is_node(test.operand(0)) && cannot_fail(test.operand(1), nodes);
    case kind::comparison:
    case kind::is_null:
    case kind::is_not_null: return std::ranges::all_of(test.operands, is_plain);
    case kind::logical_not:
    case kind::logical_and:
    case kind::logical_or:
      return std::ranges::all_of(test.operands, [&](const expression_ptr& e) { return cannot_fail(*e, nodes); });
    default: return false;
  }
}

}  // namespace

bool is_anchored(const match_clause& match, const std::vector<slot>& introduced) {
  std::set<slot> nodes, unreached;
  for (const auto& path : match.paths)
    for (const auto& node : path.nodes) nodes.insert(node.id.variable);
  for (const auto variable : introduced)
    if (nodes.contains(variable)) unreached.insert(variable);
  // A quantified pattern waits for the variables that it reads, and a scan may have to find them.
  for (const auto& path : match.paths)
    for (const auto& r : path.relationships)
      if (r.group && std::ranges::find_first_of(r.group->outer_reads, introduced) != r.group->outer_reads.end())
        return false;
  // The planner expands from what is bound before it scans anything.
  follow_paths(match, false, unreached);
  if (unreached.empty()) return true;
  // It tests candidates for the far end of a shortest path before it knows of a path, and an error could quote one.
  follow_paths(match, true, unreached);
  return unreached.empty() &&
         std::ranges::all_of(match.predicates, [&](const expression_ptr& test) { return cannot_fail(*test, nodes); });
}

}  // namespace waggle::graph_query
