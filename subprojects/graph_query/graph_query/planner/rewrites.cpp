// Clauses are planned one by one. Before that, a MATCH gets what the clauses after it know of its variables.
#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "graph_query/budget.hpp"
#include "graph_query/functions/functions.hpp"
#include "graph_query/limits.hpp"
#include "graph_query/planner/planner.hpp"
#include "graph_query/semantics/binder.hpp"

namespace waggle::graph_query {
namespace {

using conditions = std::vector<expression_ptr>;

/// A condition that an index could serve, or a part of one. It is cheap, and the same each time.
bool is_simple(const expression& e) {
  using kind = expression_kind;
  budget::spend();
  constexpr std::array allowed{kind::literal,    kind::parameter,  kind::variable,    kind::property,
                               kind::list,       kind::comparison, kind::in,          kind::starts_with,
                               kind::has_labels, kind::label,      kind::logical_and, kind::logical_or};
  const bool is_id = e.callee && (e.callee->name == "id" || e.callee->name == "elementId");
  return (is_id || std::ranges::count(allowed, e.kind) != 0) &&
         std::ranges::all_of(e.operands, [](const expression_ptr& part) { return is_simple(*part); });
}

bool reads_any(const expression& e, const std::vector<slot>& variables) {
  const auto reads = free_slots(e);
  return std::ranges::any_of(variables, [&](slot s) { return std::ranges::binary_search(reads, s); });
}

/// In terms of the variables before a projection. Null if it reads a column that is more than a variable or a property.
expression_ptr before_projection(const expression_ptr& e, const projection_clause& p) {
  budget::spend(p.items.size());
  const auto item = std::ranges::find(p.items, e->variable, [](const auto& each) { return each.column.variable; });
  if (e->kind == expression_kind::variable && item != p.items.end())
    return item->source->height <= 2 && item->source->operands.size() <= 1 && is_simple(*item->source) ? item->source
                                                                                                       : nullptr;
  if (e->operands.empty()) return e;
  conditions operands;
  for (const auto& part : e->operands)
    if (!operands.emplace_back(before_projection(part, p))) return nullptr;
  auto copy = make_expression(e->kind, e->at, std::move(operands));
  copy->name = e->name;
  copy->comparators = e->comparators;
  copy->callee = e->callee;
  return copy;
}

/// Walks backwards with the conditions that all rows must pass later. They stay where they are written, too.
class condition_carrier {
 public:
  void pass(clause& c) {
    if (auto* match = std::get_if<match_clause>(&c.body)) return pass_match(*match, c.introduced);
    if (const auto* p = std::get_if<projection_clause>(&c.body)) return pass_projection(*p);
    const auto* unwind = std::get_if<unwind_clause>(&c.body);
    std::erase_if(carried_, [&](const auto& test) { return !unwind || reads_any(*test, {unwind->element.variable}); });
  }

 private:
  void carry(const expression_ptr& test) {
    constexpr std::size_t carried_max = 32, height_max = 8;
    if (carried_.size() < carried_max && test->height <= height_max && is_simple(*test)) carried_.push_back(test);
  }

  void pass_match(match_clause& match, const std::vector<slot>& introduced) {
    // The conditions of `shortestPath` decide which path is the shortest.
    const bool takes = !match.optional && std::ranges::none_of(match.paths, [](const path_pattern& path) {
      return path.selector != path_selector::every && !path.is_selective();
    });
    const auto own = match.predicates;
    std::erase_if(carried_, [&](const auto& test) {
      const bool is_its = reads_any(*test, introduced);
      if (is_its && takes) match.predicates.push_back(test);
      return is_its;
    });
    if (match.optional) return;
    for (const auto& test : own)
      if (!reads_any(*test, introduced)) carry(test);
  }

  void pass_projection(const projection_clause& p) {
    auto after = std::exchange(carried_, {});
    if (!p.aggregates.empty() || p.skip || p.limit) return;
    if (p.where) add_conjuncts(p.where, after);
    for (const auto& test : after)
      if (const auto earlier =
              is_simple(*test) && test->height < limits::nesting ? before_projection(test, p) : nullptr)
        carry(earlier);
  }

  conditions carried_;
};

/// `MATCH (a:A) MATCH (a)-->(b {id: 1})` can then start at `b`. The first has no relationship that the second could
/// repeat.
bool merge_matches(clause& first, clause& second) {
  constexpr std::size_t paths_max = 8;
  auto* nodes = std::get_if<match_clause>(&first.body);
  auto* rest = std::get_if<match_clause>(&second.body);
  if (!nodes || !rest || nodes->optional || rest->optional || nodes->paths.size() + rest->paths.size() > paths_max)
    return false;
  const auto is_from_first = [&](const node_pattern& node) {
    return std::ranges::count(first.introduced, node.id.variable) != 0;
  };
  const auto continues = [&](const path_pattern& path) {
    return path.selector == path_selector::every && !path.relationships.empty() &&
           std::ranges::any_of(path.nodes, is_from_first);
  };
  if (!std::ranges::all_of(nodes->paths, [](const path_pattern& path) { return path.relationships.empty(); }) ||
      !std::ranges::all_of(nodes->predicates, [](const expression_ptr& test) { return is_simple(*test); }) ||
      !std::ranges::all_of(rest->paths, continues))
    return false;
  std::ranges::move(rest->paths, std::back_inserter(nodes->paths));
  std::ranges::move(rest->predicates, std::back_inserter(nodes->predicates));
  first.introduced.insert(first.introduced.end(), second.introduced.begin(), second.introduced.end());
  return true;
}

}  // namespace

void rewrite_query(query& q) {
  for (auto& part : q.parts) {
    auto& clauses = part.clauses;
    for (auto next = clauses.begin() + 1; next < clauses.end();)
      next = merge_matches(next[-1], *next) ? clauses.erase(next) : next + 1;
    condition_carrier carrier;
    for (auto i = clauses.size(); i-- > 0;) {
      carrier.pass(clauses[i]);
      if (const auto* call = std::get_if<subquery_clause>(&clauses[i].body)) rewrite_query(*call->body);
    }
  }
}

}  // namespace waggle::graph_query
