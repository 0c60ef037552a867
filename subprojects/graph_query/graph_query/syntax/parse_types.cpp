// The names of types, as in `x IS :: LIST<INTEGER NOT NULL> | STRING`.
#include <algorithm>
#include <array>
#include <utility>

#include "graph_query/syntax/parser.hpp"
#include "graph_query/values/type_spec.hpp"

namespace waggle::graph_query {
namespace {

/// A name comes before those that it begins with.
constexpr auto simple_types = std::to_array<std::pair<std::string_view, type_set>>({
    {"BOOLEAN", types::boolean},
    {"BOOL", types::boolean},
    {"STRING", types::string},
    {"VARCHAR", types::string},
    {"INTEGER", types::integer},
    {"SIGNED INTEGER", types::integer},
    {"INT", types::integer},
    {"FLOAT", types::floating},
    {"DATE", only(value_type::date)},
    {"LOCAL TIME", only(value_type::local_time)},
    {"TIME WITHOUT TIME ZONE", only(value_type::local_time)},
    {"TIME WITHOUT TIMEZONE", only(value_type::local_time)},
    {"ZONED TIME", only(value_type::time)},
    {"TIME WITH TIME ZONE", only(value_type::time)},
    {"TIME WITH TIMEZONE", only(value_type::time)},
    {"LOCAL DATETIME", only(value_type::local_datetime)},
    {"TIMESTAMP WITHOUT TIME ZONE", only(value_type::local_datetime)},
    {"TIMESTAMP WITHOUT TIMEZONE", only(value_type::local_datetime)},
    {"ZONED DATETIME", only(value_type::datetime)},
    {"TIMESTAMP WITH TIME ZONE", only(value_type::datetime)},
    {"TIMESTAMP WITH TIMEZONE", only(value_type::datetime)},
    {"DURATION", types::duration},
    {"POINT", types::point},
    {"ANY NODE", types::node},
    {"ANY VERTEX", types::node},
    {"NODE", types::node},
    {"VERTEX", types::node},
    {"ANY RELATIONSHIP", types::relationship},
    {"ANY EDGE", types::relationship},
    {"RELATIONSHIP", types::relationship},
    {"EDGE", types::relationship},
    {"ANY MAP", types::map},
    {"MAP", types::map},
    {"PATH", types::path},
    {"NULL", 0},
});

/// In `[x IN l WHERE x IS :: STRING | x]`, no type follows the bar.
bool bar_joins_types(const cursor& in) {
  if (!in.sees("|") || !in.bar_ends_expression()) return in.sees("|");
  const auto begins_type = [&](const auto& entry) { return in.sees(entry.first.substr(0, entry.first.find(' ')), 1); };
  const bool is_list = (in.sees("LIST", 1) || in.sees("ARRAY", 1)) && in.sees("<", 2);
  return is_list ||
         (std::ranges::any_of(simple_types, begins_type) && !in.sees("(", 2) && !in.sees(".", 2) && !in.sees("]", 2));
}

type_spec parse_union(cursor& in);

type_spec parse_enclosed_union(cursor& in) {
  const cursor::level nested(in);
  in.expect("<");
  auto inner = parse_union(in);
  in.expect(">");
  return inner;
}

type_spec property_types() {
  type_spec all{types::scalar | types::bytes, true};
  for (type_set bit = 1; bit <= types::scalar; bit <<= 1)
    if ((bit & types::scalar) != 0) all.lists.push_back({bit});
  return all;
}

type_spec parse_type_name(cursor& in) {
  for (const auto& [words, set] : simple_types)
    if (in.accept(words)) return {set, true};
  if (in.accept("NOTHING")) return {};
  if (in.accept("PROPERTY VALUE") || in.accept("ANY PROPERTY VALUE")) return property_types();
  if (in.accept("LIST") || in.accept("ARRAY")) return {0, true, {parse_enclosed_union(in)}};
  if (!in.accept("ANY")) in.unexpected("a type such as INTEGER or LIST<STRING>");
  in.accept("VALUE");
  return in.sees("<") ? parse_enclosed_union(in) : type_spec{types::any, true};
}

type_spec parse_type(cursor& in) {
  constexpr int suffixes_max = 16;
  auto type = parse_type_name(in);
  for (int suffixes = 0;; ++suffixes) {
    if (in.accept("NOT NULL") || in.accept("!")) type.has_null = false;
    if (suffixes == suffixes_max || !(in.accept("LIST") || in.accept("ARRAY"))) return type;
    type = {0, true, {std::move(type)}};
  }
}

type_spec parse_union(cursor& in) {
  auto type = parse_type(in);
  while (bar_joins_types(in)) {
    in.take();
    type.add(parse_type(in));
  }
  return type;
}

}  // namespace

expression_ptr parse_type_test(cursor& in, expression_ptr subject, offset at) {
  auto test = make_expression(expression_kind::has_type, at, {std::move(subject)});
  test->tested_type = std::make_shared<type_spec>(parse_union(in));
  return test;
}

}  // namespace waggle::graph_query
