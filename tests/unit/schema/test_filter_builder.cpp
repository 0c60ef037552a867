// Built filters accept the right rows, on this node and on one that gets their text.
#include <doctest/doctest.h>

#include <cmath>

#include "storage/payload/filter_builder.hpp"
#include "storage/schema/collection_schema.hpp"
#include "storage/text/analyzer.hpp"
#include "storage/text/field_analyzer.hpp"

namespace waggle {
namespace {

constexpr std::array sample_payloads{R"({"n":2,"k":"a\"\t\u001f","t":"café"})", R"({"n":2.0,"k":7,"t":"cafe noir"})",
                                     R"({"n":2.5,"k":"b","x":[null]})", R"({"n":"2","p":[{"a":1,"b":true},{"a":2}]})",
                                     R"({"n":1152921504606846976,"p":[{"a":2,"b":true}]})"};

const filter_context& sample_context(filter_dialect dialect) {
  static const collection_schema schema(
      R"({"vector":"v","indexes":{"n":"integer","k":"keyword","t":{"type":"text","tokenizer":"multilingual"}}})");
  return schema.filters(dialect);
}
filter_builder building(filter_dialect dialect = filter_dialect::qdrant) {
  return filter_builder(sample_context(dialect));
}

result<filter> both_filters(const filter& a, const filter& b) {
  return filter_builder(a.context()).add(a).add(b).build();
}

/// The ids of the matching samples, which are their places.
std::string accepted(const result<filter>& built) {
  REQUIRE(built.has_value());
  const auto remote = filter::of_text(built->text(), &word_tokens, &make_field_analyzer);
  REQUIRE_MESSAGE(remote.has_value(), built->text());
  std::string ids;
  for (std::size_t i = 0; i < sample_payloads.size(); ++i) {
    const auto id = std::to_string(i);
    const bool matches = built->matches(id, sample_payloads[i], false);
    CHECK_MESSAGE(remote->matches(id, sample_payloads[i], false) == matches, built->text());
    if (matches) ids += id;
  }
  return ids;
}

}  // namespace

TEST_CASE("filter builder: each condition and clause") {
  const std::vector<match_value> values{"b", std::uint64_t{7}};
  CHECK(accepted(building().match("k", "a\"\t\x1f").build()) == "0");
  CHECK(accepted(building().match_any("k", values).build()) == "12");
  CHECK(accepted(building().match_except("k", values).build()) == "0");
  CHECK(accepted(building().range("n", {.gte = 0x1p60, .lte = 0x1p60}).build()) == "4");
  CHECK(accepted(building().match_text("t", "noir cafe", has_words::mode::phrase).build()).empty());
  CHECK(accepted(building().is_empty("k").must_not().has_id({"4"}).build()) == "3");
  CHECK(accepted(building().should().has_id({"0"}).begin_group().is_empty("t").is_empty("p").end().build()) == "02");
  CHECK(accepted(building().min_should(2).has_id({"0", "2"}).is_empty("t").has_vector("w").build()) == "2");
  json_parser parser;
  const auto nested = parser.parse(R"({"nested":{"key":"p","filter":{"must":{"key":"a","match":{"value":1}}}}})");
  CHECK(accepted(building().match("p[].b", true).must_not().condition(nested.value()).build()) == "4");
  CHECK(building().add({}).begin_group().end().build()->matches_all());
  CHECK(accepted(building().must_not().add({}).build()).empty());
}

TEST_CASE("filter builder: combined filters keep their indexes and the vector's name") {
  const auto two = building().match("n", 2L).build().value();
  const auto cafe = building().match_text("t", "café", has_words::mode::every).has_vector("v").build().value();
  CHECK(accepted(both_filters(two, cafe)) == "01");
  // The first means the same in release 0.2, and the second on the native routes, but together they do in neither.
  const auto text = building().match_text("k", "b", has_words::mode::every).build().value();
  CHECK(accepted(both_filters(text, building().is_null("x").build().value())) == "2");
  CHECK(accepted(cafe.for_vector("w")).empty());
  CHECK(accepted(cafe.for_vector("w").for_vector("v")) == "01");
}

TEST_CASE("filter builder: indexes decide in the Qdrant dialect, and its text names them") {
  const std::vector<match_value> b{"b"};
  CHECK(accepted(building().match("n", 2L).build()) == "01");
  CHECK(accepted(building().range("n", {.lt = 3}).build()) == "01");
  CHECK(accepted(building().match_except("k", b).build()) == "0");
  CHECK(accepted(building().is_null("x").build()) == "2");
  CHECK(accepted(building().match_text("t", "cafe", has_words::mode::any).build()) == "01");
  const std::string start = "v\n{\"indexes\":{\"n\":\"integer\"}}\t2\t";
  CHECK(building().match("n", 2L).is_null("x").build()->text() ==
        start + R"({"must":[{"key":"n","match":{"value":2}},{"is_null":{"key":"x"}}]})");
}

TEST_CASE("filter builder: it refuses what no node could read") {
  CHECK_FALSE(building().match("a[", true).has_id({"1"}).build().has_value());
  CHECK_FALSE(building().match("a", "\xff\"").build().has_value());
  CHECK_FALSE(building().has_id({""}).build().has_value());
  CHECK_FALSE(building().range("n", {.gt = std::nan("")}).build().has_value());
  CHECK_FALSE(building().min_should(0).build().has_value());
  CHECK_FALSE(building().begin_group().build().has_value());
  CHECK_FALSE(building().end().build().has_value());
  const std::vector<match_value> many(limits::filter_values_max / 2 + 1, true);
  const auto half = building().match_any("a", many).build().value();
  CHECK(both_filters(half, half).error().message.ends_with("values in lists"));
  auto deep = building().is_null("x").build();
  for (std::size_t depth = 1; depth < limits::filter_depth_max; ++depth) deep = building().add(deep.value()).build();
  CHECK(building().add(deep.value()).build().error().message.ends_with("levels"));
}

}  // namespace waggle
