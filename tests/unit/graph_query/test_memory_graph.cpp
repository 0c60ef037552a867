// What the node relies on beyond the language: checkpoints, ids, index definitions, and the estimate of memory.
#include <doctest/doctest.h>
#include <malloc.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "graph_query/statement.hpp"
#include "graph_query/store/index_rules.hpp"
#include "graph_query/store/memory_graph.hpp"

using namespace waggle::graph_query;

namespace {

class split_at_spaces final : public text_analyzers {
 public:
  std::vector<std::string> names() const override { return {"spaces"}; }
  std::string default_name() const override { return "spaces"; }
  void terms(std::string_view, std::string_view text, role,
             waggle::function_ref<void(std::string_view)> visit) const override {
    while (!text.empty()) {
      const auto word = text.substr(0, text.find(' '));
      visit(word);
      text.remove_prefix(std::min(text.size(), word.size() + 1));
    }
  }
};

/// The first column.
value_list results_of(graph& g, std::string_view text) {
  static const procedure_catalog procedures;
  value_list column;
  statement(text, g, procedures).run(g, value::map({}), {}, [&](std::span<const value> row) {
    column.push_back(row[0]);
    return true;
  });
  return column;
}

bool is_refused(const std::function<void()>& action) {
  try {
    action();
  } catch (const query_error&) {
    return true;
  }
  return false;
}

}  // namespace

TEST_CASE("a checkpoint keeps its records and postings while the graph changes") {
  const split_at_spaces analyzers;
  memory_graph g(&analyzers);
  results_of(g, "CREATE FULLTEXT INDEX f FOR (n:N) ON EACH [n.t]");
  results_of(g, "UNWIND range(1, 200) AS i CREATE (n:N {t: 'old ' + i})-[:T]->(n)");
  const auto before = g.checkpoint();
  results_of(g, "MATCH (n:N)-[r]->() SET n.t = 'new' DELETE r");
  constexpr std::string_view search =
      "CALL db.index.fulltext.queryNodes('f', 'old') YIELD node MATCH (node)-->() RETURN 1";
  CHECK(results_of(g, search).empty());
  CHECK(results_of(*memory_graph::fork(before), search).size() == 200);
}

TEST_CASE("ids can be reserved, and the largest ones work") {
  constexpr entity_id last = (entity_id{1} << 48) - 1;
  memory_graph g;
  g.reserve_ids(entity_kind::node, last - 1);
  g.reserve_ids(entity_kind::node, 5);
  g.reserve_ids(entity_kind::relationship, last);
  results_of(g, "CREATE (:A)-[:T]->(:B)");
  const auto ids = results_of(g, "MATCH (a:A)-[r*]->(b:B) UNWIND [id(a) + 1, id(r[0]), id(b)] AS i RETURN DISTINCT i");
  REQUIRE(ids.size() == 1);
  CHECK(ids[0].as_integer() == last);
  CHECK(results_of(g, "MATCH (a)-[*]-(b) RETURN count(DISTINCT b)")[0].as_integer() == 2);
  CHECK(is_refused([&] { results_of(g, "CREATE ()"); }));
  CHECK(is_refused([&] { g.put(-1, node_record()); }));
}

TEST_CASE("an index without a label covers all nodes") {
  memory_graph g;
  results_of(g, "CREATE ({_id: 1}), (:A {_id: 2}), (:A)");
  graph_writer(g).create_index({"external_id", entity_kind::node, no_token, {g.intern("_id")}, true}, false);
  CHECK(results_of(g, "EXPLAIN MATCH (n {_id: 2}) RETURN n")[0].as_string() == "NodeIndexSeek");
  CHECK(results_of(g, "MATCH (n {_id: 2}) RETURN n").size() == 1);
  CHECK(results_of(g, "MATCH (n:A {_id: 1}) RETURN n").empty());
  CHECK(results_of(g, "SHOW CONSTRAINTS YIELD labelsOrTypes")[0].as_list().empty());
  CHECK(is_refused([&] { results_of(g, "CREATE (:B {_id: 1})"); }));
}

TEST_CASE("a definition that no statement could make is refused") {
  memory_graph g;
  const index_definition valid{"v", entity_kind::node, g.intern("L"), {g.intern("p")}, false, index_kind::vector, {},
                               3};
  CHECK_NOTHROW(check_index(g, valid));
  const std::vector<void (*)(index_definition&)> faults = {
      [](index_definition& d) { d.name.clear(); },
      [](index_definition& d) { d.label = no_token; },
      [](index_definition& d) { d.label = 2; },
      [](index_definition& d) { d.properties.clear(); },
      [](index_definition& d) { d.unique = true; },
      [](index_definition& d) { d.more_labels = {1}; },
      [](index_definition& d) { d.dimensions = 1 << 20; },
      [](index_definition& d) { d.analyzer = "spaces"; },
      [](index_definition& d) { d.kind = index_kind::range; },
      [](index_definition& d) { d = {"f", d.entities, d.label, d.properties, false, index_kind::fulltext}; },
  };
  for (const auto fault : faults) {
    auto broken = valid;
    fault(broken);
    CHECK(is_refused([&] { check_index(g, broken); }));
  }
}

TEST_CASE("a statement tells what it does before it runs") {
  const memory_graph g;
  const procedure_catalog procedures;
  const auto needs = [&](std::string_view text) { return statement(text, g, procedures).access(); };
  const auto plain = needs("CREATE ()");
  CHECK_FALSE((plain.schema || plain.batches || plain.vector_search));
  CHECK(needs("DROP INDEX i").schema);
  CHECK(needs("CALL db.index.vector.createNodeIndex('v', 'L', 'p', 2, 'cosine')").schema);
  CHECK(needs("CALL { CREATE () } IN TRANSACTIONS").batches);
  CHECK(needs("RETURN COUNT { CALL vector.knn('L', [1], 1) YIELD node }").vector_search);
  const statement explained("EXPLAIN CREATE ()", g, procedures);
  CHECK_FALSE(explained.access().writes);
  CHECK(explained.explained_access().writes);
}

TEST_CASE("the estimate of memory follows the heap") {
  const auto heap_bytes = [] { return static_cast<double>(mallinfo2().uordblks); };
  const split_at_spaces analyzers;
  memory_graph g(&analyzers);
  results_of(g, "CREATE INDEX FOR (n:N) ON (n.i)");
  const auto empty_bytes = g.memory_bytes();
  for (const auto* step : {
           "UNWIND range(0, 1999) AS i CREATE (:N {i: i, t: 'a text that is long enough ' + i})",
           "MATCH (a:N) UNWIND range(1, 10) AS k MATCH (b:N {i: (a.i * k) % 2000}) CREATE (a)-[:T {k: k}]->(b)",
           "CREATE FULLTEXT INDEX f FOR (n:N) ON EACH [n.t]",
       }) {
    const auto heap_before = heap_bytes();
    const auto estimate_before = g.memory_bytes();
    results_of(g, step);
    const auto estimate = static_cast<double>(g.memory_bytes() - estimate_before);
    CHECK(estimate > 2000 * 100);
    // A sanitizer's allocator reports nothing.
    if (const auto grown = heap_bytes() - heap_before; grown != 0) CHECK(std::abs(estimate / grown - 1) < 0.3);
  }
  results_of(g, "MATCH (n) DETACH DELETE n");
  CHECK(g.memory_bytes() < empty_bytes + 1000);
}
