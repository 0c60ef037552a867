#pragma once
// The syntax tree of a statement, above its expressions. The members after a blank line are the binder's.
// Immutable once the statement is compiled.
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "graph_query/store/graph.hpp"
#include "graph_query/syntax/expression.hpp"
#include "graph_query/syntax/patterns.hpp"

namespace waggle::graph_query {

struct procedure;

struct match_clause {
  bool optional = false;
  std::vector<path_pattern> paths;
  expression_ptr where;

  /// Everything that must be true: labels, property maps and the parts of WHERE.
  std::vector<expression_ptr> predicates;
};

struct unwind_clause {
  expression_ptr list;
  identifier element;
};

struct projection_item {
  expression_ptr source;
  /// Without an alias, the name is the text as written.
  identifier column;
  bool has_alias = false;

  bool aggregates = false;
};

struct sort_item {
  expression_ptr key;
  bool descending = false;
};

/// WITH or RETURN.
struct projection_clause {
  bool is_return = false;
  bool distinct = false;
  bool star = false;
  std::vector<projection_item> items;
  std::vector<sort_item> order;
  expression_ptr skip, limit, where;

  std::vector<const expression*> aggregates;
};

struct create_clause {
  std::vector<path_pattern> paths;
};

enum class set_kind : std::uint8_t { property, replace_properties, add_properties, add_labels, remove_labels };

/// An item of SET or REMOVE. Removing a property sets it to null.
struct set_item {
  set_kind kind = set_kind::property;
  expression_ptr entity;
  /// For one property: the `property` or `subscript` expression that names it.
  expression_ptr key;
  /// The new value, the map or the labels.
  expression_ptr source;
};

struct set_clause {
  std::vector<set_item> items;
};

struct merge_clause {
  /// It has one path.
  match_clause pattern;
  std::vector<set_item> on_create, on_match;
};

struct delete_clause {
  bool detach = false;
  std::vector<expression_ptr> targets;
};

struct foreach_clause {
  identifier element;
  expression_ptr list;
  std::shared_ptr<query> body;
};

struct yield_item {
  std::string field;
  identifier column;

  std::size_t field_index = 0;
};

/// SHOW is a call too.
struct call_clause {
  std::string name;
  /// Without them, the arguments are the parameters of the same names.
  bool has_parentheses = false;
  std::vector<expression_ptr> arguments;
  bool yields_all = false;
  std::vector<yield_item> yields;
  expression_ptr where;
  bool optional = false;

  const procedure* callee = nullptr;
};

/// What follows a batch of IN TRANSACTIONS that failed and was rolled back.
enum class after_failure : std::uint8_t { fail, next_batch, skip_the_rest };

struct subquery_clause {
  bool optional = false;
  /// `CALL (a, b) {}` lists what it imports, and `CALL (*) {}` imports all. Otherwise a leading WITH imports.
  std::optional<std::vector<identifier>> imports;
  bool imports_all = false;
  std::shared_ptr<query> body;
  /// Not null for IN TRANSACTIONS.
  expression_ptr batch_rows;
  after_failure on_error = after_failure::fail;
  /// Of REPORT STATUS.
  identifier status;
};

/// Creates or drops an index or a uniqueness constraint.
struct schema_clause {
  bool drop = false;
  bool constraint = false;
  /// IF EXISTS or IF NOT EXISTS.
  bool conditional = false;
  /// A string or a parameter; null if the name is left to the database.
  expression_ptr name;
  entity_kind entities = entity_kind::node;
  index_kind kind = index_kind::range;
  std::vector<symbol> labels, properties;
  /// It may be null.
  expression_ptr options;
};

struct finish_clause {};

struct clause {
  offset at = 0;
  std::variant<match_clause, unwind_clause, projection_clause, create_clause, set_clause, merge_clause, delete_clause,
               foreach_clause, call_clause, subquery_clause, schema_clause, finish_clause>
      body;

  /// The variables that have values before it, and those that it adds.
  std::vector<slot> visible, introduced;
};

struct single_query {
  std::vector<clause> clauses;

  /// In the order of the query's columns.
  std::vector<slot> results;
};

struct query {
  /// More than one for a UNION.
  std::vector<single_query> parts;
  bool keeps_duplicates = false;

  /// Empty if it returns nothing.
  std::vector<identifier> columns;
  bool updates = false;
};

struct syntax_tree {
  bool explain = false;
  bool profile = false;
  query root;
  std::uint32_t symbol_count = 0;
};

}  // namespace waggle::graph_query
