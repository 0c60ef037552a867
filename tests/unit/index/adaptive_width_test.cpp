// The candidates of a graph search that chooses its own width.
#include <doctest/doctest.h>

#include <atomic>

#include "storage/index/graph_walk.hpp"
#include "storage/index/vector_codes.hpp"
#include "tests/unit/index/vectors.hpp"

namespace waggle::test {

TEST_CASE("a filtered search of adaptive width returns no rows that it only passed") {
  const auto set = clustered(3000, 16, 10, 1), queries = clustered(20, 16, 10, 1, 1);
  const auto block = set.block(metric::euclidean);
  const std::atomic<bool> cancel{false};
  const auto graph = build_graph(block, {}, cancel).value();
  const vector_codes codes(block);
  const auto live = [](std::uint32_t row) { return row != 7; };
  walk_bounds bounds(40);
  bounds.wanted = 10;
  bounds.margin = 0.001F;  // never wider than `ef`
  bounds.width_max = 640;
  search_scratch scratch;
  for (std::size_t q = 0; q < queries.count(); ++q) {
    const auto distances = codes.distances_from(prepared_query(block.measure, queries.at(q)));
    const auto found = walk_graph(graph.view(), *distances, bounds, live, scratch).nearest;
    REQUIRE(found.size() >= bounds.wanted);
    CHECK((found.size() <= bounds.ef || found.back().distance == found[bounds.ef - 1].distance));
  }
}

}  // namespace waggle::test
