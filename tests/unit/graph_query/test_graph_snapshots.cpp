// Forks of one graph, and one statement that several threads run.
#include <doctest/doctest.h>

#include <array>
#include <cstdint>
#include <memory>
#include <string_view>
#include <thread>
#include <vector>

#include "graph_query/statement.hpp"
#include "graph_query/store/memory_graph.hpp"

using namespace waggle::graph_query;

namespace {

/// The last integer that the statement returns.
std::int64_t run_on(graph& g, const statement& s, std::int64_t parameter = 0) {
  std::int64_t last = -1;
  s.run(g, value::map({{"k", value::integer(parameter)}}), {}, [&](std::span<const value> row) {
    last = row[0].as_integer();
    return true;
  });
  return last;
}

std::int64_t run_on(graph& g, std::string_view text) { return run_on(g, statement(text, g, procedure_catalog())); }

std::shared_ptr<const memory_graph> star_of_500() {
  auto g = std::make_shared<memory_graph>();
  run_on(*g, "CREATE INDEX FOR (n:Leaf) ON (n.i)");
  run_on(*g,
         "CREATE (hub:Hub) WITH hub UNWIND range(1, 500) AS i CREATE (hub)-[:T]->(:Leaf {i: i, name: 'leaf ' + i})");
  return g;
}

}  // namespace

TEST_CASE("a fork's changes reach neither its original nor another fork") {
  const auto original = star_of_500();
  const auto changed = memory_graph::fork(original);
  const auto earlier = memory_graph::fork(original);
  run_on(*changed, "MATCH (n:Leaf) WHERE n.i > 100 DETACH DELETE n");
  run_on(*changed, "MATCH (n:Leaf) SET n.i = -n.i, n:Secret");
  run_on(*changed, "CREATE INDEX FOR (n:Secret) ON (n.i)");
  constexpr std::string_view total = "MATCH (:Hub)-->(n:Leaf) WHERE n.i > -1000 RETURN sum(n.i)";
  CHECK(run_on(*changed, total) == -5050);
  CHECK(run_on(*earlier, total) == 125250);
  CHECK(run_on(*memory_graph::fork(original), total) == 125250);
  CHECK(original->find_token("Secret") == no_token);
  CHECK(original->indexes().size() == 1);
  CHECK(original->statistics("index_Leaf_i").distinct_keys == 500);
  CHECK(changed->statistics("index_Leaf_i").distinct_keys == 100);
}

TEST_CASE("threads run one statement at once, each on a fork of one graph") {
  const auto original = star_of_500();
  const procedure_catalog procedures;
  const statement shared(
      "MATCH (n:Leaf) WHERE n.i <= $k AND n.name =~ 'leaf .*' DETACH DELETE n "
      "WITH count(*) AS gone RETURN COUNT { (:Hub)-->() }",
      *original, procedures);
  std::array<std::int64_t, 4> left{};
  std::vector<std::thread> threads;
  threads.reserve(left.size());
  for (std::size_t i = 0; i < left.size(); ++i)
    threads.emplace_back(
        [&, i] { left.at(i) = run_on(*memory_graph::fork(original), shared, static_cast<std::int64_t>(100 * i)); });
  for (auto& thread : threads) thread.join();
  CHECK(left == std::array<std::int64_t, 4>{500, 400, 300, 200});
}
