#include <doctest/doctest.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "graph_query/budget.hpp"
#include "graph_query/error.hpp"
#include "graph_query/store/entities.hpp"
#include "graph_query/store/memory_graph.hpp"
#include "net/bolt/packstream.hpp"
#include "tests/unit/bolt/notation.hpp"

using namespace waggle;
using namespace waggle::bolt;
using namespace waggle::bolt::notation;
using graph_query::value;

namespace {

std::string from_hex(std::string_view hex) {
  std::string bytes;
  for (; !hex.empty(); hex.remove_prefix(2))
    bytes += static_cast<char>(std::stoi(std::string(hex.substr(0, 2)), nullptr, 16));
  return bytes;
}

std::string bytes_of(const value& v, const graph_query::graph& g = graph_query::memory_graph()) {
  std::string out;
  pack(out, g, v);
  return out;
}

std::string literal_of(std::string_view bytes) {
  const auto v = unpack(bytes);
  return v ? graph_query::literal_text(graph_query::memory_graph(), *v) : v.error().message;
}

}  // namespace

TEST_CASE("integers and floats take the shortest form, and read back") {
  const std::vector<std::pair<std::int64_t, std::string_view>> cases{{0, "00"},
                                                                     {127, "7f"},
                                                                     {-16, "f0"},
                                                                     {-17, "c8ef"},
                                                                     {-128, "c880"},
                                                                     {128, "c90080"},
                                                                     {-129, "c9ff7f"},
                                                                     {32767, "c97fff"},
                                                                     {32768, "ca00008000"},
                                                                     {INT32_MIN, "ca80000000"},
                                                                     {2147483648, "cb0000000080000000"},
                                                                     {INT64_MIN, "cb8000000000000000"}};
  for (const auto& [number, hex] : cases) {
    CHECK(bytes_of(value::integer(number)) == from_hex(hex));
    CHECK(unpack(from_hex(hex))->as_integer() == number);
  }
  CHECK(unpack(from_hex("cb0000000000000007"))->as_integer() == 7);
  CHECK(bytes_of(value::floating(-1.5)) == from_hex("c1bff8000000000000"));
  CHECK(unpack(from_hex("c1bff8000000000000"))->as_number() == -1.5);
}

TEST_CASE("strings and lists change their header at 16, 256 and 65,536") {
  struct headers {
    std::size_t size;
    std::string_view string, list;
  };
  for (const auto& h : {headers{15, "8f", "9f"}, headers{16, "d010", "d410"}, headers{255, "d0ff", "d4ff"},
                        headers{256, "d10100", "d50100"}, headers{65536, "d200010000", "d600010000"}}) {
    const std::string content(h.size, 'a');
    for (const auto header : {h.string, h.list}) {
      const auto bytes = from_hex(header) + content;
      CHECK(bytes_of(unpack(bytes).value()) == bytes);
    }
  }
}

TEST_CASE("temporal values mean what Bolt 5 says") {
  const std::vector<std::pair<std::string_view, std::string_view>> cases{
      {"44<-1>", "1969-12-31"},
      {"74<3723000000004>", "01:02:03.000000004"},
      {"54<3600000000000,-7200>", "01:00-02:00"},
      {"64<-1,5>", "1969-12-31T23:59:59.000000005"},
      {"49<0,0,3600>", "1970-01-01T01:00+01:00"},
      // The hour that occurs twice.
      {"69<1635640200,0,Europe/Paris>", "2021-10-31T02:30+02:00[Europe/Paris]"},
      {"69<1635643800,0,Europe/Paris>", "2021-10-31T02:30+01:00[Europe/Paris]"},
      {"45<14,3,-1,500000000>", "P1Y2M3DT-0.5S"}};
  for (const auto& [structure, text] : cases) {
    const auto literal = literal_of(packed(structure));
    CHECK_MESSAGE(literal.find(text) != std::string::npos, literal);
    CHECK(shown(bytes_of(unpack(packed(structure)).value())) == structure);
  }
  CHECK(shown(bytes_of(unpack(packed("45<0,0,0,-1>")).value())) == "45<0,0,-1,999999999>");
}

TEST_CASE("nodes, relationships and paths, also deleted ones") {
  graph_query::memory_graph g;
  const auto label = g.intern("L"), type = g.intern("T"), key = g.intern("k");
  g.put(0, graph_query::node_record{{label}, {{key, value::integer(7)}}});
  g.put(1, graph_query::node_record{});
  g.put(5, graph_query::relationship_record{type, 1, 0, {{key, value::boolean(true)}}});
  const auto r = value::relationship(5, type);
  CHECK(shown(bytes_of(value::node(0), g)) == "4e<0,[L],{k:7},n0>");
  CHECK(shown(bytes_of(r, g)) == "52<5,1,0,T,{k:true},r5,n1,n0>");
  CHECK(shown(bytes_of(value::path({value::node(0), r, value::node(1)}), g)) ==
        "50<[4e<0,[L],{k:7},n0>,4e<1,[],{},n1>],[72<5,T,{k:true},r5>],[-1,1]>");
  CHECK(shown(bytes_of(value::path({value::node(1), r, value::node(0)}), g)).ends_with(",[1,1]>"));
  CHECK(shown(bytes_of(value::path({value::node(1)}), g)) == "50<[4e<1,[],{},n1>],[],[]>");
  CHECK(shown(bytes_of(value::node(9), g)) == "4e<9,[],{},n9>");
  CHECK(shown(bytes_of(value::relationship(9, type), g)) == "52<9,-1,-1,T,{},r9,n-1,n-1>");
}

TEST_CASE("a refusal says what is wrong") {
  const std::vector<std::pair<std::string, std::string_view>> cases{
      {"", "end inside"},
      {from_hex("c900"), "end inside"},
      {from_hex("0101"), "bytes follow"},
      {from_hex("c7"), "starts no"},
      {from_hex("d3"), "starts no"},
      {from_hex("d6ffffffff01"), "announces more"},
      {from_hex("92920101"), "announces more"},
      {from_hex("82c328"), "UTF-8"},
      {from_hex("a181ff01"), "UTF-8"},
      {packed("{1:2}"), "must be a string"},
      {packed("58<7203,1,2>"), "a coordinate"},
      {packed("59<7203,1,2>"), "number of fields"},
      {packed("4e<0,[],{},n0>"), "element ids"},
      {packed("46<0,0,0>"), "tag 70"},
      {packed("44<1,2>"), "number of fields"},
      {packed("44<a>"), "must be an integer"},
      {packed("44<9223372036854775807>"), "year"},
      {packed("64<9223372036854775807,0>"), "year"},
      {packed("74<86400000000000>"), "nanosecond"},
      {packed("64<0,1000000000>"), "nanosecond"},
      {packed("54<0,64801>"), "offset"},
      {packed("69<0,0,Mars/Olympus>"), "time zone"},
      {packed("69<0,0,''>"), "time zone"},
      {packed("45<0,0,9223372036854775807,1000000000>"), "uration"},
      {std::string(201, '\x91') + '\1', "nest"}};
  for (const auto& one : cases) {
    const auto refused = unpack(one.first);
    REQUIRE_MESSAGE(!refused, one.second);
    CHECK(refused.error().code == ec::validation_error);
    CHECK_MESSAGE(refused.error().message.find(one.second) != std::string::npos, refused.error().message);
  }
  CHECK(unpack(std::string(200, '\x91') + '\1').has_value());
  CHECK(literal_of(packed("{b:1,a:2,b:3}")) == "{a: 2, b: 3}");
}

TEST_CASE("both directions stay within the thread's budget") {
  graph_query::memory_graph g;
  g.put(0, graph_query::node_record{{}, {{g.intern("text"), value::string(std::string(1000, 'x'))}}});
  const auto same_node = value::list(graph_query::value_list(1000, value::node(0)));
  const graph_query::budget small({.memory_bytes = 100'000});
  CHECK_THROWS_AS(bytes_of(same_node, g), graph_query::query_error);
  CHECK_THROWS_AS(unpack(from_hex("d54000") + std::string(0x4000, '\1')), graph_query::query_error);
  CHECK(unpack(from_hex("d50400") + std::string(0x400, '\1')).has_value());
}
