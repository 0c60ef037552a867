#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "graph_query/syntax/parser.hpp"

namespace waggle::graph_query {
namespace {

expression_ptr parse_parameter(cursor& in) {
  auto e = make_expression(expression_kind::parameter, in.take().at);
  e->name.text =
      in.peek().kind == lexeme_kind::number ? std::string(in.take().text) : in.take_name("a parameter's name");
  return e;
}

/// A map, or with a subject a map projection.
expression_ptr parse_entries(cursor& in, const expression_ptr& subject) {
  const auto at = in.take().at;
  std::vector<std::string> keys;
  std::vector<expression_ptr> operands;
  if (subject) operands.push_back(subject);
  while (!in.accept("}")) {
    if (!keys.empty() && !in.accept(",")) in.unexpected("',' or '}'");
    const auto entry_at = in.here();
    if (subject && in.accept(". *")) {
      keys.emplace_back();
      operands.push_back(make_expression(expression_kind::all_properties, entry_at));
    } else if (subject && in.accept(".")) {
      operands.push_back(make_expression(expression_kind::selector, entry_at));
      operands.back()->name = in.take_symbol("a property key");
      keys.push_back(operands.back()->name.text);
    } else if (subject && !in.sees(":", 1)) {
      operands.push_back(make_variable(in.take_variable()));
      keys.push_back(operands.back()->name.text);
    } else {
      keys.push_back(in.take_name("a key"));
      in.expect(":");
      operands.push_back(parse_expression(in));
    }
  }
  auto e = make_expression(subject ? expression_kind::map_projection : expression_kind::map, at, std::move(operands));
  e->repeats_key = std::set<std::string_view>(keys.begin(), keys.end()).size() < keys.size();
  e->keys = std::move(keys);
  return e;
}

query query_of(offset at, match_clause match) {
  query q;
  q.parts.emplace_back().clauses.push_back({at, std::move(match)});
  return q;
}

/// The expressions inside a subquery count for the height of the one around it.
template <class ParseBody>
expression_ptr parse_subquery(cursor& in, expression_kind kind, const ParseBody& parse_body) {
  const auto at = in.here();
  const auto outer_height = std::exchange(in.height_seen, 0);
  const cursor::level nested(in);
  auto body = std::make_shared<query>(parse_body(at));
  auto e = make_expression(kind, at);
  e->height = static_cast<std::uint16_t>(std::exchange(in.height_seen, outer_height) + 1);
  e->subquery = std::move(body);
  e->name.text = in.text_since(at);
  ++in.subquery_count;
  return e;
}

expression_ptr parse_pattern_predicate(cursor& in) {
  return parse_subquery(in, expression_kind::pattern,
                        [&](offset at) { return query_of(at, {false, {parse_path(in)}}); });
}

expression_ptr parse_pattern_comprehension(cursor& in) {
  return parse_subquery(in, expression_kind::collect, [&](offset at) {
    in.expect("[");
    match_clause match{false, {parse_path(in)}};
    if (in.accept("WHERE")) match.where = parse_expression_before_bar(in);
    in.expect("|");
    auto q = query_of(at, std::move(match));
    projection_clause result{.is_return = true};
    result.items.push_back({parse_expression(in), {"item", at}, true});
    q.parts[0].clauses.push_back({at, std::move(result)});
    in.expect("]");
    return q;
  });
}

/// `shortestPath(...)` is `[p = shortestPath(...) | p][0]`, and `allShortestPaths` the whole list.
expression_ptr parse_shortest_paths(cursor& in) {
  const bool wants_one = in.sees("shortestPath");
  auto paths = parse_subquery(in, expression_kind::collect, [&](offset at) {
    auto path = parse_path(in);
    path.id.name = fmt::format(" path at {}", at);
    projection_clause result{.is_return = true};
    result.items.push_back({make_variable(path.id), {"item", at}, true});
    auto q = query_of(at, {false, {std::move(path)}});
    q.parts[0].clauses.push_back({at, std::move(result)});
    return q;
  });
  if (!wants_one) return paths;
  return make_expression(expression_kind::subscript, paths->at, {paths, make_literal(value::integer(0), paths->at)});
}

expression_ptr parse_braced_subquery(cursor& in, expression_kind kind) {
  return parse_subquery(in, kind, [&](offset at) {
    in.take();
    in.expect("{");
    const bool is_pattern = in.sees("(") || in.sees("=", 1) || sees_selector(in);
    auto q = is_pattern ? query_of(at, parse_match_body(in)) : parse_query(in);
    in.expect("}");
    return q;
  });
}

/// Whether the brackets that open here hold a comma of their own, which makes them a list and not a comprehension.
bool has_top_level_comma(const cursor& in) {
  for (std::size_t i = 1; i < in.peek().closes_after; i += 1 + in.peek(i).closes_after)
    if (in.sees(",", i)) return true;
  return false;
}

expression_ptr iteration(expression_kind kind, const identifier& element, std::vector<expression_ptr> operands) {
  auto e = make_expression(kind, element.at, std::move(operands));
  e->name.text = element.name;
  return e;
}

expression_ptr parse_list(cursor& in) {
  if (sees_path(in, 1) || (in.sees_name(1) && in.sees("=", 2) && sees_path(in, 3)))
    return parse_pattern_comprehension(in);
  const bool is_comprehension = in.sees_name(1) && in.sees("IN", 2) && !in.sees("NULL", 1) && !in.sees("TRUE", 1) &&
                                !in.sees("FALSE", 1) && !has_top_level_comma(in);
  const auto at = in.take().at;
  if (!is_comprehension) return make_expression(expression_kind::list, at, parse_expressions_until(in, "]"));
  const auto element = in.take_variable();
  in.expect("IN");
  auto list = parse_expression_before_bar(in);
  auto predicate = in.accept("WHERE") ? parse_expression_before_bar(in) : nullptr;
  auto projection = in.accept("|") ? parse_expression(in) : nullptr;
  in.expect("]");
  return iteration(expression_kind::comprehension, element, {list, predicate, projection});
}

expression_ptr parse_quantifier(cursor& in, expression_kind kind) {
  in.take();
  in.expect("(");
  const auto element = in.take_variable();
  in.expect("IN");
  auto list = parse_expression(in);
  in.expect("WHERE");
  auto predicate = parse_expression(in);
  in.expect(")");
  return iteration(kind, element, {list, predicate});
}

expression_ptr parse_reduce(cursor& in) {
  auto accumulator = in.take_variable();
  in.expect("=");
  auto initial = parse_expression(in);
  in.expect(",");
  const auto element = in.take_variable();
  in.expect("IN");
  auto list = parse_expression_before_bar(in);
  in.expect("|");
  auto e = iteration(expression_kind::reduce, element, {list, initial, parse_expression(in)});
  in.expect(")");
  e->keys = {std::move(accumulator.name)};
  return e;
}

expression_ptr parse_case(cursor& in) {
  const auto at = in.take().at;
  std::vector<expression_ptr> operands{in.sees("WHEN") ? nullptr : parse_expression(in), nullptr};
  do {
    in.expect("WHEN");
    operands.push_back(operands[0] ? parse_case_test(in) : parse_expression(in));
    in.expect("THEN");
    operands.push_back(parse_expression(in));
  } while (in.sees("WHEN"));
  if (in.accept("ELSE")) operands[1] = parse_expression(in);
  in.expect("END");
  return make_expression(expression_kind::case_of, at, std::move(operands));
}

bool sees_call(const cursor& in) {
  std::size_t i = 1;
  while (in.sees(".", i) && in.sees_name(i + 1)) i += 2;
  return in.sees("(", i);
}

/// `trim([[LEADING | TRAILING | BOTH] [characters] FROM] text)`, after the parenthesis.
expression_ptr parse_trim(cursor& in, offset at) {
  bool has_from = false;
  for (std::size_t i = 1; !has_from && !in.sees(")", i) && in.peek(i).kind != lexeme_kind::end;
       i += 1 + in.peek(i).closes_after)
    has_from = in.sees("FROM", i) && !in.sees(".", i - 1) && !in.sees(")", i + 1);
  has_from = has_from || (in.sees("FROM") && (in.sees_name(1) || in.peek(1).kind == lexeme_kind::string));
  if (!has_from) return make_call("trim", at, parse_expressions_until(in, ")"));
  const auto* name = in.accept("LEADING") ? "ltrim" : in.accept("TRAILING") ? "rtrim" : "btrim";
  in.accept("BOTH");
  const auto characters = in.sees("FROM") ? nullptr : parse_expression(in);
  in.expect("FROM");
  std::vector arguments{parse_expression(in)};
  in.expect(")");
  if (characters) arguments.push_back(characters);
  return make_call(name, at, std::move(arguments));
}

expression_ptr parse_normalize(cursor& in, offset at) {
  std::vector arguments{parse_expression(in)};
  if (in.accept(",") && !arguments.emplace_back(accept_normal_form(in))) in.unexpected("NFC, NFD, NFKC or NFKD");
  in.expect(")");
  return make_call("normalize", at, std::move(arguments));
}

expression_ptr parse_call(cursor& in) {
  const auto at = in.here();
  if (in.accept("count ( * )")) {
    auto e = make_expression(expression_kind::aggregate, at);
    e->name.text = "count";
    return e;
  }
  if (in.accept("trim (")) return parse_trim(in, at);
  if (in.accept("normalize (")) return parse_normalize(in, at);
  auto name = in.take_dotted_name("a function");
  in.expect("(");
  const bool distinct = in.accept("DISTINCT");
  // ALL is the opposite of DISTINCT, unless it is a variable or the quantifier.
  const bool operand_follows = in.peek(1).kind != lexeme_kind::sign || in.sees("$", 1);
  if (!distinct && in.sees("ALL") && operand_follows && !in.sees("IS", 1) && !in.sees("IN", 1)) in.take();
  auto e = make_call(std::move(name), at, parse_expressions_until(in, ")"));
  e->distinct = distinct;
  return e;
}

std::optional<expression_kind> kind_named(const cursor& in,
                                          std::initializer_list<std::pair<std::string_view, expression_kind>> words) {
  for (const auto& [word, kind] : words)
    if (in.sees(word)) return kind;
  return std::nullopt;
}

expression_ptr parse_named(cursor& in) {
  using kind = expression_kind;
  const auto at = in.here();
  if (in.accept("NULL")) return make_literal({}, at);
  if (in.accept("TRUE")) return make_literal(value::boolean(true), at);
  if (in.accept("FALSE")) return make_literal(value::boolean(false), at);
  if (in.sees("CASE") && !in.sees(".", 1) && !in.sees(",", 1) && !in.sees(")", 1)) return parse_case(in);
  if (in.accept("reduce (")) return parse_reduce(in);
  if (in.sees("(", 1)) {
    if (in.sees("shortestPath") || in.sees("allShortestPaths")) return parse_shortest_paths(in);
    if (const auto k =
            kind_named(in, {{"all", kind::all}, {"any", kind::any}, {"none", kind::none}, {"single", kind::single}}))
      return parse_quantifier(in, *k);
  }
  if (in.sees("{", 1) && !in.sees(".", 2) && !(in.sees_name(2) && in.sees(":", 3))) {
    if (const auto k = kind_named(in, {{"EXISTS", kind::exists}, {"COUNT", kind::count}, {"COLLECT", kind::collect}}))
      return parse_braced_subquery(in, *k);
  }
  if (sees_call(in)) return parse_call(in);
  auto variable = make_variable(in.take_variable());
  return in.sees("{") ? parse_entries(in, variable) : variable;
}

}  // namespace

expression_ptr make_literal(value constant, offset at) {
  auto e = make_expression(expression_kind::literal, at);
  e->constant = std::move(constant);
  return e;
}

expression_ptr make_call(std::string name, offset at, std::vector<expression_ptr> arguments) {
  auto e = make_expression(expression_kind::call, at, std::move(arguments));
  e->name.text = std::move(name);
  return e;
}

expression_ptr accept_normal_form(cursor& in) {
  const auto at = in.here();
  for (const auto* form : {"NFC", "NFD", "NFKC", "NFKD"})
    if (in.accept(form)) return make_literal(value::string(form), at);
  return nullptr;
}

expression_ptr make_variable(const identifier& id) {
  auto e = make_expression(expression_kind::variable, id.at);
  e->name.text = id.name;
  e->variable = id.variable;
  return e;
}

expression_ptr parse_atom(cursor& in) {
  const auto at = in.here();
  if (in.sees_name()) return parse_named(in);
  if (in.peek().kind == lexeme_kind::number) return make_literal(number_value(in.take(), false), at);
  if (in.peek().kind == lexeme_kind::string) return make_literal(value::string(unquoted(in.take())), at);
  if (in.sees("$")) return parse_parameter(in);
  if (in.sees("[")) return parse_list(in);
  if (in.sees("{")) return parse_entries(in, nullptr);
  if (sees_path(in)) return parse_pattern_predicate(in);
  if (!in.accept("(")) in.unexpected("an expression");
  auto inner = parse_expression(in);
  in.expect(")");
  return inner;
}

}  // namespace waggle::graph_query
