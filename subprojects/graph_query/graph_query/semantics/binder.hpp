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
/// Before binding, and not counting subqueries.
bool has_aggregate(const expression& e);

}  // namespace waggle::graph_query
