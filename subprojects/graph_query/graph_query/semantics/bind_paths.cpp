// Quantified patterns, and the paths that SHORTEST and ANY select among.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "graph_query/budget.hpp"
#include "graph_query/semantics/binder.hpp"
#include "graph_query/syntax/parser.hpp"

namespace waggle::graph_query {
namespace {

/// Nodes have the even numbers.
identifier& element_of(path_pattern& path, std::size_t number) {
  return number % 2 == 0 ? path.nodes[number / 2].id : path.relationships[number / 2].id;
}

type_set type_of_element(std::size_t number) { return number % 2 == 0 ? types::node : types::relationship; }

/// A search binds each of its elements, so one that repeats a variable gets its own, and a test that they are equal.
expression_ptr separate(analysis& a, identifier& id, slot known) {
  id.variable = a.new_slot(id.at);
  return comparison_of(comparator::equal, make_variable(id), make_variable({id.name, id.at, known}));
}

}  // namespace

void declare_group(analysis& a, scope& names, path_group& group, std::vector<slot>& introduced) {
  std::map<std::string, std::size_t> first_uses;
  for (std::size_t i = 0; i <= 2 * group.path.relationships.size(); ++i) {
    auto& id = element_of(group.path, i);
    const auto [first, is_new] = first_uses.emplace(id.name, i);
    if (!is_new && !id.name.empty()) {
      if (i % 2 == 1 || first->second % 2 == 1)
        fail_at(id.at, errors::repeated_relationship, "Relationship `{}` cannot occur twice in one clause", id.name);
      group.predicates.push_back(separate(a, id, element_of(group.path, first->second).variable));
      continue;
    }
    id.variable = a.new_slot(id.at);
    if (id.name.empty()) continue;
    auto list = id;
    a.declare(names, list, {types::list, type_of_element(i)});
    introduced.push_back(list.variable);
    group.lists.push_back({list.variable, i});
  }
}

void bind_group_conditions(analysis& a, scope& names, relationship_pattern& repeated) {
  auto& group = *repeated.group;
  auto inside = copy_of(names);
  for (const auto& list : group.lists) {
    const auto& id = element_of(group.path, list.element);
    inside[id.name] = {id.variable, {type_of_element(list.element)}};
  }
  bind_path_conditions(a, inside, group.path, group.predicates);
  std::set<slot> reads;
  for (const auto& test : group.predicates)
    for (const auto s : free_slots(*test)) reads.insert(s);
  for (std::size_t i = 0; i <= 2 * group.path.relationships.size(); ++i)
    reads.erase(element_of(group.path, i).variable);
  group.outer_reads.assign(reads.begin(), reads.end());

  const auto& steps = group.path.relationships;
  if (steps.size() == 1) repeated.way = steps[0].way;
  if (std::ranges::any_of(steps, [](const relationship_pattern& r) { return r.types.empty(); })) return;
  for (const auto& r : steps) repeated.types.insert(repeated.types.end(), r.types.begin(), r.types.end());
}

void declare_interior(analysis& a, scope& names, path_pattern& path, std::vector<slot>& introduced) {
  for (std::size_t i = 1; i < 2 * path.relationships.size(); ++i) {
    auto& id = element_of(path, i);
    auto* group = i % 2 == 1 ? path.relationships[i / 2].group.get() : nullptr;
    bind_element(a, names, id, {group ? types::list : type_of_element(i)}, introduced);
    if (group) declare_group(a, names, *group, introduced);
    if (!std::exchange(id.was_bound, false)) continue;
    path.predicates.push_back(separate(a, id, id.variable));
    introduced.push_back(id.variable);
  }
}

}  // namespace waggle::graph_query
