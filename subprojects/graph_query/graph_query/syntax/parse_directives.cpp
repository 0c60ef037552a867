// What steers a statement or asks about the database: prefixes, USE, planner hints and SHOW.
#include <algorithm>
#include <array>
#include <utility>

#include "graph_query/store/index_options.hpp"
#include "graph_query/syntax/parser.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

/// They choose among Neo4j's planners and runtimes, which all give the same results.
constexpr auto cypher_options = std::to_array<std::string_view>(
    {"runtime", "planner", "connectComponentsPlanner", "updateStrategy", "replan", "expressionEngine", "operatorEngine",
     "interpretedPipesFallback", "inferSchemaParts"});

void parse_cypher_options(cursor& in) {
  if (in.peek().kind == lexeme_kind::number && !in.accept("5"))
    in.unexpected("5, the only version of the language here");
  while (in.sees_name() && in.sees("=", 1)) {
    if (std::ranges::none_of(cypher_options, [&](std::string_view name) { return in.sees(name); }))
      in.unexpected("an option such as runtime or planner");
    in.take();
    in.take();
    in.take_name("the option's value");
  }
}

call_clause listing(std::string procedure, std::optional<std::string> wanted, offset at) {
  call_clause call{std::move(procedure), true, {}, true};
  if (wanted) call.arguments.push_back(make_literal(value::string(std::move(*wanted)), at));
  return call;
}

bool accept_noun(cursor& in, const std::string& singular, std::string_view ending = "S") {
  return in.accept(singular) || in.accept(singular + std::string(ending));
}

/// A part of the type of the constraints that are meant.
std::optional<std::string> parse_constraint_kind(cursor& in) {
  const std::string entity = in.accept("NODE")                               ? "NODE "
                             : in.accept("RELATIONSHIP") || in.accept("REL") ? "RELATIONSHIP "
                                                                             : "";
  in.accept("PROPERTY");
  if (in.accept("UNIQUE") || in.accept("UNIQUENESS")) return entity + "UNIQUENESS";
  for (const auto* kind : {"KEY", "EXIST", "EXISTENCE", "TYPE"})
    if (in.accept(kind)) return entity + kind;
  return std::nullopt;
}

}  // namespace

void parse_prefixes(cursor& in, syntax_tree& tree) {
  for (;;) {
    if (!tree.profile && in.accept("EXPLAIN")) {
      tree.explain = true;
    } else if (!tree.explain && in.accept("PROFILE")) {
      tree.profile = true;
    } else if (in.accept("CYPHER")) {
      parse_cypher_options(in);
    } else {
      return;
    }
  }
}

void parse_use(cursor& in) {
  if (!in.accept("USE")) return;
  const auto at = in.here();
  const auto name = in.take_dotted_name("a database");
  if (!equal_ignoring_case(name, "neo4j") && !equal_ignoring_case(name, "waggle"))
    fail_at(at, errors::unknown_database, "There is no database `{}`. A tenant has one graph; name neo4j or waggle",
            name);
}

void parse_hints(cursor& in) {
  while (in.accept("USING")) {
    if (in.accept("JOIN ON")) {
      do in.take_variable();
      while (in.accept(","));
      continue;
    }
    const bool scans = in.accept("SCAN");
    if (!scans) {
      parse_index_kind(in);
      in.expect("INDEX");
      if (in.sees_name(1)) in.expect("SEEK");
    }
    in.take_variable();
    in.expect(":");
    in.take_name("a label or type");
    if (scans) continue;
    in.expect("(");
    do in.take_name("a property key");
    while (in.accept(","));
    in.expect(")");
  }
}

call_clause parse_shown(cursor& in) {
  const auto at = in.here();
  if (in.accept("DEFAULT DATABASE") || in.accept("HOME DATABASE") || accept_noun(in, "DATABASE")) {
    const bool is_named = in.sees_name() && !in.sees("YIELD") && !in.sees("WHERE");
    return listing("dbms.databases", is_named ? std::optional(in.take_name("a name")) : std::nullopt, at);
  }
  in.accept("ALL");
  const bool of_users = in.accept("USER DEFINED");
  const bool built_in = !of_users && in.accept("BUILT IN");
  if (const bool functions = accept_noun(in, "FUNCTION"); functions || accept_noun(in, "PROCEDURE")) {
    if (in.accept("EXECUTABLE")) in.accept("BY CURRENT USER");
    auto call = listing(functions ? "dbms.functions" : "dbms.procedures", std::nullopt, at);
    if (functions && (of_users || built_in)) call.arguments.push_back(make_literal(value::boolean(built_in), at));
    return call;
  }
  if (const auto kind = parse_index_kind(in); kind || in.sees("INDEX") || in.sees("INDEXES")) {
    if (!accept_noun(in, "INDEX", "ES")) in.unexpected("INDEXES");
    return listing("db.indexes", kind ? std::optional(std::string(name_of(*kind))) : std::nullopt, at);
  }
  auto kind = parse_constraint_kind(in);
  if (!accept_noun(in, "CONSTRAINT")) in.unexpected("INDEXES, CONSTRAINTS, FUNCTIONS, PROCEDURES or DATABASES");
  return listing("db.constraints", std::move(kind), at);
}

}  // namespace waggle::graph_query
