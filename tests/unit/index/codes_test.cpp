#include <doctest/doctest.h>

#include <algorithm>
#include <atomic>
#include <cmath>
#include <numeric>
#include <random>

#include "storage/index/kernels.hpp"
#include "storage/index/rotation.hpp"
#include "tests/unit/index/vectors.hpp"

using namespace waggle;
using namespace waggle::test;

namespace {

std::vector<std::uint32_t> nearest(const vector_block& block, const prepared_query& q, std::size_t k) {
  top_k best(k);
  scan(block, q, {}, best);
  std::vector<std::uint32_t> rows;
  for (const auto& n : best.sorted()) rows.push_back(n.row);
  return rows;
}

/// The part of the nearest 10 that is among the nearest 25 by codes.
double kept_by_codes(const vector_block& block, const vectors& queries) {
  const vector_codes codes(block);
  std::size_t kept = 0;
  std::vector<std::uint32_t> rows(block.count);
  for (std::uint32_t r = 0; r < rows.size(); ++r) rows[r] = r;
  std::vector<float> distances(rows.size());
  for (std::size_t i = 0; i < queries.count(); ++i) {
    const prepared_query q(block.measure, queries.at(i));
    coded_query(codes, q).distances_to(rows.data(), rows.size(), distances.data());
    top_k near(25);
    for (const auto r : rows) near.push({distances[r], r});
    const auto found = near.sorted();
    for (const auto r : nearest(block, q, 10))
      kept += std::any_of(found.begin(), found.end(), [&](const neighbor& n) { return n.row == r; });
  }
  return static_cast<double>(kept) / static_cast<double>(10 * queries.count());
}

}  // namespace

TEST_CASE("products of codes are the same integers on every instruction set") {
  std::mt19937 random(3);
  for (const std::size_t lanes : {64, 128, 192, 768, 32768}) {
    constexpr std::uint32_t count = 11;  // groups and a rest
    std::vector<std::int8_t> rows(count * lanes);
    for (auto& v : rows) v = static_cast<std::int8_t>(static_cast<int>(random() % 255) - 127);
    const int most = std::min<int>(code_query::value_max, static_cast<int>(0x7fffffff / (127 * lanes)));
    code_query query(lanes);
    query.set(0, static_cast<std::int16_t>(most));
    query.set(1, static_cast<std::int16_t>(-most));
    for (std::size_t i = 2; i < lanes; ++i)
      query.set(i, static_cast<std::int16_t>(static_cast<int>(random() % static_cast<unsigned>(2 * most + 1)) - most));
    const std::uint32_t order[count] = {6, 0, 3, 3, 5, 1, 2, 10, 9, 4, 7};
    float numbers[count];
    for (auto& number : numbers) number = static_cast<float>(random() % 100'000'000) / 7;
    float norms[count];
    for (std::size_t r = 0; r < count; ++r) {
      const auto row = std::span(rows).subspan(r * lanes, lanes);
      norms[r] = static_cast<float>(std::inner_product(row.begin(), row.end(), row.begin(), 0));
    }
    for (const auto* k : all_kernels()) {
      CAPTURE(std::string(k->name));
      CAPTURE(lanes);
      for (std::uint32_t asked = 0; asked <= count; ++asked) {
        const auto distances = [&](const code_rows& from) {
          std::vector<float> out(asked + 1, 12345);
          k->code_distances(query, from, {order, asked}, {order, asked * 7 % count}, out.data());
          CHECK(out.back() == 12345);
          return out;
        };
        const auto plain = distances({rows.data()}), added = distances({rows.data(), numbers, 0.3f}), scaled = distances({rows.data(), numbers, 1, true});
        CHECK(distances({rows.data(), norms, 0.3f, false, true}) == distances({rows.data(), norms, 0.3f}));
        for (std::uint32_t i = 0; i < asked; ++i) {
          std::int64_t products = 0;
          for (std::size_t j = 0; j < lanes; ++j) products += query.values()[j] * rows[order[i] * lanes + j];
          CHECK(plain[i] == -static_cast<float>(products));
          const volatile float weighed = 0.3f * plain[i];
          CHECK(added[i] == numbers[order[i]] + weighed);
          CHECK(scaled[i] == numbers[order[i]] * plain[i]);
        }
      }
    }
  }
}

TEST_CASE("the rows that come next change no distance") {
  const auto set = clustered(100, 200, 5, 5);
  const auto rows = std::to_array<std::uint32_t>({7, 99, 0, 3, 42, 5, 61, 18, 2, 77});
  for (const metric measure : all_metrics) {
    const vector_codes codes(set.block(measure));
    const coded_query query(codes, prepared_query(measure, set.at(1)));
    for (std::size_t count = 0; count <= rows.size(); ++count) {
      for (std::size_t next = 0; next <= rows.size(); ++next) {
        std::vector<float> alone(count), before(count);
        query.distances_to(rows.data(), count, alone.data());
        query.distances_before(rows.data(), count, std::span(rows).last(next), before.data());
        REQUIRE(before == alone);
      }
    }
  }
}

TEST_CASE("recomputed norms change no distance, also beside a zero vector") {
  auto set = clustered(vector_codes::recompute_norms_rows_min, 4, 5, 5);
  const auto rows = std::to_array<std::uint32_t>({7, 99, 0, 3, 42, 5});
  for (const float first_row : {1.0f, 0.0f}) {
    std::fill_n(set.values.begin(), set.dimension, first_row);
    set.finish();
    for (const metric measure : all_metrics) {
      const vector_codes codes(set.block(measure));
      const coded_query query(codes, prepared_query(measure, set.at(1)));
      std::vector<float> scanned(rows.size()), walked(rows.size());
      query.distances_to(rows.data(), rows.size(), scanned.data());
      query.distances_before(rows.data(), rows.size(), rows, walked.data());
      CHECK(walked == scanned);
    }
  }
}

TEST_CASE("all rows at an end of what codes can say") {
  constexpr std::size_t lanes = 768;
  std::vector<std::int8_t> rows(2 * lanes, 127);
  std::fill(rows.begin() + lanes, rows.end(), std::int8_t{-127});
  const auto most = static_cast<std::int16_t>(0x7fffffff / (127 * lanes));
  code_query query(lanes);
  for (std::size_t i = 0; i < lanes; ++i) query.set(i, most);
  const std::uint32_t order[] = {0, 1};
  for (const auto* k : all_kernels()) {
    float out[2];
    k->code_distances(query, {rows.data()}, {order, 2}, {order, 2}, out);
    CHECK(out[0] == -static_cast<float>(127 * 768 * int{most}));
    CHECK(out[1] == -out[0]);
  }
}

TEST_CASE("codes keep the nearest rows near, also of rows far from the origin and beside outliers") {
  for (const metric measure : all_metrics) {
    CAPTURE(int(measure));
    auto set = clustered(3000, 50, 30, 5);
    const auto queries = clustered(50, 50, 30, 5, 1);
    CHECK(kept_by_codes(set.block(measure), queries) >= 0.99);
    for (std::size_t i = 0; i < 3; ++i) {
      set.values[i * 977 * 50] = 1e4f;
      set.finish();
    }
    CHECK(kept_by_codes(set.block(measure), queries) >= 0.99);
  }
}

TEST_CASE("a rotation keeps lengths and products, and spreads what one dimension says") {
  for (const std::size_t dimension : {1, 2, 3, 5, 31, 32, 33, 100, 128, 255, 768}) {
    CAPTURE(dimension);
    const rotation turn(dimension);
    const auto set = clustered(2, dimension, 2, 9);
    std::vector<float> a(set.at(0).begin(), set.at(0).end()), b(set.at(1).begin(), set.at(1).end());
    turn.turn(a.data());
    turn.turn(b.data());
    for (const metric measure : {metric::euclidean, metric::dot})
      CHECK(reference_distance(measure, a, b) == doctest::Approx(reference_distance(measure, set.at(0), set.at(1))).epsilon(1e-4));
    std::vector<float> huge(dimension, 3e38f);
    turn.turn(huge.data());
    for (const float v : huge) CHECK(std::isfinite(v));
    if (dimension < 31) continue;
    for (std::size_t i = 0; i < dimension; i += 7) {
      std::vector<float> one(dimension, 0.0f);
      one[i] = 1;
      turn.turn(one.data());
      CHECK(*std::max_element(one.begin(), one.end()) < 0.5f);
    }
  }
}

TEST_CASE("a few dimensions that vary far more than the others don't cost those their precision") {
  for (const metric measure : all_metrics) {
    CAPTURE(int(measure));
    auto set = clustered(3000, 128, 30, 5), queries = clustered(50, 128, 30, 5, 1);
    for (auto* some : {&set, &queries}) {
      for (std::size_t i = 0; i < some->values.size(); ++i) some->values[i] *= i % 128 < 3 ? 15.0f : 1.0f;
      some->finish();
    }
    CHECK(kept_by_codes(set.block(measure), queries) >= 0.99);
  }
}

TEST_CASE("a walk by codes returns exact distances, and finds what a walk by floats does") {
  const std::atomic<bool> never{false};
  const auto set = clustered(6000, 40, 50, 11);
  const auto queries = clustered(100, 40, 50, 11, 1);
  for (const metric measure : all_metrics) {
    CAPTURE(int(measure));
    auto block = set.block(measure);
    const auto graph = build_graph(block, {}, never);
    REQUIRE(graph.has_value());
    const vector_codes codes(block);
    block.codes = &codes;
    search_scratch scratch;
    std::size_t found = 0;
    for (std::size_t i = 0; i < queries.count(); ++i) {
      const prepared_query q(measure, queries.at(i));
      const auto truth = nearest(block, q, 10);
      top_k best(10);
      search_graph(graph->view(), block, q, 100, {}, best, scratch);
      for (const auto& n : best.sorted()) {
        float exact = 0;
        distances_to(block, q, &n.row, 1, &exact);
        CHECK(n.distance == exact);
        found += std::count(truth.begin(), truth.end(), n.row) > 0;
      }
      top_k even(10);
      search_graph(graph->view(), block, q, 100, [](std::uint32_t row) { return row % 2 == 0; }, even, scratch);
      CHECK(even.size() == 10);
      for (const auto& n : even.sorted()) CHECK(n.row % 2 == 0);
    }
    CHECK(found >= 950);
  }
}

TEST_CASE("of many equal rows a walk by codes finds the first ones") {
  const std::atomic<bool> never{false};
  constexpr std::uint32_t places = 30, equal = 64;
  auto set = clustered(places * equal + 2000, 32, 50, 12);
  for (std::size_t i = 0; i < places * equal; ++i) std::copy_n(&set.values[i / equal * equal * 32], 32, &set.values[i * 32]);
  set.finish();
  auto block = set.block(metric::euclidean);
  const auto graph = build_graph(block, {}, never);
  REQUIRE(graph.has_value());
  const vector_codes codes(block);
  block.codes = &codes;
  search_scratch scratch;
  for (std::uint32_t first = 0; first < places * equal; first += equal) {
    top_k best(9);
    search_graph(graph->view(), block, prepared_query(metric::euclidean, set.at(first)), 100, {}, best, scratch);
    const auto found = best.sorted();
    for (std::uint32_t i = 0; i < found.size(); ++i) CHECK(found[i].row == first + i);
  }
}

TEST_CASE("codes that lose the order are known for it" * doctest::test_suite("full")) {
  const std::atomic<bool> never{false};
  const auto keeps = [&never](vectors set, metric measure) {
    set.finish();
    const auto block = set.block(measure);
    const auto graph = build_graph(block, {}, never);
    REQUIRE(graph.has_value());
    return keep_order(vector_codes(block), graph->view(), block);
  };
  for (const metric measure : all_metrics) {
    CAPTURE(int(measure));
    CHECK(keeps(clustered(5000, 32, 50, 17), measure));
    CHECK(keeps(clustered(5000, 100, 1, 18), measure));
  }
  auto uneven = clustered(5000, 16, 20, 19);
  for (std::size_t i = 0; i < uneven.values.size(); i += 16) uneven.values[i] *= 1000;
  CHECK_FALSE(keeps(std::move(uneven), metric::euclidean));
  // A few towns, and the places in them.
  auto towns = clustered(5000, 2, 20, 21);
  std::mt19937 random(4);
  std::normal_distribution<float> street(0, 0.001f);
  for (std::size_t i = 0; i < towns.values.size(); ++i) towns.values[i] = 10 * std::round(towns.values[i]) + street(random);
  CHECK_FALSE(keeps(std::move(towns), metric::euclidean));
}

TEST_CASE("a query far larger than the rows has distances, also from the row in the middle") {
  const std::vector<float> x{-2e-30f, -1e-30f, 0, 1e-30f, 2e-30f}, query{1e15f};
  const vector_codes codes({x.data(), 5, 1, nullptr, metric::euclidean});
  const std::uint32_t rows[] = {0, 1, 2, 3, 4};
  float out[5];
  coded_query(codes, prepared_query(metric::euclidean, query)).distances_to(rows, 5, out);
  for (const float distance : out) CHECK(std::isfinite(distance));
}

TEST_CASE("codes of rows that are all the same, of zeros and of one row") {
  for (const metric measure : all_metrics) {
    for (const float value : {0.0f, 1e-38f, 3e38f}) {
      const std::vector<float> x(5 * 33, value), norms(5, inverse_norm(std::span(x).first(33)));
      const vector_block block{x.data(), 5, 33, norms.data(), measure};
      const vector_codes codes(block);
      const std::uint32_t rows[] = {0, 4};
      float out[2];
      coded_query(codes, prepared_query(measure, std::span(x).first(33))).distances_to(rows, 2, out);
      CHECK(out[0] == out[1]);
    }
  }
}
