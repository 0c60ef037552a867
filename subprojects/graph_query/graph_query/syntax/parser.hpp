#pragma once
// The recursive-descent parser. Each function reads one construct at the cursor, or throws a `query_error`. Any thread.
#include <optional>
#include <string_view>
#include <vector>

#include "graph_query/syntax/clauses.hpp"
#include "graph_query/syntax/cursor.hpp"

namespace waggle::graph_query {

syntax_tree parse_statement(std::string_view text);

// parse_clauses.cpp
query parse_query(cursor& in);
/// Patterns with an optional WHERE.
match_clause parse_match_body(cursor& in);

// parse_directives.cpp
/// EXPLAIN, PROFILE and CYPHER with its options.
void parse_prefixes(cursor& in, syntax_tree& tree);
/// Each reads its construct if it is next. They leave nothing in the tree.
void parse_use(cursor& in);
void parse_hints(cursor& in);
/// What follows SHOW, up to YIELD or WHERE.
call_clause parse_shown(cursor& in);

// parse_schema.cpp
std::optional<index_kind> parse_index_kind(cursor& in);
bool sees_schema_command(const cursor& in);
schema_clause parse_schema_command(cursor& in);

// parse_patterns.cpp
/// Whether a node pattern and a relationship begin so far ahead, as opposed to an expression in parentheses.
bool sees_path(const cursor& in, std::size_t ahead = 0);
/// From the colon or IS on.
expression_ptr parse_labels(cursor& in);
node_pattern parse_node(cursor& in);
/// Without a quantifier.
relationship_pattern parse_relationship(cursor& in);

// parse_paths.cpp
path_pattern parse_path(cursor& in);
bool sees_selector(const cursor& in);

// parse_operators.cpp
expression_ptr parse_expression(cursor& in);
/// Where a `|` follows, and so cannot join labels.
expression_ptr parse_expression_before_bar(cursor& in);
/// An atom with its property keys, subscripts and labels.
expression_ptr parse_postfix(cursor& in);
/// Up to and including the closing bracket.
std::vector<expression_ptr> parse_expressions_until(cursor& in, std::string_view closing);

/// What follows WHEN in a CASE with a subject.
expression_ptr parse_case_test(cursor& in);

// parse_types.cpp
/// What follows `IS ::`.
expression_ptr parse_type_test(cursor& in, expression_ptr subject, offset at);

// parse_atoms.cpp
expression_ptr make_call(std::string name, offset at, std::vector<expression_ptr> arguments);
/// NFC, NFD, NFKC or NFKD as a string, if one is next.
expression_ptr accept_normal_form(cursor& in);
expression_ptr parse_atom(cursor& in);
expression_ptr make_literal(value constant, offset at);
expression_ptr make_variable(const identifier& id);

}  // namespace waggle::graph_query
