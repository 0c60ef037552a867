// Packed links are the same links.
#include "storage/index/packed_links.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <atomic>

#include "tests/unit/index/vectors.hpp"

using namespace waggle;
using namespace waggle::test;

TEST_CASE("packed links: every list comes back, also where the last row needs one more bit") {
  for (const std::uint32_t count : {1u, 2u, 255u, 256u, 257u, 65'535u, 65'536u, 65'537u})
    for (const std::uint32_t m : {2u, 16u, 20u}) {
      graph_view graph{.count = count, .m = m, .stride = graph_view::stride_for(m)};
      std::vector<std::uint32_t> lists(std::size_t{count} * graph.stride, no_row), list(graph.stride);
      for (std::uint32_t row = 0; row < count; ++row)  // full lists, empty ones, and all between
        for (std::uint32_t slot = 0; slot < graph.stride - row % (graph.stride + 1); ++slot)
          lists[std::size_t{row} * graph.stride + slot] = slot % 3 == row % 3 ? count - 1 : (row * 7919 + slot * 31) % count;
      graph.level0 = lists;
      const packed_links packed(graph);
      std::size_t differ = 0;
      for (std::uint32_t row = 0; row < count; ++row) {
        packed.unpack(row, list.data());
        differ += !std::equal(list.begin(), list.end(), graph.level0_list(row));
      }
      CHECK_MESSAGE(differ == 0, count, " rows, m ", m);
      CHECK(packed.bytes() <= lists.size() * 17 / 8 + 8);
    }
}

TEST_CASE("packed links: a walk goes the same way, and reads no list of level 0") {
  const auto set = clustered(5000, 16, 50, 31), queries = clustered(20, 16, 50, 31, 1);
  const auto block = set.block(metric::cosine);
  const auto built = build_graph(block, {}, std::atomic<bool>(false));
  REQUIRE(built.has_value());
  const packed_links packed(built->view());
  auto without_lists = built->view();
  without_lists.level0 = {};
  without_lists.packed = &packed;
  const auto fifth = [](std::uint32_t row) { return row % 5 == 0; };
  walk_bounds through(60);
  through.through_refused = true;
  search_scratch scratch;
  for (const auto& [bounds, accept] : {std::pair{walk_bounds(60), row_filter()}, {walk_bounds(60), row_filter(fifth)}, {through, row_filter(fifth)}})
    for (std::size_t i = 0; i < queries.count(); ++i) {
      const prepared_query q(block.measure, queries.at(i));
      top_k before(10), after(10);
      const auto distances = search_graph(built->view(), block, q, bounds, accept, before, scratch).distances;
      CHECK(search_graph(without_lists, block, q, bounds, accept, after, scratch).distances == distances);
      CHECK(after.sorted().size() == 10);
      CHECK(std::ranges::equal(before.sorted(), after.sorted()));
    }
}
