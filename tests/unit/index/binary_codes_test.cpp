#include <doctest/doctest.h>

#include <algorithm>
#include <atomic>
#include <cmath>
#include <cstring>
#include <random>

#include "storage/index/binary_codes.hpp"
#include "storage/index/kernels.hpp"
#include "tests/unit/index/vectors.hpp"

using namespace waggle;
using namespace waggle::test;

TEST_CASE("sums by bits are the same integers on every instruction set") {
  std::mt19937 random(3);
  for (const std::size_t lanes : {64, 128, 192, 768, 65536}) {
    constexpr std::uint32_t count = 7;  // a group of four and a rest
    const std::size_t words = lanes / 64 + 1;
    std::vector<std::uint64_t> rows(count * words);
    std::vector<std::uint8_t> query(2 * lanes);
    for (auto& word : rows) word = std::uint64_t{random()} << 32 | random();
    for (auto& v : query) v = static_cast<std::uint8_t>(random());
    const std::uint32_t order[count] = {6, 0, 3, 3, 5, 1, 2};
    for (const auto* k : all_kernels()) {
      CAPTURE(std::string(k->name));
      CAPTURE(lanes);
      float out[count];
      k->bits_many(query.data(), lanes, rows.data(), order, count, out);
      for (std::uint32_t i = 0; i < count; ++i) {
        std::uint32_t sum = 0;
        for (std::size_t j = 0; j < lanes; ++j) sum += query[rows[order[i] * words + j / 64] >> (j % 64) & 1 ? j : lanes + j];
        CHECK(out[i] == static_cast<float>(sum));
      }
    }
  }
}

TEST_CASE("estimates by bits are right on average, and as near as they say") {
  for (const metric measure : all_metrics) {
    for (const std::size_t dimension : {20, 96, 300}) {
      CAPTURE(int(measure));
      CAPTURE(dimension);
      const auto set = clustered(2000, dimension, 30, 5), queries = clustered(20, dimension, 30, 5, 1);
      const auto block = set.block(measure);
      const binary_codes codes(block);
      CHECK(codes.bytes() < set.values.size() * sizeof(float) / 4);
      std::vector<std::uint32_t> rows(block.count);
      for (std::uint32_t r = 0; r < rows.size(); ++r) rows[r] = r;
      std::vector<float> exact(rows.size()), about(rows.size());
      double error = 0, size = 0;
      std::size_t nearer = 0;
      for (std::size_t i = 0; i < queries.count(); ++i) {
        const prepared_query q(measure, queries.at(i));
        const binary_query coded(codes, q);
        distances_to(block, q, rows.data(), rows.size(), exact.data());
        coded.distances_to(rows.data(), rows.size(), about.data());
        for (const auto r : rows) {
          error += about[r] - exact[r], size += std::fabs(about[r] - exact[r]);
          nearer += exact[r] < coded.least({about[r], r});
        }
      }
      CHECK(std::fabs(error) < 0.1 * size);
      CHECK(static_cast<double>(nearer) < 0.04 * static_cast<double>(rows.size() * queries.count()));
    }
  }
}

TEST_CASE("a walk by bits returns exact distances, and finds what a scan does" * doctest::test_suite("full")) {
  const std::atomic<bool> never{false};
  const auto set = clustered(6000, 100, 50, 11), queries = clustered(100, 100, 50, 11, 1);
  for (const metric measure : all_metrics) {
    CAPTURE(int(measure));
    auto block = set.block(measure);
    const auto graph = build_graph(block, {}, never);
    REQUIRE(graph.has_value());
    const binary_codes bits(block);
    CHECK(keep_order(bits, graph->view(), block));
    block.codes = &bits;
    search_scratch scratch;
    std::size_t found = 0;
    for (std::size_t i = 0; i < queries.count(); ++i) {
      const prepared_query q(measure, queries.at(i));
      top_k truth(10), best(10), even(10);
      scan(block, q, {}, truth);
      const auto nearest = truth.sorted();
      const auto stats = search_graph(graph->view(), block, q, 100, {}, best, scratch);
      CHECK(stats.distances > 10);
      for (const auto& n : best.sorted()) {
        float exact = 0;
        distances_to(block, q, &n.row, 1, &exact);
        CHECK(n.distance == exact);
        found += std::ranges::count(nearest, n) > 0;
      }
      search_graph(graph->view(), block, q, 100, [](std::uint32_t row) { return row % 2 == 0; }, even, scratch);
      CHECK(even.size() == 10);
      for (const auto& n : even.sorted()) CHECK(n.row % 2 == 0);
    }
    CHECK(found >= 950);
  }
}

TEST_CASE("bits that lose the order are known for it") {
  const std::atomic<bool> never{false};
  // A few towns, and the places in them.
  auto towns = clustered(5000, 64, 5, 21);
  std::mt19937 random(4);
  std::normal_distribution<float> street(0, 0.01f);
  for (std::size_t i = 0; i < towns.values.size(); ++i) towns.values[i] = 10 * std::round(towns.values[i] / 8) + street(random);
  towns.finish();
  const auto block = towns.block(metric::euclidean);
  const auto graph = build_graph(block, {}, never);
  REQUIRE(graph.has_value());
  CHECK_FALSE(keep_order(binary_codes(block), graph->view(), block));
}

TEST_CASE("bits of rows that are all the same, of zeros and of one row") {
  for (const metric measure : all_metrics) {
    for (const float value : {0.0f, 1e-38f, 3e38f}) {
      const std::vector<float> x(5 * 33, value), norms(5, inverse_norm(std::span(x).first(33)));
      const vector_block block{x.data(), 5, 33, norms.data(), measure};
      const binary_codes codes(block);
      const std::uint32_t rows[] = {0, 4};
      float out[2];
      binary_query(codes, prepared_query(measure, std::span(x).first(33))).distances_to(rows, 2, out);
      CHECK(out[0] == out[1]);
    }
  }
}

TEST_CASE("rows that are read give the distances that rows in memory do") {
  const auto set = clustered(700, 33, 5, 3), queries = clustered(3, 33, 5, 3, 1);
  struct copier final : row_reader {
    void read(const vector_block& block, const std::uint32_t* rows, std::size_t count, float* out) const override {
      for (std::size_t i = 0; i < count; ++i) std::memcpy(out + i * block.dimension, block.row(rows ? rows[i] : i), block.dimension * sizeof(float));
      floats += count * block.dimension;
    }
    mutable std::size_t floats = 0;
  };
  for (const metric measure : all_metrics) {
    const copier reader;
    auto there = set.block(measure);
    there.reader = &reader;
    for (std::size_t i = 0; i < queries.count(); ++i) {
      const prepared_query q(measure, queries.at(i));
      top_k near(20), read(20), odd(20), odd_read(20);
      const auto is_odd = [](std::uint32_t row) { return row % 2 != 0; };
      scan(set.block(measure), q, {}, near);
      scan(there, q, {}, read);
      CHECK(std::ranges::equal(near.sorted(), read.sorted()));
      scan(set.block(measure), q, is_odd, odd);
      scan(there, q, is_odd, odd_read);
      CHECK(std::ranges::equal(odd.sorted(), odd_read.sorted()));
    }
    CHECK(reader.floats == 3 * (700 + 350) * 33);
  }
}
