#pragma once
// The semantic pass. It resolves variables to slots and names to functions, and refuses what cannot run. It annotates
// the syntax tree in place and needs no graph. One thread.
#include <map>
#include <set>
#include <string>
#include <vector>

#include "graph_query/semantics/analysis.hpp"

namespace waggle::graph_query {

// bind_clauses.cpp
void bind_statement(analysis& a, query& root);
/// The body of EXISTS, COUNT, COLLECT or a pattern.
void bind_subquery_expression(analysis& a, const scope& names, expression& e);

// bind_patterns.cpp; they return the slots that the clause introduces.
std::vector<slot> bind_match(analysis& a, scope& names, match_clause& match);
std::vector<slot> bind_create(analysis& a, scope& names, create_clause& create);
std::vector<slot> bind_merged_pattern(analysis& a, scope& names, match_clause& pattern);
/// Fails unless the test only lists labels, as CREATE and SET need it to.
void require_label_list(const expression& labels);

/// Resolves a pattern's variable, or declares it and adds it to `introduced`.
void bind_element(analysis& a, scope& names, identifier& id, const static_type& type, std::vector<slot>& introduced);
/// Turns the labels, property maps and conditions of a path into predicates.
void bind_path_conditions(analysis& a, scope& names, path_pattern& path, std::vector<expression_ptr>& out);
/// Splits a bound condition into parts that the planner can place on their own.
void add_conjuncts(const expression_ptr& e, std::vector<expression_ptr>& out);
expression_ptr comparison_of(comparator sign, const expression_ptr& left, const expression_ptr& right);

// bind_paths.cpp; each pattern is bound in two passes, because a condition may read what is declared after it.
void declare_group(analysis& a, scope& names, path_group& group, std::vector<slot>& introduced);
void bind_group_conditions(analysis& a, scope& names, relationship_pattern& repeated);
/// The elements between the ends, which are bound.
void declare_interior(analysis& a, scope& names, path_pattern& path, std::vector<slot>& introduced);

// bind_projection.cpp
/// Returns the scope after it.
scope bind_projection(analysis& a, const scope& names, projection_clause& projection, offset at, bool needs_aliases);
/// The argument of SKIP, LIMIT or IN TRANSACTIONS.
void bind_row_count(analysis& a, const scope& names, expression& count);

// bind_expressions.cpp
/// How an expression in a projection, or after it, relates to the projection's columns.
struct projection_view {
  /// Where an expression has one of these canonical texts, the column stands for it.
  std::map<std::string, variable> columns;
  /// Names that mean something else than they do in those texts.
  std::set<std::string> redefined;
  /// For an item with aggregates: the scope of their arguments, and where they are collected.
  scope* before_grouping = nullptr;
  std::vector<const expression*>* aggregates = nullptr;
  /// For ORDER BY and WHERE after aggregation.
  bool after_grouping = false;
};

static_type bind_expression(analysis& a, scope& names, expression& e, const projection_view* view = nullptr);
static_type bind_typed(analysis& a, scope& names, expression& e, type_set expected, std::string_view user);
/// A condition, which may also be a bare pattern.
void bind_condition(analysis& a, scope& names, expression& e, const projection_view* view = nullptr);
/// For the error about an unknown function or procedure. It may be empty.
std::string_view hint_for_name(std::string_view name);
/// Before binding, and not counting subqueries.
bool has_aggregate(const expression& e);

}  // namespace waggle::graph_query
