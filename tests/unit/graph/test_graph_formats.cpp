// The stored forms of a graph: every kind of property, and the golden files.
#include <bit>
#include <fstream>
#include <sstream>
#include <tuple>

#include "graph_query/values/printing.hpp"
#include "graph_world.hpp"
#include "storage/graph/property_codec.hpp"

using namespace graph_test;

namespace {

std::string golden_bytes(const std::string& name) {
  std::ostringstream stored;
  stored << std::ifstream("tests/golden/" + name, std::ios::binary).rdbuf();
  return stored.str();
}

gq::value evaluated(const std::string& expression) {
  const auto commit = commit_of(empty_graph_version(), "CREATE ({p: " + expression + "})");
  return commit.version->data->node(0)->properties[0].content;
}

/// Equal in type and in every bit.
bool identical(const gq::value& a, const gq::value& b) {
  if (a.type() != b.type()) return false;
  if (a.is(gq::value_type::list)) return std::ranges::equal(a.as_list(), b.as_list(), identical);
  if (a.is(gq::value_type::floating) && !std::isnan(a.as_number()))
    return std::bit_cast<std::uint64_t>(a.as_number()) == std::bit_cast<std::uint64_t>(b.as_number());
  return gq::literal_text(a) == gq::literal_text(b);
}

}  // namespace

TEST_CASE("graph format: a property keeps its type and its value") {
  for (const std::string expression : {"true",
                                       "9223372036854775807",
                                       "-9223372036854775808",
                                       "1.0",
                                       "-0.0",
                                       "0.1",
                                       "4.9e-324",
                                       "1.7976931348623157e308",
                                       "0.0 / 0.0",
                                       "1.0 / 0.0",
                                       "-1.0 / 0.0",
                                       "''",
                                       R"('a\u0000"\\\n😀')",
                                       "[]",
                                       "[1, 2.0]",
                                       "point({x: 0.1, y: -0.0})",
                                       "[point({latitude: 1, longitude: 2, height: 3})]",
                                       "waggle.bytes([])",
                                       "waggle.bytes([0, 255, 7, 8])",
                                       "[x IN range(0, 9) | x / 2.0]",
                                       "[x IN range(0, 9) | x / 3.0]",
                                       "[x IN range(0, 9) | x / 0.0]",
                                       "[x IN range(0, 9) | -0.0]",
                                       "date('-999999999-01-01')",
                                       "date('+999999999-12-31')",
                                       "date('0001-02-03')",
                                       "localtime('23:59:59.999999999')",
                                       "time('00:00-02:05:07')",
                                       "localdatetime('1969-12-31T23:59:59.5')",
                                       "datetime('2020-10-25T02:30+01:00[Europe/Berlin]')",
                                       "datetime('2020-10-25T02:30+02:00[Europe/Berlin]')",
                                       "datetime({year: 1800, timezone: 'Asia/Kolkata'})",
                                       "[date('2020-02-29')]",
                                       "duration({months: -14, days: 3, seconds: -1, nanoseconds: 7})"}) {
    CAPTURE(expression);
    const auto original = evaluated(expression);
    std::string text;
    json_writer w(text);
    write_property(w, original);
    json_parser parser;
    CHECK(identical(read_property(parser.parse(text).value()).value(), original));
  }
}

TEST_CASE("graph format: log entry 7 with points of graph format 1 is still read") {
  graph_world w;
  w.limits.graph = {100, std::nullopt, 1 << 20};
  auto after = commit_of(w.version, R"(
      CREATE (:A:B {s: 'é', i: -7, f: 1.0, b: false, l: ['x'], e: [x IN range(1, 8) | x / 2.0],
                    d: [x IN range(1, 8) | x / 3.0], p: duration('P1M2DT3.5S')})
        -[:R {on: date('2020-02-29'), at: datetime('2020-10-25T02:30+01:00[Europe/Berlin]'), t: time('10:00Z'),
              lt: localtime('10:00'), ldt: localdatetime('2020-02-29T10:00')}]->())");
  const auto g = gq::memory_graph::fork(after.version->data);
  gq::graph_writer writer(*g);
  const auto index_on = [&writer](const char* key, gq::index_kind kind, std::uint32_t dimensions) {
    const bool unique = kind == gq::index_kind::range;
    writer.create_index(
        {key, gq::entity_kind::node, writer.intern("A"), {writer.intern(key)}, unique, kind, {}, dimensions}, false);
  };
  index_on("i", gq::index_kind::range, 0);
  index_on("e", gq::index_kind::vector, 8);
  index_on("s", gq::index_kind::fulltext, 0);
  const auto commit = make_commit(w.version, g->checkpoint(), {{0, 1}, {0}, true}, test_options);

  const auto read = decode_entry(golden_bytes("log_entry_v7.bin")).value();
  CHECK(read.limits.graph == w.limits.graph);
  REQUIRE(w.machine.one(read).code == ec::ok);
  CHECK(contents_of(*w.load().value()) == contents_of(*commit.version));
}

TEST_CASE("graph format: points of graph format 2 hold embeddings, points and bytes") {
  graph_world w;
  const auto made = commit_of(w.version, "CREATE (:A {p: point({x: 1, y: 2}), b: waggle.bytes([0, 255])})");
  const auto g = gq::memory_graph::fork(made.version->data);
  gq::graph_writer writer(*g);
  auto record = *g->node(0);
  for (const auto& [key, stamp, divisor] : {std::tuple("indexed", 1, 2), {"plain", 2, 4}, {"doubles", 3, 3}}) {
    const auto fresh = evaluated("[x IN range(1, 64) | x / " + std::to_string(divisor) + ".0]");
    auto shape = fresh.as_embedding().shape;
    shape.stamp = stamp;
    record.properties.push_back(
        {writer.intern(key), gq::value::of(std::make_shared<gq::embedding>(shape, *fresh.as_embedding().packed()))});
  }
  g->put(0, std::move(record));
  writer.create_index(
      {"v", gq::entity_kind::node, writer.intern("A"), {writer.intern("indexed")}, false, gq::index_kind::vector},
      false);
  auto commit = make_commit(w.version, g->checkpoint(), {{0}, {}, true}, test_options);
  commit.ops.front() = commit_graph_op{0, 0x8000'0000'0000'0001, ""};

  const auto read = decode_entry(golden_bytes("graph_points_v2.bin")).value();
  CHECK(encode_entry(read) == encode_entry(w.entry_of(commit)));
  REQUIRE(w.machine.one(read).code == ec::ok);
  const auto loaded = w.load().value();
  CHECK(loaded->embeddings == 3);
  CHECK(contents_of(*loaded) == contents_of(*commit.version));
}

TEST_CASE("graph format: a graph makes tenant record and usage mark 8") {
  tenant_record tenant;
  CHECK(encode_tenant(tenant).front() == 3);
  tenant.now.graph = {2, 300, 40'000};
  tenant.reporting = tenant.now;
  tenant.graph_stamp = 0x8000'0000'0000'0001;
  tenant.limits.graph = {5, std::nullopt, 1 << 20};
  CHECK(encode_tenant(tenant) == golden_bytes("tenant_v8.bin"));
  const auto read = decode_tenant(golden_bytes("tenant_v8.bin")).value().record;
  CHECK(read.now.graph == tenant.now.graph);
  CHECK(read.reporting.value().graph == tenant.now.graph);
  CHECK(read.graph_stamp == tenant.graph_stamp);
  CHECK(read.limits == tenant.limits);
  CHECK(decode_mark(golden_bytes("mark_v8.bin")).value().graph == tenant.now.graph);
}
