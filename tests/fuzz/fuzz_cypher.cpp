// The text of a Cypher statement: compiled, and run on a small graph both with and without indexes.
#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "fuzz.hpp"
#include "graph_query/statement.hpp"
#include "graph_query/store/entities.hpp"
#include "graph_query/store/memory_graph.hpp"

using namespace waggle::graph_query;
using waggle::fuzz::require;

namespace {

const procedure_catalog& built_in() {
  static const procedure_catalog procedures;
  return procedures;
}

/// False if the statement is refused or fails.
bool run_text(std::string_view text, graph& g) {
  const budget_limits limits{std::size_t{4} << 20, 50'000};
  const auto parameters = value::map({{"n", value::integer(2)}, {"m", value::map({{"x", value::string("a")}})}});
  try {
    const statement compiled(text, g, built_in(), limits);
    const auto result =
        compiled.run(g, parameters, {limits, 1, 2, {nullptr, [](const graph_changes&) { return true; }}},
                     [&](std::span<const value> row) {
                       require(row.size() == compiled.columns().size(), "a row has one value per column");
                       for (const auto& cell : row) require(!literal_text(g, cell).empty(), "a value can be printed");
                       return true;
                     });
    require(result.changes.empty() || compiled.access().writes || compiled.access().deletes, "a read changes nothing");
    require(compiled.access().deletes || result.counters.nodes_deleted + result.counters.relationships_deleted == 0,
            "deleting needs the permission");
    return true;
  } catch (const query_error& error) {
    require(!error.message.empty() && (error.at == no_offset || error.at <= text.size()),
            "an error has a reason and a place");
    return false;
  }
}

std::shared_ptr<const memory_graph> sample(bool indexed) {
  auto g = std::make_shared<memory_graph>();
  require(
      run_text(
          "CREATE (a:A {x: 1, y: 'a'})-[:T {x: 1}]->(b:A:B {x: 2.5})-[:S]->(c {x: [1, 2]})-[:T]->(a), (b)-[:T]->(b), "
          "(:B {y: date('2020-02-29')})",
          *g),
      "the sample is created");
  if (!indexed) return g;
  for (const auto* command :
       {"CREATE CONSTRAINT c FOR (n:A) REQUIRE n.x IS UNIQUE", "CREATE INDEX i FOR ()-[r:T]-() ON (r.x)"})
    require(run_text(command, *g), "the sample is indexed");
  return g;
}

void check_consistency(const graph& g) {
  std::int64_t edges = 0;
  g.scan(entity_kind::node, [&](entity_id node) {
    return g.expand(node, direction::outgoing, {}, [&](const edge& e) {
      const auto* record = g.relationship(e.relationship);
      require(record && record->start == node && record->end == e.neighbour && g.node(e.neighbour),
              "an edge joins two nodes");
      ++edges;
      return true;
    });
  });
  require(edges == g.count(entity_kind::relationship), "every relationship is an edge");
  for (const auto* index : g.indexes()) {
    std::int64_t covered = 0;
    g.scan(index->entities, [&](entity_id id) {
      const auto key = index_key(*index, g.view(index->entities, id));
      if (key.is_null()) return true;
      ++covered;
      require(!g.seek_key(index->name, key, [&](entity_id found) { return found != id; }), "an index finds its entity");
      return true;
    });
    const auto counts = g.statistics(index->name);
    require(counts.entries == covered && (!index->unique || counts.distinct_keys == covered),
            "an index has no other entry");
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  static const std::vector samples = {sample(false), sample(true)};
  for (const auto& original : samples) {
    const auto g = memory_graph::fork(original);
    if (!run_text(waggle::fuzz::view(bytes, size), *g)) break;
    check_consistency(*g);
  }
  return 0;
}
