#include <algorithm>
#include <optional>
#include <utility>

#include "graph_query/syntax/parser.hpp"

namespace waggle::graph_query {
namespace {

using parse_function = expression_ptr (*)(cursor&);

template <class Meaning>
std::optional<Meaning> accept_one(cursor& in, std::initializer_list<std::pair<std::string_view, Meaning>> choices) {
  for (const auto& [words, meaning] : choices)
    if (in.accept(words)) return meaning;
  return std::nullopt;
}

expression_ptr parse_left_associative(cursor& in, parse_function parse_operand,
                                      std::initializer_list<std::pair<std::string_view, expression_kind>> operators) {
  for (auto left = parse_operand(in);;) {
    const auto at = in.here();
    const auto kind = accept_one(in, operators);
    if (!kind) return left;
    auto right = parse_operand(in);
    left = make_expression(*kind, at, {std::move(left), std::move(right)});
  }
}

/// One node for the whole chain, so that a generated filter with thousands of alternatives stays flat.
expression_ptr parse_chain(cursor& in, parse_function parse_operand, std::string_view word, expression_kind kind) {
  auto first = parse_operand(in);
  if (!in.sees(word)) return first;
  const auto at = in.here();
  std::vector<expression_ptr> operands{std::move(first)};
  while (in.accept(word)) operands.push_back(parse_operand(in));
  return make_expression(kind, at, std::move(operands));
}

expression_ptr parse_subscript(cursor& in, expression_ptr subject, offset at) {
  auto start = in.sees("..") ? nullptr : parse_expression(in);
  if (!in.accept("..")) {
    in.expect("]");
    return make_expression(expression_kind::subscript, at, {std::move(subject), std::move(start)});
  }
  auto end = in.sees("]") ? nullptr : parse_expression(in);
  in.expect("]");
  return make_expression(expression_kind::slice, at, {std::move(subject), std::move(start), std::move(end)});
}

expression_ptr parse_signed(cursor& in) {
  const auto at = in.here();
  const bool negative = in.accept("-");
  if (!negative && !in.accept("+")) return parse_postfix(in);
  if (in.peek().kind == lexeme_kind::number) return make_literal(number_value(in.take(), negative), at);
  const cursor::level nested(in, in.bar_ends_expression());
  return make_expression(negative ? expression_kind::negation : expression_kind::unary_plus, at, {parse_signed(in)});
}

expression_ptr parse_power(cursor& in) {
  return parse_left_associative(in, parse_signed, {{"^", expression_kind::power}});
}

expression_ptr parse_product(cursor& in) {
  using kind = expression_kind;
  return parse_left_associative(in, parse_power, {{"*", kind::multiply}, {"/", kind::divide}, {"%", kind::modulo}});
}

expression_ptr parse_sum(cursor& in) {
  return parse_left_associative(
      in, parse_product,
      {{"+", expression_kind::add}, {"-", expression_kind::subtract}, {"| |", expression_kind::concatenate}});
}

/// What follows IS or IS NOT.
expression_ptr parse_test_after_is(cursor& in, expression_ptr subject, offset at) {
  if (in.accept(": :") || in.accept("TYPED")) return parse_type_test(in, std::move(subject), at);
  auto form = accept_normal_form(in);
  if (!in.accept("NORMALIZED")) in.unexpected("NULL, ::, NORMALIZED or a label");
  return make_call("is normalized", at, {std::move(subject), form ? form : make_literal(value::string("NFC"), at)});
}

/// Null unless an operator that tests `subject` is next.
expression_ptr accept_test(cursor& in, const expression_ptr& subject) {
  using kind = expression_kind;
  const auto at = in.here();
  if (const auto test = accept_one<kind>(in, {{"IS NULL", kind::is_null}, {"IS NOT NULL", kind::is_not_null}}))
    return make_expression(*test, at, {subject});
  if (const auto test = accept_one<kind>(in, {{"IN", kind::in},
                                              {"STARTS WITH", kind::starts_with},
                                              {"ENDS WITH", kind::ends_with},
                                              {"CONTAINS", kind::contains},
                                              {"=~", kind::matches}}))
    return make_expression(*test, at, {subject, parse_sum(in)});
  if (in.accept(": :")) return parse_type_test(in, subject, at);
  if (in.accept("IS NOT")) return make_expression(kind::logical_not, at, {parse_test_after_is(in, subject, at)});
  if (!in.sees("IS")) return nullptr;
  if (!in.sees(":", 1) && !in.sees("TYPED", 1) && !in.sees("NORMALIZED", 1) && !in.sees("NORMALIZED", 2))
    return make_expression(kind::has_labels, at, {subject, parse_labels(in)});
  in.take();
  return parse_test_after_is(in, subject, at);
}

expression_ptr parse_predicate(cursor& in) {
  auto left = parse_sum(in);
  while (auto test = accept_test(in, left)) left = std::move(test);
  return left;
}

std::optional<comparator> accept_comparator(cursor& in) {
  using enum comparator;
  if (in.peek().kind != lexeme_kind::sign) return std::nullopt;
  return accept_one<comparator>(in, {{"=", equal},
                                     {"<>", not_equal},
                                     {"!=", not_equal},
                                     {"<", less},
                                     {"<=", less_or_equal},
                                     {">", greater},
                                     {">=", greater_or_equal}});
}

expression_ptr parse_comparison(cursor& in) {
  std::vector<expression_ptr> operands{parse_predicate(in)};
  std::vector<comparator> comparators;
  const auto at = in.here();
  while (const auto next = accept_comparator(in)) {
    comparators.push_back(*next);
    operands.push_back(parse_predicate(in));
  }
  if (comparators.empty()) return operands[0];
  auto chain = make_expression(expression_kind::comparison, at, std::move(operands));
  chain->comparators = std::move(comparators);
  return chain;
}

expression_ptr parse_not(cursor& in) {
  const auto at = in.here();
  if (!in.accept("NOT")) return parse_comparison(in);
  const cursor::level nested(in, in.bar_ends_expression());
  return make_expression(expression_kind::logical_not, at, {parse_not(in)});
}

expression_ptr parse_and(cursor& in) { return parse_chain(in, parse_not, "AND", expression_kind::logical_and); }
expression_ptr parse_xor(cursor& in) { return parse_chain(in, parse_and, "XOR", expression_kind::logical_xor); }

expression_ptr parse_or(cursor& in, bool bar_ends_expression) {
  const cursor::level nested(in, bar_ends_expression);
  auto e = parse_chain(in, parse_xor, "OR", expression_kind::logical_or);
  in.height_seen = std::max<std::size_t>(in.height_seen, e->height);
  return e;
}

}  // namespace

expression_ptr parse_expression(cursor& in) { return parse_or(in, false); }

expression_ptr parse_expression_before_bar(cursor& in) { return parse_or(in, true); }

expression_ptr parse_case_test(cursor& in) {
  const cursor::level nested(in);
  const auto at = in.here();
  const auto subject = make_expression(expression_kind::case_subject, at);
  std::vector<expression_ptr> tests;
  do {
    // IN and CONTAINS may also be variables.
    const bool is_variable = in.sees_name() && (in.sees("THEN", 1) || in.sees(",", 1) || in.sees(".", 1));
    auto test = is_variable ? nullptr : accept_test(in, subject);
    if (!test) {
      const auto sign = accept_comparator(in);
      auto operand = parse_expression(in);
      if (!sign && tests.empty() && !in.sees(",")) return operand;
      test = make_expression(expression_kind::comparison, at, {subject, std::move(operand)});
      test->comparators = {sign.value_or(comparator::equal)};
    }
    tests.push_back(std::move(test));
  } while (in.accept(","));
  auto any = tests.size() == 1 ? tests[0] : make_expression(expression_kind::logical_or, at, std::move(tests));
  return make_expression(expression_kind::case_test, at, {std::move(any)});
}

expression_ptr parse_postfix(cursor& in) {
  for (auto subject = parse_atom(in);;) {
    const auto at = in.here();
    if (in.accept(".")) {
      subject = make_expression(expression_kind::property, subject->at, {subject});
      subject->name = in.take_symbol("a property key");
    } else if (in.accept("[")) {
      subject = parse_subscript(in, subject, at);
    } else if (in.sees(":") && !in.sees(":", 1)) {
      return make_expression(expression_kind::has_labels, at, {subject, parse_labels(in)});
    } else {
      return subject;
    }
  }
}

std::vector<expression_ptr> parse_expressions_until(cursor& in, std::string_view closing) {
  std::vector<expression_ptr> items;
  while (!in.accept(closing)) {
    if (!items.empty() && !in.accept(",")) in.unexpected("',' or '" + std::string(closing) + "'");
    items.push_back(parse_expression(in));
  }
  return items;
}

}  // namespace waggle::graph_query
