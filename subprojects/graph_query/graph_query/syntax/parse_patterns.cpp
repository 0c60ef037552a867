#include <algorithm>
#include <utility>

#include "graph_query/syntax/parser.hpp"

namespace waggle::graph_query {
namespace {

expression_ptr parse_label_alternatives(cursor& in);

expression_ptr parse_label_term(cursor& in) {
  const auto at = in.here();
  if (in.accept("%")) return make_expression(expression_kind::any_label, at);
  if (in.accept("!")) {
    const cursor::level nested(in);
    return make_expression(expression_kind::logical_not, at, {parse_label_term(in)});
  }
  expression_ptr term;
  if (in.accept("$ any (")) {
    term = make_expression(expression_kind::dynamic_any_label, at, {parse_expression(in)});
  } else if (in.accept("$ (") || in.accept("$ all (")) {
    term = make_expression(expression_kind::dynamic_labels, at, {parse_expression(in)});
  } else if (in.accept("(")) {
    const cursor::level nested(in);
    term = parse_label_alternatives(in);
  } else {
    term = make_expression(expression_kind::label, at);
    term->name = in.take_symbol("a label or type, or $(expression)");
    return term;
  }
  in.expect(")");
  return term;
}

expression_ptr joined_labels(expression_kind kind, std::vector<expression_ptr> terms) {
  const auto at = terms[0]->at;
  return terms.size() == 1 ? terms[0] : make_expression(kind, at, std::move(terms));
}

expression_ptr parse_label_conjunction(cursor& in) {
  std::vector<expression_ptr> terms{parse_label_term(in)};
  while (in.accept(":") || in.accept("&")) terms.push_back(parse_label_term(in));
  return joined_labels(expression_kind::logical_and, std::move(terms));
}

expression_ptr parse_label_alternatives(cursor& in) {
  std::vector<expression_ptr> terms{parse_label_conjunction(in)};
  // In `[x IN l WHERE x:A|B | x.name]`, only the last bar ends the condition.
  const auto bar_joins = [&] {
    return !in.bar_ends_expression() || (in.sees_name(1) && in.sees("|", 2) && !in.sees("|", 3));
  };
  while (bar_joins() && (in.accept("| :") || in.accept("|"))) terms.push_back(parse_label_conjunction(in));
  return joined_labels(expression_kind::logical_or, std::move(terms));
}

void parse_variable_and_labels(cursor& in, node_pattern& element) {
  // IS may also be a variable's name.
  const bool starts_with_labels = in.sees("IS") && !in.sees("IS", 1) && !in.sees("WHERE", 1) &&
                                  (in.sees_name(1) || in.sees("!", 1) || in.sees("%", 1) || in.sees("(", 1));
  if (in.sees_name() && !in.sees("WHERE") && !starts_with_labels) element.id = in.take_variable();
  if (in.sees(":") || in.sees("IS")) element.labels = parse_labels(in);
}

void parse_conditions(cursor& in, node_pattern& element) {
  if (in.sees("{") || in.sees("$")) element.properties = parse_atom(in);
  if (in.accept("WHERE")) element.where = parse_expression(in);
}

std::size_t parse_length_bound(cursor& in, std::size_t absent) {
  if (in.sees("-") || in.sees("$"))
    fail_at(in.here(), errors::invalid_relationship_pattern, "The bounds of a length are literals of 0 or more");
  if (in.peek().kind != lexeme_kind::number) return absent;
  const auto at = in.here();
  const auto bound = number_value(in.take(), false);
  if (!bound.is(value_type::integer)) fail_at(at, errors::invalid_relationship_pattern, "A length must be an integer");
  return static_cast<std::size_t>(bound.as_integer());
}

void parse_length(cursor& in, relationship_pattern& r) {
  if (in.sees("..")) fail_at(in.here(), errors::invalid_relationship_pattern, "A length begins with *, as in [*1..3]");
  if (!in.accept("*")) return;
  r.variable_length = true;
  const auto first = parse_length_bound(in, unbounded);
  r.min_length = first == unbounded ? 1 : first;
  r.max_length = in.accept("..") ? parse_length_bound(in, unbounded) : first;
}

}  // namespace

node_pattern parse_node(cursor& in) {
  node_pattern node;
  node.id.at = in.here();
  in.expect("(");
  parse_variable_and_labels(in, node);
  parse_conditions(in, node);
  in.expect(")");
  return node;
}

relationship_pattern parse_relationship(cursor& in) {
  relationship_pattern r;
  r.id.at = in.here();
  const bool points_left = in.accept("<");
  in.expect("-");
  if (in.accept("[")) {
    parse_variable_and_labels(in, r);
    parse_length(in, r);
    parse_conditions(in, r);
    in.expect("]");
  }
  in.expect("-");
  const bool points_right = in.accept(">");
  if (points_left != points_right) r.way = points_right ? direction::outgoing : direction::incoming;
  return r;
}

expression_ptr parse_labels(cursor& in) {
  if (!in.accept("IS")) in.expect(":");
  return parse_label_alternatives(in);
}

bool sees_path(const cursor& in, std::size_t ahead) {
  auto i = in.past_group("(", ahead);
  if (i == 0) return false;
  const auto inside = ahead + (in.sees_name(ahead + 1) && !in.sees("WHERE", ahead + 1) ? 2 : 1);
  const auto continues_node = [&](std::string_view word) { return in.sees(word, inside); };
  if (!std::ranges::any_of(std::initializer_list<std::string_view>{")", ":", "{", "$", "WHERE", "IS"}, continues_node))
    return false;
  if (in.sees("<", i)) ++i;
  if (!in.sees("-", i++)) return false;
  i = std::max(i, in.past_group("[", i));
  return in.sees("-", i) && (in.sees("(", i + 1) || in.sees(">", i + 1));
}

}  // namespace waggle::graph_query
