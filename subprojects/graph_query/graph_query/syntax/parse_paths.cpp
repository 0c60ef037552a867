// Path patterns: their selectors, and the quantified and parenthesized patterns in them.
#include <algorithm>
#include <utility>

#include "graph_query/limits.hpp"
#include "graph_query/syntax/parser.hpp"

namespace waggle::graph_query {
namespace {

std::optional<std::size_t> accept_count(cursor& in) {
  if (in.peek().kind != lexeme_kind::number) return std::nullopt;
  const auto at = in.here();
  const auto count = number_value(in.take(), false);
  if (!count.is(value_type::integer)) fail_at(at, errors::invalid_relationship_pattern, "A count must be an integer");
  return static_cast<std::size_t>(count.as_integer());
}

void parse_selector(cursor& in, path_pattern& path) {
  const auto accept_either = [&](std::string_view one, std::string_view other) {
    return in.accept(one) || in.accept(other);
  };
  const auto at = in.here();
  if (in.accept("ALL SHORTEST")) {
    path.selector = path_selector::shortest_groups;
  } else if (in.accept("ANY SHORTEST") || in.accept("ANY")) {
    path.selector = path_selector::shortest_paths;
    path.wanted = accept_count(in).value_or(1);
  } else if (in.accept("SHORTEST")) {
    const auto count = accept_count(in);
    accept_either("PATH", "PATHS");
    const bool in_groups = accept_either("GROUP", "GROUPS");
    if (!count && !in_groups) in.unexpected("the number of paths, as in SHORTEST 1");
    path.selector = in_groups ? path_selector::shortest_groups : path_selector::shortest_paths;
    path.wanted = count.value_or(1);
  } else if (!in.accept("ALL")) {
    return;
  }
  accept_either("PATH", "PATHS");
  if (path.wanted == 0) fail_at(at, errors::invalid_relationship_pattern, "A selector needs a count of 1 or more");
}

/// Sets the lengths, if a quantifier is next.
bool accept_quantifier(cursor& in, relationship_pattern& r) {
  const auto at = in.here();
  if (in.sees("+") || in.sees("*")) {
    r.min_length = in.take().text == "+" ? 1 : 0;
    r.max_length = unbounded;
  } else if (in.accept("{")) {
    r.min_length = accept_count(in).value_or(0);
    r.max_length = in.accept(",") ? accept_count(in).value_or(unbounded) : r.min_length;
    in.expect("}");
    if (r.max_length == 0 || r.max_length < r.min_length)
      fail_at(at, errors::invalid_relationship_pattern,
              "The upper bound of a quantifier is at least 1, and at least its lower bound");
  } else {
    return false;
  }
  if (std::exchange(r.variable_length, true))
    fail_at(at, errors::invalid_relationship_pattern, "A relationship has a length or a quantifier, but not both");
  return true;
}

node_pattern anonymous_node(offset at) { return {{.at = at}}; }

/// `-[r]->{1,3}` is `(()-[r]->()){1,3}`.
relationship_pattern as_group(relationship_pattern r) {
  const auto at = r.id.at;
  relationship_pattern repeated{anonymous_node(at), direction::both, true, r.min_length, r.max_length};
  r.variable_length = false;
  r.min_length = r.max_length = 1;
  repeated.group = std::make_shared<path_group>();
  repeated.group->path.nodes = {anonymous_node(at), anonymous_node(at)};
  repeated.group->path.relationships.push_back(std::move(r));
  return repeated;
}

bool sees_group(const cursor& in) { return in.sees("(") && (in.sees("(", 1) || (in.sees_name(1) && in.sees("=", 2))); }

bool sees_relationship(const cursor& in) { return in.sees("-") || (in.sees("<") && in.sees("-", 1)); }

void parse_elements(cursor& in, path_pattern& path);

path_pattern parse_parenthesized(cursor& in) {
  const cursor::level nested(in);
  path_pattern inner;
  in.expect("(");
  if (in.sees_name()) {
    inner.inner_id = in.take_variable();
    in.expect("=");
  }
  parse_elements(in, inner);
  if (in.sees("WHERE") && inner.where) in.unexpected("')'");
  if (in.accept("WHERE")) inner.where = parse_expression(in);
  in.expect(")");
  return inner;
}

void check_repeatable(const path_pattern& inner, offset at) {
  if (inner.relationships.empty() || !inner.inner_id.name.empty() ||
      std::ranges::any_of(inner.relationships, &relationship_pattern::variable_length))
    fail_at(at, errors::invalid_relationship_pattern,
            "A quantified pattern has at least one relationship, a fixed length, and no name for its path");
}

void parse_elements(cursor& in, path_pattern& path) {
  for (bool node_may_be_left_out = false;;) {
    const auto at = in.here();
    const bool needs_node = path.nodes.size() == path.relationships.size();
    if (sees_group(in)) {
      auto inner = parse_parenthesized(in);
      relationship_pattern repeated{anonymous_node(at)};
      if (!accept_quantifier(in, repeated)) {
        if (!path.nodes.empty()) in.unexpected("a quantifier such as + or {1,3}");
        path.nodes = std::move(inner.nodes);
        path.relationships = std::move(inner.relationships);
        path.inner_id = std::move(inner.inner_id);
        path.where = std::move(inner.where);
        return;
      }
      check_repeatable(inner, at);
      repeated.group = std::make_shared<path_group>(path_group{std::move(inner)});
      if (needs_node) path.nodes.push_back(anonymous_node(at));
      path.relationships.push_back(std::move(repeated));
      node_may_be_left_out = true;
    } else if (needs_node) {
      path.nodes.push_back(node_may_be_left_out && !in.sees("(") ? anonymous_node(at) : parse_node(in));
    } else if (sees_relationship(in)) {
      auto r = parse_relationship(in);
      if (accept_quantifier(in, r) && r.where) r = as_group(std::move(r));
      path.relationships.push_back(std::move(r));
      node_may_be_left_out = false;
    } else {
      return;
    }
  }
}

}  // namespace

bool sees_selector(const cursor& in) { return in.sees("SHORTEST") || in.sees("ANY") || in.sees("ALL"); }

path_pattern parse_path(cursor& in) {
  const cursor::level nested(in);
  path_pattern path;
  path.id.at = in.here();
  if (in.sees_name() && in.sees("=", 1)) {
    path.id = in.take_variable();
    in.take();
  }
  if (in.sees("shortestPath") || in.sees("allShortestPaths")) {
    path.selector = in.sees("shortestPath") ? path_selector::shortest : path_selector::all_shortest;
    in.take();
    in.expect("(");
    parse_elements(in, path);
    in.expect(")");
    return path;
  }
  parse_selector(in, path);
  parse_elements(in, path);
  if (path.relationships.empty()) path.selector = path_selector::every;
  for (auto& r : path.relationships)
    if (path.is_selective() && r.variable_length && !r.group) r = as_group(std::move(r));
  return path;
}

}  // namespace waggle::graph_query
