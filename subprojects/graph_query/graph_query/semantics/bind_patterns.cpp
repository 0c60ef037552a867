#include <algorithm>
#include <set>
#include <utility>

#include "graph_query/limits.hpp"
#include "graph_query/semantics/anchors.hpp"
#include "graph_query/semantics/binder.hpp"
#include "graph_query/syntax/parser.hpp"

namespace waggle::graph_query {
namespace {

void declare_path(analysis& a, scope& names, path_pattern& path, std::vector<slot>& introduced) {
  if (path.id.name.empty()) std::swap(path.id.name, path.inner_id.name);
  if (path.id.name.empty()) return;
  a.declare(names, path.id, {types::path});
  introduced.push_back(path.id.variable);
  if (const auto& alias = path.inner_id;
      !alias.name.empty() && !names.emplace(alias.name, names.at(path.id.name)).second)
    fail_at(alias.at, errors::already_bound, "Variable `{}` is already defined", alias.name);
}

/// An anonymous variable gets a name, for EXPLAIN.
expression_ptr reference_to(const identifier& id) {
  auto e = make_variable(id);
  if (id.name.empty()) e->name.text = "_" + std::to_string(id.variable);
  return e;
}

/// Turns an element's labels, property map and WHERE into predicates on `subject`.
void bind_conditions(analysis& a, scope& names, const node_pattern& element, const expression_ptr& subject,
                     bool with_labels, std::vector<expression_ptr>& out) {
  if (element.labels && with_labels) {
    bind_expression(a, names, *element.labels);
    add_conjuncts(make_expression(expression_kind::has_labels, element.labels->at, {subject, element.labels}), out);
  }
  if (const auto& map = element.properties) {
    if (map->kind != expression_kind::map)
      fail_at(map->at, errors::invalid_parameter_use,
              "A pattern cannot be matched against a whole parameter; write {{key: ${}.key}}", map->name.text);
    for (std::size_t i = 0; i < map->keys.size(); ++i) {
      bind_expression(a, names, *map->operands[i]);
      auto property = make_expression(expression_kind::property, map->at, {subject});
      property->name = {map->keys[i], a.symbol_count++};
      out.push_back(comparison_of(comparator::equal, property, map->operands[i]));
    }
  }
  if (element.where) {
    bind_condition(a, names, *element.where);
    add_conjuncts(element.where, out);
  }
}

std::vector<symbol> listed_types(const expression_ptr& labels) {
  if (!labels) return {};
  if (labels->kind == expression_kind::label) return {labels->name};
  if (labels->kind == expression_kind::logical_and && labels->operand(0).kind == expression_kind::label &&
      labels->operand(1).kind == expression_kind::label)
    fail_at(labels->at, errors::unexpected_syntax, "A relationship has one type; write alternatives as :A|B");
  if (labels->kind != expression_kind::logical_or) return {};
  std::vector<symbol> types;
  std::set<std::string_view> seen;
  for (const auto& alternative : labels->operands) {
    if (alternative->kind != expression_kind::label) return {};
    if (seen.insert(alternative->name.text).second) types.push_back(alternative->name);
  }
  return types;
}

void bind_relationship_conditions(analysis& a, scope& names, relationship_pattern& r,
                                  std::vector<expression_ptr>& out) {
  if (r.group) return bind_group_conditions(a, names, r);
  r.types = listed_types(r.labels);
  if (!r.variable_length) return bind_conditions(a, names, r, reference_to(r.id), r.types.empty(), out);
  if (r.where)
    fail_at(r.where->at, errors::invalid_relationship_pattern,
            "A relationship of variable length takes no WHERE; use all(x IN r WHERE ...) after the pattern");
  const auto each = reference_to({"", r.id.at, a.new_slot(r.id.at)});
  std::vector<expression_ptr> tests;
  bind_conditions(a, names, r, each, r.types.empty(), tests);
  for (const auto& test : tests) {
    auto all = make_expression(expression_kind::all, test->at, {reference_to(r.id), test});
    all->name = each->name;
    all->variable = each->variable;
    out.push_back(std::move(all));
  }
}

void check_shortest_path(const path_pattern& path) {
  if (path.relationships.size() != 1 || path.relationships[0].min_length > 1 || path.relationships[0].id.was_bound ||
      path.relationships[0].group)
    fail_at(path.id.at, errors::invalid_relationship_pattern,
            "A shortest path has one new relationship pattern, with a minimum length of 0 or 1");
}

/// `relationships` are those of the clause so far.
void declare_elements(analysis& a, scope& names, path_pattern& path, std::set<slot>& relationships,
                      std::vector<slot>& introduced) {
  for (std::size_t i = 0; i < path.nodes.size(); ++i) {
    bind_element(a, names, path.nodes[i].id, {types::node}, introduced);
    if (i == path.relationships.size()) break;
    auto& r = path.relationships[i];
    bind_element(a, names, r.id, {r.variable_length ? types::list : types::relationship, types::relationship},
                 introduced);
    if (r.group) declare_group(a, names, *r.group, introduced);
    if (!relationships.insert(r.id.variable).second)
      fail_at(r.id.at, errors::repeated_relationship, "Relationship `{}` cannot occur twice in one clause", r.id.name);
  }
  if (path.selector != path_selector::every) check_shortest_path(path);
  declare_path(a, names, path, introduced);
}

void check_creatable(const node_pattern& node, const path_pattern& path) {
  if (node.id.was_bound && (node.labels || node.properties || path.relationships.empty()))
    fail_at(node.id.at, errors::already_bound,
            "Node `{}` exists already; here it can only be the end of a relationship, without labels or properties",
            node.id.name);
  if (const auto& where = node.where ? node.where : path.where)
    fail_at(where->at, errors::unexpected_syntax, "A pattern that is created takes no WHERE");
  if (node.labels) require_label_list(*node.labels);
  if (path.selector != path_selector::every)
    fail_at(path.id.at, errors::unexpected_syntax, "A shortest path cannot be created");
}

void check_creatable(const relationship_pattern& r) {
  if (r.id.was_bound) fail_at(r.id.at, errors::already_bound, "Relationship `{}` exists already", r.id.name);
  if (r.variable_length)
    fail_at(r.id.at, errors::creating_variable_length, "A relationship of variable length cannot be created");
  if (!r.labels || (r.labels->kind != expression_kind::label && r.labels->kind != expression_kind::dynamic_labels))
    fail_at(r.id.at, errors::no_single_type, "A new relationship needs exactly one type, as in [:KNOWS]");
  if (r.where) fail_at(r.where->at, errors::unexpected_syntax, "A pattern that is created takes no WHERE");
}

void bind_new_contents(analysis& a, scope& names, const node_pattern& element) {
  if (element.labels) bind_expression(a, names, *element.labels);
  if (element.properties) bind_expression(a, names, *element.properties);
}

}  // namespace

void bind_element(analysis& a, scope& names, identifier& id, const static_type& type, std::vector<slot>& introduced) {
  const auto* known = id.name.empty() ? nullptr : a.find(names, id.name, id.at);
  if (!known) {
    a.declare(names, id, type);
    introduced.push_back(id.variable);
    return;
  }
  if (!known->type.fits(type.possible))
    fail_at(id.at, errors::type_conflict, "Variable `{}` is {}, but {} is needed here", id.name,
            names_of(known->type.possible), names_of(type.possible));
  id.variable = known->place;
  id.was_bound = true;
}

expression_ptr comparison_of(comparator sign, const expression_ptr& left, const expression_ptr& right) {
  auto e = make_expression(expression_kind::comparison, right->at, {left, right});
  e->comparators = {sign};
  return e;
}

void add_conjuncts(const expression_ptr& e, std::vector<expression_ptr>& out) {
  const auto is_cheap = [](const expression_ptr& part) { return part->height <= 2 && !is_volatile(*part); };
  if (e->kind == expression_kind::logical_and) {
    for (const auto& part : e->operands) add_conjuncts(part, out);
  } else if (e->kind == expression_kind::has_labels && e->operand(0).kind == expression_kind::variable &&
             e->operand(1).kind == expression_kind::logical_and) {
    for (const auto& part : e->operand(1).operands)
      add_conjuncts(make_expression(e->kind, e->at, {e->operands[0], part}), out);
  } else if (e->comparators.size() > 1 && std::all_of(e->operands.begin() + 1, e->operands.end() - 1, is_cheap)) {
    for (std::size_t i = 0; i < e->comparators.size(); ++i)
      out.push_back(comparison_of(e->comparators[i], e->operands[i], e->operands[i + 1]));
  } else {
    out.push_back(e);
  }
}

void bind_path_conditions(analysis& a, scope& names, path_pattern& path, std::vector<expression_ptr>& out) {
  for (const auto& node : path.nodes) bind_conditions(a, names, node, reference_to(node.id), true, out);
  for (auto& r : path.relationships) bind_relationship_conditions(a, names, r, out);
  if (!path.where) return;
  bind_condition(a, names, *path.where);
  add_conjuncts(path.where, out);
}

void require_label_list(const expression& labels) {
  if (labels.kind == expression_kind::logical_and) {
    for (const auto& part : labels.operands) require_label_list(*part);
  } else if (labels.kind != expression_kind::label && labels.kind != expression_kind::dynamic_labels) {
    fail_at(labels.at, errors::unexpected_syntax, "Only labels can be written, as in :A:B or :$(name)");
  }
}

std::vector<slot> bind_match(analysis& a, scope& names, match_clause& match) {
  std::vector<slot> introduced;
  std::set<slot> relationships;
  std::size_t elements = 0;
  for (auto& path : match.paths) {
    elements += path.nodes.size() + path.relationships.size();
    for (const auto& r : path.relationships) elements += r.group ? 2 * r.group->path.relationships.size() : 0;
    if (elements > limits::pattern_elements)
      fail_at(path.id.at, errors::too_complex, "A clause matches at most {} nodes and relationships",
              limits::pattern_elements);
    if (!path.is_selective()) {
      declare_elements(a, names, path, relationships, introduced);
      continue;
    }
    if (match.paths.size() > 1)
      fail_at(path.id.at, errors::invalid_composition, "A path with SHORTEST or ANY needs a MATCH of its own");
    for (auto* end : {&path.nodes.front(), &path.nodes.back()})
      bind_element(a, names, end->id, {types::node}, introduced);
    const auto first = std::ssize(introduced);
    declare_interior(a, names, path, introduced);
    declare_path(a, names, path, introduced);
    path.interior.assign(introduced.begin() + first, introduced.end());
  }
  for (auto& path : match.paths) {
    std::vector<expression_ptr> conditions;
    bind_path_conditions(a, names, path, conditions);
    // A selector chooses among the paths between two nodes, so a condition on those alone can come first.
    for (auto& test : conditions) {
      const auto reads = free_slots(*test);
      const bool reads_interior = std::ranges::find_first_of(reads, path.interior) != reads.end();
      (reads_interior ? path.predicates : match.predicates).push_back(std::move(test));
    }
  }
  if (match.where) {
    bind_condition(a, names, *match.where);
    add_conjuncts(match.where, match.predicates);
  }
  if (!is_anchored(match, introduced)) a.access.unanchored = true;
  return introduced;
}

std::vector<slot> bind_create(analysis& a, scope& names, create_clause& create) {
  std::vector<slot> introduced;
  for (auto& path : create.paths) {
    for (auto& node : path.nodes) {
      bind_new_contents(a, names, node);
      bind_element(a, names, node.id, {types::node}, introduced);
      check_creatable(node, path);
    }
    for (auto& r : path.relationships) {
      bind_new_contents(a, names, r);
      bind_element(a, names, r.id, {types::relationship}, introduced);
      check_creatable(r);
      if (r.way == direction::both)
        fail_at(r.id.at, errors::needs_direction, "A new relationship needs one direction, as in -[:KNOWS]->");
    }
    declare_path(a, names, path, introduced);
  }
  return introduced;
}

std::vector<slot> bind_merged_pattern(analysis& a, scope& names, match_clause& pattern) {
  auto introduced = bind_match(a, names, pattern);
  // The nodes are created first, then the relationships, and each can read only what exists by then.
  std::set<slot> pending(introduced.begin(), introduced.end());
  const auto check_order = [&](const node_pattern& element) {
    for (const auto& part : {element.labels, element.properties})
      if (part && std::ranges::any_of(free_slots(*part), [&](slot s) { return pending.contains(s); }))
        fail_at(part->at, errors::undefined_variable, "This reads a variable that the MERGE creates later");
    pending.erase(element.id.variable);
  };
  const auto& path = pattern.paths[0];
  for (const auto& node : path.nodes) {
    check_creatable(node, path);
    check_order(node);
  }
  for (const auto& r : path.relationships) {
    check_creatable(r);
    check_order(r);
  }
  return introduced;
}

}  // namespace waggle::graph_query
