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

// parse_schema.cpp
std::optional<index_kind> parse_index_kind(cursor& in);
bool sees_schema_command(const cursor& in);
schema_clause parse_schema_command(cursor& in);

// parse_patterns.cpp
path_pattern parse_path(cursor& in);
/// Whether a node pattern and a relationship begin so far ahead, as opposed to an expression in parentheses.
bool sees_path(const cursor& in, std::size_t ahead = 0);
/// From the colon on.
expression_ptr parse_labels(cursor& in);

// parse_operators.cpp
expression_ptr parse_expression(cursor& in);
/// Where a `|` follows, and so cannot join labels.
expression_ptr parse_expression_before_bar(cursor& in);
/// An atom with its property keys, subscripts and labels.
expression_ptr parse_postfix(cursor& in);
/// Up to and including the closing bracket.
std::vector<expression_ptr> parse_expressions_until(cursor& in, std::string_view closing);

// parse_atoms.cpp
expression_ptr parse_atom(cursor& in);
expression_ptr make_literal(value constant, offset at);
expression_ptr make_variable(const identifier& id);

}  // namespace waggle::graph_query
