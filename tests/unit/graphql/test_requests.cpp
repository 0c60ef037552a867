// From a request to its answer, with a small schema: what is valid, what it costs, and what of the found data is shown.
#include <doctest/doctest.h>

#include "graphql/answer.hpp"

using namespace waggle;
using namespace waggle::graphql;

namespace {

const schema& types() {
  static const auto made = [] {
    auto read = schema::read(R"(
      scalar JSON
      enum Colour { RED GREEN }
      type Bee { id: ID! name: String age: Int! weight: Float colour: Colour payload: JSON friends: [Bee!] nose: [Float!]! hasNose: Boolean! noseTip: Int! noses: Int! wings: Int!
                 self: Bee! hive: String! }
      input Find { limit: Int = 10 near: [Float!] colour: Colour = RED where: JSON name: String }
      type Query { bee(id: ID!, age: Int = 3): Bee bees(input: Find!): [Bee!]! hello: String }
      type Mutation { kill(id: ID!): Bee! })");
    REQUIRE_MESSAGE(read.has_value(), (read ? std::string() : read.error().message));
    return std::move(*read);
  }();
  return made;
}

boost::system::result<plan, std::vector<fault>> planned(std::string_view text, std::string_view variables = "{}", request_limits limits = {},
                                                        std::string_view operation = "") {
  json_parser parser;
  return make_plan(types(), {text, operation, *parser.parse(variables)}, limits);
}

std::string why_not(std::string_view text, std::string_view variables = "{}", request_limits limits = {}) {
  const auto made = planned(text, variables, limits);
  return made ? "" : made.error().front().message;
}

/// The first root field's arguments, as JSON.
std::string arguments(std::string_view text, std::string_view variables = "{}") {
  const auto made = planned(text, variables);
  REQUIRE_MESSAGE(made.has_value(), (made ? std::string() : made.error().front().message));
  std::string out;
  made->fields.front().arguments.append_json(out);
  return out;
}

/// The answer when `found` is what the first root field comes to.
std::string answer(std::string_view text, std::string_view found) {
  static const introspection itself(types());
  const auto made = planned(text);
  REQUIRE_MESSAGE(made.has_value(), (made ? std::string() : made.error().front().message));
  json_parser parser;
  answer_writer writer(types(), itself, {text, "r1"});
  for (const auto& field : made->fields)
    if (!writer.add_known(field, *types().root(made->kind))) writer.add(field, *parser.parse(found));
  return writer.take();
}

constexpr std::string_view maja =
    R"({"id":"m","name":"Maja","age":7,"weight":0.19,"colour":"green","payload":{"a":[1,null]},"friends":[{"id":"w","name":null,"age":1}],"nose":[1,2,3],"hasNose":true,"noseTip":4,"noses":3,"wings":2,"hive":"h","self":{"nose":[1,2,3]}})";

}  // namespace

TEST_CASE("a root field beyond the budget is one error, and the others are answered") {
  const introspection itself(types());
  const std::string_view text = "{a: bee(id: 1) {x: name y: name z: name} b: bee(id: 1) {id}}";
  const auto made = planned(text);
  REQUIRE(made.has_value());
  json_parser parser;
  const auto found = parser.parse(R"({"id":"m","name":")" + std::string(100'000, 'n') + "\"}");
  answer_writer writer(types(), itself, {text, "r1"});
  writer.set_budget([](std::size_t bytes) -> result<void> {
    if (bytes > 150'000) return failure(ec::payload_too_large);
    return {};
  });
  for (const auto& field : made->fields) CHECK(writer.add(field, *found));
  const auto out = writer.take();
  CHECK(out.ends_with(R"("data":{"a":null,"b":{"id":"m"}}})"));
  CHECK(out.find(R"("path":["a"],"extensions":{"code":"PAYLOAD_TOO_LARGE")") != out.npos);
  CHECK((*parser.parse(out))["errors"].size() == 1);
}

TEST_CASE("a typed result is selected from, and held to the schema's types") {
  const introspection itself(types());
  const auto answer_from = [&itself](std::string_view text, const output& found) {
    const auto made = planned(text);
    answer_writer writer(types(), itself, {text, "r1"});
    REQUIRE(made.has_value());
    writer.add(made->fields.front(), found);
    return writer.take();
  };
  output bee;
  bee.set("id", "m").set("weight", 0.1F).set("colour", "green").set("payload", output::json{"[null]"});
  bee.set("nose", std::vector<float>{1, 0.5}).set("hasNose", true).set("wings", 2).set("age", 1LL << 31);
  bee.set("friends", output::list{bee});
  CHECK(answer_from("{bee(id: 1) {n: name weight colour payload nose hasNose friends {id wings}}}", bee) ==
        R"({"data":{"bee":{"n":null,"weight":0.1,"colour":"GREEN","payload":[null],"nose":[1,0.5],"hasNose":true,)"
        R"("friends":[{"id":"m","wings":2}]}}})");
  const auto too_old = answer_from("{bee(id: 1) {id friends {age}}}", bee);
  CHECK(too_old.find(R"("path":["bee","friends",0,"age"])") != too_old.npos);
  CHECK(too_old.ends_with(R"("data":{"bee":{"id":"m","friends":null}}})"));
}

TEST_CASE("arguments: literals, variables and defaults come to the same") {
  CHECK(arguments("{bee(id: 7) {id}}") == R"({"id":"7","age":3})");
  CHECK(arguments("query($i: ID!) {bee(id: $i, age: null) {id}}", R"({"i":7})") == R"({"id":"7","age":null})");
  CHECK(arguments("query($i: ID!, $a: Int) {bee(id: $i, age: $a) {id}}", R"({"i":"x"})") == R"({"id":"x","age":3})");
  const auto* literal = R"({bees(input: {near: [1, 0.5], colour: GREEN, where: {a: ["x", RED, null]}}) {id}})";
  const auto* same = R"({"input":{"near":[1,0.5],"colour":"GREEN","where":{"a":["x","RED",null]},"limit":10}})";
  CHECK(arguments(literal) == same);
  CHECK(arguments("query($f: Find!) {bees(input: $f) {id}}", R"({"f":{"near":[1,0.5],"colour":"GREEN","where":{"a":["x","RED",null]}}})") == same);
  CHECK(arguments("query($n: Float!) {bees(input: {near: [$n, 2]}) {id}}", R"({"n":1.5})") == R"({"input":{"near":[1.5,2],"limit":10,"colour":"RED"}})");
  CHECK(arguments("{bees(input: {near: 2}) {id}}") == R"({"input":{"near":[2],"limit":10,"colour":"RED"}})");
  CHECK(arguments("query($w: JSON) {bees(input: {where: {v: $w}}) {id}}", R"({"w":{"q":1}})").find(R"("where":{"v":{"q":1}})") != std::string::npos);
}

TEST_CASE("variables that do not fit") {
  const std::string text = "query($f: Find!) {bees(input: $f) {id}}";
  CHECK(why_not(text) == "Variable $f of type Find! is missing");
  CHECK(why_not(text, R"({"f":null})") == "Variable $f must be a value of type Find!");
  CHECK(why_not(text, R"({"f":{"limit":"x"}})") == "Variable $f.limit must be a value of type Int");
  CHECK(why_not(text, R"({"f":{"limit":3000000000}})") == "Variable $f.limit must be a value of type Int");
  CHECK(why_not(text, R"({"f":{"limit":1.5}})") == "Variable $f.limit must be a value of type Int");
  CHECK(why_not(text, R"({"f":{"near":[1,null]}})") == "Variable $f.near must hold values of type Float!");
  CHECK(why_not(text, R"({"f":{"colour":"BLUE"}})") == "Variable $f.colour must be a value of type Colour");
  CHECK(why_not(text, R"({"f":{"smell":1}})") == "Variable $f has no 'smell' in its type Find");
  CHECK(why_not(text, R"({"f":{"limit":3.0}})") == "");
}

TEST_CASE("documents that can't be carried out") {
  const std::pair<const char*, const char*> bad[] = {
      {"{wasp}", "'Query' has no field 'wasp'"},
      {"{hello {x}}", "'hello' has no subfields to select"},
      {"{bee(id: 1)}", "'bee' needs a selection of subfields: { … }"},
      {"{bee {id}}", "'bee' needs 'id' of type ID!"},
      {"{bee(id: 1, x: 2) {id}}", "'bee' has no 'x'"},
      {"{bee(id: 1, id: 2) {id}}", "'id' is given twice"},
      {"{bee(id: 1.5) {id}}", "Expected a value of type ID!"},
      {"{bee(id: null) {id}}", "Expected a value of type ID!"},
      {"{bees(input: {colour: \"RED\"}) {id}}", "Expected a value of type Colour"},
      {"{bees(input: {near: [\"1\"]}) {id}}", "Expected a value of type Float!"},
      {"{bees(input: {limit: 1, limit: 2}) {id}}", "'limit' is given twice"},
      {"{...A} fragment A on Query {...B} fragment B on Query {...A}", "Fragment 'A' includes itself"},
      {"{...A}", "There is no fragment 'A'"},
      {"{hello} fragment A on Query {hello}", "Fragment 'A' is not used"},
      {"{...A} fragment A on Bee {id}", "Fragment 'A' on 'Bee' cannot apply to type 'Query'"},
      {"{... on Bee {id}}", "A fragment on 'Bee' cannot apply to type 'Query'"},
      {"{... on Colour {id}}", "A fragment can't be on 'Colour', which has no fields"},
      {"{...A} fragment A on Wasp {id}", "There is no type 'Wasp'"},
      {"{hello @skip}", "'@skip' needs 'if' of type Boolean!"},
      {"{hello @sting}", "There is no directive '@sting'"},
      {"query @skip(if: true) {hello}", "'@skip' is not allowed here"},
      {"{hello @skip(if: true) @skip(if: true)}", "'@skip' is used twice"},
      {"query($a: Int) {hello}", "Variable $a is not used"},
      {"{bee(id: $a) {id}}", "There is no variable $a"},
      {"query($a: Int) {bee(id: $a) {id}}", "Variable $a is Int, not ID!"},
      {"query($a: ID) {bee(id: $a) {id}}", "Variable $a is ID, not ID!"},
      {"query($a: Bee) {hello @skip(if: $a)}", "Variable $a can't have the type Bee"},
      {"query($a: Int = \"x\") {bee(id: 1, age: $a) {id}}", "Expected a value of type Int"},
      {"query($a: Int = $a) {bee(id: 1, age: $a) {id}}", "A default can't hold a variable"},
      {"query($a: Float!) {bees(input: {near: $a}) {id}}", "Variable $a is Float!, not [Float!]"},
      {"{hello} {hello}", "An operation without a name must be the only one"},
      {"query A {hello} query A {hello}", "Operation 'A' is defined twice"},
      {"query A {hello} query B {hello}", "The document has several operations; choose one with operationName"},
      {"subscription {hello}", "The schema does not support a subscription"},
      {"{hello} type A {b: Int}", "Type 'A' can't be defined in a request"},
      {"{a: hello a: __typename}", "'a' names two different fields or argument lists; give one of them an alias"},
      {"{bee(id: 1) {id} bee(id: 2) {id}}", "'bee' names two different fields or argument lists; give one of them an alias"},
      {"{bee(id: 1) {x: id} bee(id: 1) {...A}} fragment A on Bee {x: name}", "'x' names two different fields or argument lists; give one of them an alias"},
      {"{__Meta}", "'Query' has no field '__Meta'"},
      {"{bee(id: 1) {__schema {types {name}}}}", "'Bee' has no field '__schema'"},
  };
  for (const auto& [text, why] : bad) CHECK_MESSAGE(why_not(text) == why, text);
  CHECK(why_not("query($a: ID = 1) {bee(id: $a) {id}}") == "");
  CHECK(why_not("query($a: ID = 1) {bee(id: $a) {id}}", R"({"a":null})") == "Expected a value of type ID!");
  CHECK(planned("query A {hello} query B {b: hello}", "{}", {}, "B")->fields.front().name == "b");
  CHECK(planned("query A {hello}", "{}", {}, "C").error().front().message == "There is no operation 'C'");
}

TEST_CASE("limits") {
  const auto nested = [](int levels) {
    std::string text = "{bee(id:1)";
    for (int i = 2; i < levels; ++i) text += "{self";
    return text + "{id}" + std::string(static_cast<std::size_t>(levels) - 1, '}');
  };
  CHECK(why_not(nested(10)) == "");
  CHECK(why_not(nested(11)) == "The operation is too deep: more than 10");
  // 1 + limit / 10 * 2 fields
  const auto* listed = "query($n: Int) {bees(input: {limit: $n}) {id name}}";
  CHECK(why_not(listed, R"({"n":4990})") == "");
  CHECK(why_not(listed, R"({"n":5000})") == "The operation is too complex: more than 1000");
  CHECK(why_not("{bees(input: {limit: 5000}) {id name}}") == "The operation is too complex: more than 1000");
  std::string doubling = "{bee(id: 1) {...F0}}";
  for (int i = 0; i < 90; ++i)
    doubling += " fragment F" + std::to_string(i) + " on Bee {...F" + std::to_string(i + 1) + " ... on Bee {...F" + std::to_string(i + 1) + "}}";
  CHECK(why_not(doubling + " fragment F90 on Bee {id}") == "The operation is too complex: more than 1000");
  std::string aliases = "{", directives = "{", roots = "{", many;
  for (int i = 0; i < 51; ++i) {
    aliases += "bee(id: 1) {a" + std::to_string(i) + ": id} ";
    directives += "hello @skip(if: false) ";
    roots += "hello ";
  }
  CHECK(why_not(aliases + "}") == "More than 50 aliases");
  CHECK(why_not(directives + "}") == "More than 50 directives");
  CHECK(why_not(roots + "}") == "The operation has more than 20 root fields");
  for (int i = 0; i < 101; ++i) many += "query Q" + std::to_string(i) + " {hello} ";
  CHECK(why_not(many) == "The document has more than 100 definitions");
  CHECK(why_not("{hello}" + std::string(document_bytes_max, ' ')) == "The document is longer than 65536 bytes");
  CHECK(why_not("{__schema {types {name}}}", "{}", {.introspection = false}) == "Introspection is switched off");
  CHECK(why_not("{__typename}", "{}", {.introspection = false}) == "");
}

TEST_CASE("the answer holds what was asked for, in that order, under those names") {
  CHECK(answer("{b: bee(id: 1) {name age weight colour payload hasNose noseTip noses wings hive self {nose __typename} friends {id name}}}", maja) ==
        R"({"data":{"b":{"name":"Maja","age":7,"weight":0.19,"colour":"GREEN","payload":{"a":[1,null]},"hasNose":true,"noseTip":4,"noses":3,"wings":2,"hive":"h",)"
        R"("self":{"nose":[1,2,3],"__typename":"Bee"},"friends":[{"id":"w","name":null}]}}})");
  CHECK(answer("{bee(id: 1) {id ...A} bee(id: 1) {... on Bee {age id}}} fragment A on Bee {name @skip(if: true) age @include(if: true)}", maja) ==
        R"({"data":{"bee":{"id":"m","age":7}}})");
  CHECK(answer("{hello @include(if: false)}", "1") == R"({"data":{}})");
  CHECK(answer("mutation {__typename}", "1") == R"({"data":{"__typename":"Mutation"}})");
}

TEST_CASE("what is missing where it may not be takes away what is around it") {
  const auto text = answer("{bee(id: 1) {id friends {hive}}}", maja);
  CHECK(text.find(R"("data":{"bee":{"id":"m","friends":null}})") != std::string::npos);
  CHECK(text.find(R"("path":["bee","friends",0,"hive"])") != std::string::npos);
  CHECK(text.find(R"("locations":[{"line":1,"column":26}])") != std::string::npos);
  CHECK(text.find(R"("code":"INTERNAL_ERROR","status":500,"request_id":"r1")") != std::string::npos);
  CHECK(answer("{bees(input: {}) {id}}", "[null]").ends_with(R"("data":null})"));
  CHECK(answer("{hello}", "5").ends_with(R"("data":{"hello":null}})"));
}

TEST_CASE("introspection") {
  CHECK(answer(R"({__type(name: "Find") {kind name inputFields {name defaultValue type {kind name ofType {kind name}}}}})", "1").starts_with(
            R"({"data":{"__type":{"kind":"INPUT_OBJECT","name":"Find","inputFields":[{"name":"limit","defaultValue":"10","type":{"kind":"SCALAR","name":"Int","ofType":null}},)"
            R"({"name":"near","defaultValue":null,"type":{"kind":"LIST","name":null,"ofType":{"kind":"NON_NULL","name":null}}})"));
  CHECK(answer(R"({__type(name: "Wasp") {kind}})", "1") == R"({"data":{"__type":null}})");
  const auto all = answer("{__schema {queryType {name fields {name}} types {name} directives {name locations}}}", "1");
  CHECK(all.find(R"("queryType":{"name":"Query","fields":[{"name":"bee"},)") != std::string::npos);
  CHECK(all.find("errors") == std::string::npos);
  CHECK(all.find("__Meta") == std::string::npos);
}

TEST_CASE("schemas that do not hold together") {
  CHECK(schema::read("type Query { a: Missing }").error().message == "Query.a has a type that is not there");
  CHECK(schema::read("type Query { a(b: Missing): Int }").has_error());
  CHECK(schema::read("type Other { a: Int }").error().message == "There is no type Query");
  CHECK(schema::read("type {").has_error());
}
