// The beam, when a walk ends, and graphs that begin with an earlier one.
#include <doctest/doctest.h>

#include <algorithm>
#include <numeric>
#include <set>

#include "storage/index/product_codes.hpp"
#include "tests/unit/index/vectors.hpp"

using namespace waggle;
using namespace waggle::test;

namespace {

const std::atomic<bool> never{false};

struct outcome {
  double recall = 0;
  std::size_t distances = 0;
};

/// k 10; what is as near as the last true one counts.
outcome search_all(const graph_data& graph, const vector_block& block, const vectors& queries, const walk_bounds& bounds) {
  outcome out;
  search_scratch scratch;
  for (std::size_t i = 0; i < queries.count(); ++i) {
    const prepared_query q(block.measure, queries.at(i));
    top_k truth(10), found(10);
    scan(block, q, {}, truth);
    out.distances += search_graph(graph.view(), block, q, bounds, {}, found, scratch).distances;
    for (const auto& n : found.sorted()) out.recall += n.distance <= truth.bound();
  }
  out.recall /= 10 * static_cast<double>(queries.count());
  return out;
}

}  // namespace

TEST_CASE("keys are put in order on every instruction set") {
  std::mt19937 random(1);
  for (const auto* k : all_kernels()) {
    for (const std::size_t width : {1, 2, 15, 16, 17, 100}) {
      CAPTURE(std::string(k->name));
      CAPTURE(width);
      aligned_array<double> room(width + 2 * key_margin, std::numeric_limits<double>::lowest());
      std::set<double> all;
      for (std::uint32_t row = 0; row < 500;) {
        std::vector<double> keys(1 + random() % 20);
        for (auto& key : keys) key = beam::key_of(static_cast<float>(random() % 200) - 100, row++);
        const auto first = k->insert_keys(&room[key_margin], std::min(width, all.size()), width, keys.data(), keys.size());
        all.insert(keys.begin(), keys.end());
        REQUIRE(std::equal(&room[key_margin], &room[key_margin + std::min(width, all.size())], all.begin()));
        CHECK(first == std::min<std::size_t>(width, std::distance(all.begin(), all.find(std::ranges::min(keys)))));
      }
    }
  }
}

TEST_CASE("the rows within a bound are picked on every instruction set") {
  std::mt19937 random(2);
  for (const auto* k : all_kernels()) {
    for (std::size_t count = 0; count < 70; ++count) {
      CAPTURE(std::string(k->name));
      std::vector<float> distances(count + key_margin);
      std::vector<std::uint32_t> rows(count + key_margin);
      for (auto& distance : distances) distance = static_cast<float>(random() % 20) - 10;
      for (auto& row : rows) row = static_cast<std::uint32_t>(random() >> 1);
      for (const float bound : {-11.f, -3.f, 4.f, std::numeric_limits<float>::infinity()}) {
        std::vector<double> keys(count + key_margin), within;
        for (std::size_t i = 0; i < count; ++i)
          if (distances[i] <= bound) within.push_back(beam::key_of(distances[i], rows[i]));
        keys.resize(k->keys_within(distances.data(), rows.data(), count, bound, keys.data()));
        REQUIRE(keys == within);
      }
    }
  }
}

TEST_CASE("a wide beam keeps the nearest rows, and knows the first that is open") {
  std::mt19937 random(3);
  beam kept;
  for (const std::size_t width : {2000, 513, 600}) {
    kept.reset(width);
    std::set<neighbor> all;
    for (std::uint32_t row = 0; row < 5000;) {
      std::vector<neighbor> rows(1 + random() % 256);
      for (auto& n : rows) n = {static_cast<float>(random() % 2000) - 1000, row++};
      std::vector<double> keys;
      for (const auto& n : rows) keys.push_back(beam::key_of(n.distance, n.row));
      kept.insert(keys.data(), keys.size());
      all.insert(rows.begin(), rows.end());
      REQUIRE(kept.size() == std::min(width, all.size()));
      REQUIRE(kept.first_open() == std::min<std::size_t>(width, std::distance(all.begin(), all.find(*std::min_element(rows.begin(), rows.end())))));
      auto expected = all.begin();
      for (std::size_t i = 0; i < kept.size(); kept.mark_expanded(i++)) REQUIRE(kept[i] == *expected++);
    }
  }
}

TEST_CASE("a row is new once in a walk, in lists of any length, also after many walks") {
  std::mt19937 random(4);
  visited_set visited;
  for (std::size_t walk = 0; walk < 600; ++walk) {
    const auto rows = static_cast<std::uint32_t>(50 + walk / 10);
    visited.begin(rows);
    std::set<std::uint32_t> seen;
    for (int lists = 0; lists < 3; ++lists) {
      std::vector<std::uint32_t> list(random() % 35, no_row), fresh(list.size()), expected;
      for (auto& row : std::span(list).first(random() % (list.size() + 1)))
        if (seen.insert(row = static_cast<std::uint32_t>(random() % rows)).second) expected.push_back(row);
      fresh.resize(visited.insert_all(list.data(), list.size(), fresh.data()));
      REQUIRE(fresh == expected);
    }
  }
}

TEST_CASE("a beam gives back distances of either sign, in order") {
  constexpr float infinity = std::numeric_limits<float>::infinity();
  const std::vector<neighbor> rows{{-infinity, 0}, {-2, 9}, {-1, 3}, {-1, 0x7ffffffe}, {-1e-40f, 7}, {0, 0}, {0, 1}, {0, 0x7ffffffe}, {1e-40f, 4},
                                   {infinity, 2}, {infinity, 0x7ffffffe}};
  beam kept;
  kept.reset(rows.size());
  for (auto n = rows.rbegin(); n != rows.rend(); ++n) {
    auto key = beam::key_of(n->distance, n->row);
    kept.insert(&key, 1);
    REQUIRE(kept.first_open() == 0);
    kept.mark_expanded(0);
  }
  CHECK(kept.first_open() == rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i) CHECK(kept[i] == rows[i]);
}

TEST_CASE("a walk that ends early finds as much with fewer distances") {
  const auto set = clustered(10'000, 12, 10, 3), queries = clustered(200, 12, 10, 3, 1);
  for (const auto measure : {metric::cosine, metric::euclidean}) {
    auto block = set.block(measure);
    const auto graph = build_graph(block, {}, never).value();
    const vector_codes codes(block);
    for (const auto* by : {static_cast<const vector_codes*>(nullptr), &codes}) {
      block.codes = by;
      walk_bounds whole(200);
      whole.wanted = 200;
      const auto early = search_all(graph, block, queries, 200), late = search_all(graph, block, queries, whole);
      CHECK(early.recall >= late.recall - 0.002);
      CHECK(early.distances < late.distances * 9 / 10);
    }
  }
}

TEST_CASE("within one cluster that is tighter than codes can say, the floats are walked") {
  auto set = clustered(5000, 32, 500, 3), queries = clustered(30, 32, 500, 3, 1);
  for (float& v : std::span(set.values).first(400 * 32)) v = 1 + 0.003f * v;
  for (float& v : queries.values) v = 1 + 0.003f * v;
  set.finish();
  for (const auto measure : {metric::cosine, metric::euclidean}) {
    auto block = set.block(measure);
    const vector_codes codes(block);
    block.codes = &codes;
    CHECK(search_all(build_graph(block, {}, never).value(), block, queries, 100).recall >= 0.97);
  }
}

TEST_CASE("a graph that loses and gains rows again and again stays as good as a new one" * doctest::test_suite("full")) {
  const auto queries = clustered(200, 24, 20, 7, 99);
  for (const auto measure : all_metrics) {
    CAPTURE(int(measure));
    auto set = clustered(4000, 24, 20, 7);
    auto graph = build_graph(set.block(measure), {}, never).value();
    std::mt19937 random(2);
    for (std::uint32_t round = 1; round <= 5; ++round) {
      // Once they are of clusters that the graph does not have.
      auto next = clustered(1300, 24, 20, round == 5 ? 8 : 7, round);
      earlier_graph earlier{graph.view(), {}};
      for (std::size_t row = 0; row < set.count(); ++row) {
        earlier.rows.push_back(random() % 3 == 0 ? no_row : static_cast<std::uint32_t>(next.count()));
        if (earlier.rows.back() != no_row) next.values.insert(next.values.end(), set.at(row).begin(), set.at(row).end());
      }
      set = std::move(next);
      set.finish();
      graph = build_graph(set.block(measure), {}, never, &earlier).value();
      REQUIRE(graph_view::from_sections(graph.sections(), set.count()).has_value());
    }
    const auto block = set.block(measure);
    const auto fresh = build_graph(block, {}, never).value();
    for (const auto& asked : {queries, clustered(200, 24, 20, 8, 99)})
      CHECK(search_all(graph, block, asked, 32).recall >= search_all(fresh, block, asked, 32).recall - 0.015);
  }
}

TEST_CASE("rows of an earlier graph keep their links") {
  const auto set = clustered(2000, 8, 5, 1);
  const auto block = set.block(metric::euclidean);
  hnsw_params hasty;
  hasty.ef_construction = 16;
  const auto before = build_graph(block, hasty, never).value();
  earlier_graph earlier{before.view(), {}};
  for (std::uint32_t row = 0; row < set.count(); ++row) earlier.rows.push_back(row);
  CHECK(std::ranges::equal(build_graph(block, {}, never, &earlier)->view().level0, before.view().level0));
  CHECK_FALSE(std::ranges::equal(build_graph(block, {}, never)->view().level0, before.view().level0));
}

TEST_CASE("a narrow walk finds nearly every row by its own vector, also among many small clusters") {
  const auto set = clustered(6000, 48, 600, 3);
  const auto block = set.block(metric::euclidean);
  const auto graph = build_graph(block, {.m = 6, .ef_construction = 40}, never).value();
  search_scratch scratch;
  std::size_t lost = 0;
  for (std::uint32_t row = 0; row < set.count(); ++row) {
    const prepared_query own(block.measure, set.at(row));
    lost += walk_graph(graph.view(), exact_distances(block, own), 4, {}, scratch).nearest.front().row != row;
  }
  CHECK(lost < set.count() / 20);
}

TEST_CASE("rows of an earlier graph choose their links again when many are new, and only then") {
  const auto set = clustered(3000, 24, 5, 1);
  const auto block = set.block(metric::euclidean);
  // The first rows begin with links to the eight that follow them. The share of them that ends up with a link to the nearest of them.
  const auto know_their_nearest = [&](std::uint32_t first_rows) {
    graph_view poor{.count = first_rows, .stride = graph_view::stride_for(hnsw_params().m)};
    std::vector<std::uint32_t> links(first_rows * poor.stride, no_row), rows(first_rows);
    std::iota(rows.begin(), rows.end(), 0u);
    for (const auto row : rows)
      for (std::uint32_t i = 0; i < 8; ++i) links[row * poor.stride + i] = (row + 1 + i) % first_rows;
    poor.level0 = links;
    const earlier_graph earlier{poor, rows};
    const auto graph = build_graph(block, {}, never, &earlier).value();
    double know = 0;
    for (const auto row : rows) {
      top_k two(2);
      scan_rows(block, prepared_query(block.measure, set.at(row)), rows, two);
      know += std::count(graph.view().level0_list(row), graph.view().level0_list(row + 1), two.sorted().back().row);
    }
    return know / first_rows;
  };
  CHECK(know_their_nearest(2000) > 0.5);
  CHECK(know_their_nearest(2400) < 0.1);
}

TEST_CASE("product codes find the nearest rows, also where parts differ in width") {
  const auto set = clustered(3000, 50, 30, 5), queries = clustered(50, 50, 30, 5, 1);
  for (const auto measure : all_metrics) {
    CAPTURE(int(measure));
    auto block = set.block(measure);
    const auto stored = product_codes::encode(block, never).value();
    REQUIRE(product_codes::fits(stored, block));
    CHECK_FALSE(product_codes::fits(stored + " ", block));
    const product_codes codes(stored, block.dimension);
    CHECK(codes.row_bytes() == 13);
    const auto graph = build_graph(block, {}, never).value();
    block.codes = &codes;
    CHECK(search_all(graph, block, queries, 100).recall >= 0.97);
  }
}

TEST_CASE("product codes of rows that are all alike or huge, and of any bytes, give numbers") {
  for (const float value : {0.0f, 1.0f, 3e38f}) {
    vectors set{5, aligned_array<float>(5 * 3, value), {}};
    set.values[0] = -value;
    set.finish();
    for (const auto measure : all_metrics) {
      const auto stored = product_codes::encode(set.block(measure), never).value();
      for (const auto& bytes : {stored, std::string(stored.size(), '\xff')}) {
        const std::uint32_t rows[] = {0, 1, 2};
        float out[3];
        product_codes(bytes, 5).distances_from(prepared_query(measure, set.at(0)))->distances_to(rows, 3, out);
        for (const float distance : out) CHECK(std::isfinite(distance));
      }
      CHECK(product_codes::encode(set.block(measure), std::atomic<bool>(true)).error().code == ec::shutting_down);
    }
  }
}
