// Documents become trees; what is no document is refused at the place where it stops being one.
#include <doctest/doctest.h>

#include "graphql/parser.hpp"

using namespace waggle::graphql;

namespace {
document tree_of(std::string_view text) {
  auto parsed = parse(text);
  REQUIRE_MESSAGE(parsed.has_value(), text, ": ", parsed.has_error() ? parsed.error().message : "");
  return std::move(*parsed);
}
std::string text_of(std::string_view literal) {
  const auto tree = tree_of("{a(x: " + std::string(literal) + ")}");
  return tree.operations[0].selections[0].arguments[0].given.text;
}
fault fault_of(std::string_view text) {
  const auto parsed = parse(text);
  REQUIRE_MESSAGE(parsed.has_error(), text);
  return parsed.error();
}
}  // namespace

TEST_CASE("operations, variables, aliases, directives and fragments") {
  const auto tree = tree_of(R"(
    # a comment
    query Find($v: [Float!]! = [1, 2.5], $all: Boolean) @x {
      near: search(input: {vector: $v, tags: ["a", B, null, true]}) @skip(if: $all) { id ...Part ... on Row @include(if: $all) { a } ... { b } }
    }
    mutation { drop }
    fragment Part on Row { payload })");
  REQUIRE(tree.operations.size() == 2);
  const auto& find = tree.operations[0];
  CHECK(find.kind == "query");
  CHECK(find.name == "Find");
  CHECK(find.directives.size() == 1);
  REQUIRE(find.variables.size() == 2);
  CHECK(to_string(find.variables[0].type) == "[Float!]!");
  CHECK(find.variables[0].otherwise->items[1].text == "2.5");
  const auto& search = find.selections[0];
  CHECK(search.response_name() == "near");
  CHECK(search.name == "search");
  CHECK(search.directives[0].arguments[0].given.is == value::kind::variable);
  const auto& input = search.arguments[0].given;
  CHECK(input.names == std::vector<std::string>{"vector", "tags"});
  CHECK(input.items[1].items.size() == 4);
  CHECK(input.items[1].items[1].is == value::kind::name);
  REQUIRE(search.selections.size() == 4);
  CHECK(search.selections[1].is == selection::kind::spread);
  CHECK(search.selections[2].on == "Row");
  CHECK(search.selections[2].directives.size() == 1);
  CHECK(search.selections[3].selections[0].name == "b");
  CHECK(tree.operations[1].kind == "mutation");
  CHECK(tree.fragments[0].on == "Row");
}

TEST_CASE("strings") {
  CHECK(text_of(R"("")") == "");
  CHECK(text_of(R"("a\n\"\\\/é")") == "a\n\"\\/é");
  CHECK(text_of(R"("\ud83c\udfc3\u{1F3C3}")") == "🏃🏃");
  CHECK(text_of("\"\"\"\n    one\n      two \\\"\"\"\n\n    three\n  \"\"\"") == "one\n  two \"\"\"\n\nthree");
  CHECK(text_of("\"\"\"one\"\"\"") == "one");
  for (const auto* bad : {R"({a(x:"\ud83c")})", R"({a(x:"\ud83cx")})", R"({a(x:"\udfc3")})", R"({a(x:"\q")})", "{a(x:\"\n\")}", "{a(x:\"b)}"})
    fault_of(bad);
}

TEST_CASE("numbers") {
  for (const auto* good : {"0", "-0", "10", "-1.5", "1e9", "1.5E-3"}) CHECK(text_of(good) == good);
  for (const auto* bad : {"01", "1.", ".5", "+1", "1a", "1.5.2", "-", "1e", "0x1"}) fault_of("{a(x:" + std::string(bad) + ")}");
}

TEST_CASE("a fault names its place") {
  const std::string text = "{\n  a {\n    }\n}";
  const auto why = fault_of(text);
  CHECK(why.message == "Syntax error: unexpected '}'");
  CHECK(place_of(text, why.at).line == 3);
  CHECK(place_of(text, why.at).column == 5);
  CHECK(fault_of("{a").message == "Syntax error: unexpected end of the document");
  CHECK(fault_of("").message == "Syntax error: unexpected end of the document");
  CHECK(fault_of("{a} wrong").message == "Syntax error: unexpected 'wrong'");
}

TEST_CASE("what is nested too deeply is refused, not followed") {
  std::string deep;
  for (int i = 0; i < 10000; ++i) deep += "{a";
  CHECK(fault_of(deep).message == "The document is nested too deeply");
  for (const char* open : {"[", "{a:"}) {
    std::string value = "{a(x:";
    for (int i = 0; i < 10000; ++i) value += open;
    CHECK(fault_of(value).message == "The document is nested too deeply");
  }
  CHECK(fault_of("query($a:" + std::string(10000, '[')).message == "The document is nested too deeply");
}
