#include <algorithm>

#include "graph_query/executor/scans.hpp"
#include "graph_query/planner/access_paths.hpp"
#include "graph_query/planner/planner.hpp"
#include "graph_query/values/printing.hpp"

namespace waggle::graph_query {
namespace {

/// Whether it passes each row on, and cannot fail.
bool keeps_rows(const clause& c) {
  const auto* p = std::get_if<projection_clause>(&c.body);
  return p && !p->distinct && !p->skip && !p->limit && !p->where && p->order.empty() &&
         std::ranges::all_of(p->items, [](const projection_item& item) {
           return item.source->kind == expression_kind::literal || item.source->kind == expression_kind::variable;
         });
}

/// Whether the projection only counts the rows of a match that introduces these variables.
bool only_counts_rows(const projection_clause& p, const std::vector<slot>& introduced) {
  const auto counts_rows = [&](const expression* e) {
    if (e->aggregate != aggregate_kind::count || e->distinct) return false;
    return e->operands.empty() || (e->operand(0).kind == expression_kind::variable &&
                                   std::ranges::find(introduced, e->operand(0).variable) != introduced.end());
  };
  return !p.aggregates.empty() && std::ranges::all_of(p.items, &projection_item::aggregates) &&
         std::ranges::all_of(p.aggregates, counts_rows);
}

}  // namespace

bool plan_degree(expression& count, plan_builder& plan) {
  const auto& parts = count.subquery->parts;
  if (count.kind != expression_kind::count || parts.size() != 1) return false;
  const auto& clauses = parts[0].clauses;
  const auto* match = std::get_if<match_clause>(&clauses[0].body);
  if (!match || match->optional || match->paths.size() != 1 || !match->predicates.empty()) return false;
  if (!std::all_of(clauses.begin() + 1, clauses.end(), keeps_rows)) return false;
  const auto& path = match->paths[0];
  if (path.relationships.size() != 1 || path.selector != path_selector::every) return false;
  const auto& r = path.relationships[0];
  const auto is_new = [&](const node_pattern& element) {
    return std::ranges::count(clauses[0].introduced, element.id.variable) != 0;
  };
  if (r.variable_length || !is_new(r) || is_new(path.nodes[0]) == is_new(path.nodes[1])) return false;
  const bool from_right = is_new(path.nodes[0]);
  const auto& node = path.nodes[from_right ? 1 : 0].id;
  const auto details = [&] { return display_name(node); };
  count.variable = r.id.variable;
  plan.add({"BoundNode", details}, require_node(node.variable, node.at));
  plan.add({"Degree", details},
           count_relationships(node.variable, from_right ? opposite(r.way) : r.way, r.types, count.variable));
  return true;
}

bool plan_count(const clause& first, const clause& second, plan_builder& plan) {
  const auto* match = std::get_if<match_clause>(&first.body);
  const auto* projection = std::get_if<projection_clause>(&second.body);
  if (!match || !projection || match->optional || match->paths.size() != 1) return false;
  const auto& path = match->paths[0];
  const auto was_bound = [](const node_pattern& element) { return element.id.was_bound; };
  if (path.relationships.size() > 1 || path.selector != path_selector::every ||
      std::ranges::any_of(path.nodes, was_bound) || !only_counts_rows(*projection, first.introduced))
    return false;
  const bool counts_nodes = path.relationships.empty();
  std::vector<symbol> labels;
  if (!counts_nodes) {
    const auto& r = path.relationships[0];
    if (was_bound(r) || r.variable_length || r.way == direction::both || !match->predicates.empty()) return false;
    labels = r.types;
  } else if (!match->predicates.empty()) {
    const auto* label = tested_label(*match->predicates[0], path.nodes[0].id.variable);
    if (!label || match->predicates.size() > 1) return false;
    labels = {*label};
  }
  std::vector<slot> results;
  results.reserve(projection->aggregates.size());
  for (const auto* e : projection->aggregates) results.push_back(e->variable);
  const auto details = [&] {
    std::string text;
    for (const auto& label : labels) text.append(text.empty() ? ":" : "|").append(quoted_name(label.text));
    return text;
  };
  plan.add({counts_nodes ? "NodeCount" : "RelationshipCount", details},
           count_entities(counts_nodes ? entity_kind::node : entity_kind::relationship, labels, std::move(results)));
  return true;
}

}  // namespace waggle::graph_query
