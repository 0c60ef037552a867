#include "graph_query/values/arithmetic.hpp"

#include <cmath>
#include <span>

#include "graph_query/budget.hpp"
#include "graph_query/error.hpp"
#include "graph_query/temporal/duration.hpp"
#include "graph_query/temporal/timeline.hpp"
#include "graph_query/values/printing.hpp"

namespace waggle::graph_query {
namespace {

bool are(const value& a, type_set left, const value& b, type_set right) { return a.is_in(left) && b.is_in(right); }
bool are_integers(const value& a, const value& b) { return are(a, types::integer, b, types::integer); }
bool are_numbers(const value& a, const value& b) { return are(a, types::number, b, types::number); }

value null_or_wrong_operands(std::string_view symbol, const value& a, const value& b) {
  if (a.is_null() || b.is_null()) return {};
  fail(errors::wrong_type, "Cannot compute {} {} {}", name_of(a.type()), symbol, name_of(b.type()));
}

value checked_integer(int128 result) {
  if (result > INT64_MAX || result < INT64_MIN) fail(errors::overflow, "The result does not fit a 64-bit integer");
  return value::integer(static_cast<std::int64_t>(result));
}

std::int64_t divisor(const value& b) {
  if (b.as_integer() == 0) fail(errors::division_by_zero, "Division by zero");
  return b.as_integer();
}

value join_lists(std::span<const value> a, std::span<const value> b) {
  budget::require((a.size() + b.size()) * sizeof(value));
  value_list items;
  items.reserve(a.size() + b.size());
  items.insert(items.end(), a.begin(), a.end());
  items.insert(items.end(), b.begin(), b.end());
  return value::list(std::move(items));
}

value join_strings(std::string_view a, std::string_view b) {
  budget::require(a.size() + b.size());
  std::string text;
  text.reserve(a.size() + b.size());
  text.append(a).append(b);
  return value::string(std::move(text));
}

}  // namespace

value add(const value& a, const value& b) {
  if (are_integers(a, b)) return checked_integer(int128{a.as_integer()} + b.as_integer());
  if (are_numbers(a, b)) return value::floating(a.as_number() + b.as_number());
  if (a.is_null() || b.is_null()) return {};
  if (a.is(value_type::list) || b.is(value_type::list)) return join_lists(items_or_itself(a), items_or_itself(b));
  if (are(a, types::string, b, types::string)) return join_strings(a.as_string(), b.as_string());
  if (are(a, types::string, b, types::scalar)) return join_strings(a.as_string(), scalar_text(b));
  if (are(a, types::scalar, b, types::string)) return join_strings(scalar_text(a), b.as_string());
  if (are(a, types::duration, b, types::duration)) return value::of(sum(a.as_duration(), b.as_duration()));
  if (are(a, types::temporal, b, types::duration)) return value::of(plus(a.as_temporal(), b.as_duration()));
  if (are(a, types::duration, b, types::temporal)) return add(b, a);
  return null_or_wrong_operands("+", a, b);
}

value joined(const value& a, const value& b) {
  const bool are_alike = are(a, types::string, b, types::string) || are(a, types::list, b, types::list);
  return are_alike ? add(a, b) : null_or_wrong_operands("||", a, b);
}

value subtract(const value& a, const value& b) {
  if (are_integers(a, b)) return checked_integer(int128{a.as_integer()} - b.as_integer());
  if (are_numbers(a, b)) return value::floating(a.as_number() - b.as_number());
  if (are(a, types::temporal | types::duration, b, types::duration)) return add(a, negate(b));
  return null_or_wrong_operands("-", a, b);
}

value multiply(const value& a, const value& b) {
  if (are_integers(a, b)) return checked_integer(int128{a.as_integer()} * b.as_integer());
  if (are_numbers(a, b)) return value::floating(a.as_number() * b.as_number());
  if (are(a, types::duration, b, types::number)) return value::of(scaled(a.as_duration(), b.as_number(), 1));
  if (are(a, types::number, b, types::duration)) return multiply(b, a);
  return null_or_wrong_operands("*", a, b);
}

value divide(const value& a, const value& b) {
  if (are_integers(a, b)) return divisor(b) == -1 ? negate(a) : value::integer(a.as_integer() / b.as_integer());
  if (are_numbers(a, b)) return value::floating(a.as_number() / b.as_number());
  if (are(a, types::duration, b, types::number)) {
    if (b.as_number() == 0) fail(errors::division_by_zero, "Division by zero");
    return value::of(scaled(a.as_duration(), 1, b.as_number()));
  }
  return null_or_wrong_operands("/", a, b);
}

value modulo(const value& a, const value& b) {
  if (are_integers(a, b)) return value::integer(divisor(b) == -1 ? 0 : a.as_integer() % b.as_integer());
  if (are_numbers(a, b)) return value::floating(std::fmod(a.as_number(), b.as_number()));
  return null_or_wrong_operands("%", a, b);
}

value power(const value& a, const value& b) {
  if (are_numbers(a, b)) return value::floating(std::pow(a.as_number(), b.as_number()));
  return null_or_wrong_operands("^", a, b);
}

value negate(const value& a) {
  switch (a.type()) {
    case value_type::null: return {};
    case value_type::integer: return checked_integer(-int128{a.as_integer()});
    case value_type::floating: return value::floating(-a.as_number());
    case value_type::duration: return value::of(negated(a.as_duration()));
    default: fail(errors::wrong_type, "Cannot negate {}", name_of(a.type()));
  }
}

value bytes_as_list(value v) {
  if (!v.is(value_type::bytes)) return v;
  budget::require(v.as_string().size() * sizeof(value));
  budget::spend(v.as_string().size());
  value_list items;
  items.reserve(v.as_string().size());
  for (const auto byte : v.as_string()) items.push_back(value::integer(static_cast<std::int8_t>(byte)));
  return value::list(std::move(items));
}

}  // namespace waggle::graph_query
