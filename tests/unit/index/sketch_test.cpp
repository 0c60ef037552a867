#include <doctest/doctest.h>

#include <bit>
#include <cstring>
#include <numeric>
#include <set>

#include "storage/index/row_filter.hpp"
#include "storage/index/sketch_scan.hpp"
#include "tests/unit/index/vectors.hpp"

using namespace waggle;
using namespace waggle::test;

namespace {

constexpr float infinity = std::numeric_limits<float>::infinity();

/// Of the first `count` rows.
aligned_array<float> least_of(const sketch_query& query, const row_sketch& rows, std::size_t count) {
  aligned_array<float> least(count + sketch_rows);
  for (std::size_t row = 0; row < count; row += sketch_rows) query.least(rows, row / sketch_rows, ~std::uint64_t{0}, &least[row]);
  least.resize(count);
  return least;
}

/// The rows that a scan for the nearest has measured, in that order.
std::vector<std::uint32_t> scan_for(top_k& nearest, const coded_query& query, const sketch_query& sketch, std::size_t count, const std::uint64_t* selected) {
  std::vector<std::uint32_t> measured;
  scan_sketch(sketch, {sketch.whole(), count, selected}, nearest.k(), [&](std::span<const std::uint32_t> rows) {
    REQUIRE(rows.size() <= measured_at_once);
    float distances[measured_at_once];
    query.distances_to(rows.data(), rows.size(), distances);
    for (std::size_t i = 0; i < rows.size(); ++i) nearest.push({distances[i], rows[i]});
    measured.insert(measured.end(), rows.begin(), rows.end());
    return nearest.bound();
  });
  return measured;
}

struct sketched_figures {
  double kept;      ///< of the nearest 10 by codes
  double in_reach;  ///< of all rows
};

sketched_figures ask_sketch(const vector_block& block, const vectors& queries) {
  vector_codes codes(block);
  codes.sketch(block.measure);
  std::vector<std::uint32_t> rows(block.count);
  std::iota(rows.begin(), rows.end(), 0u);
  std::vector<float> distances(rows.size());
  double kept = 0, in_reach = 0;
  for (std::size_t i = 0; i < queries.count(); ++i) {
    const coded_query query(codes, prepared_query(block.measure, queries.at(i)));
    query.distances_to(rows.data(), rows.size(), distances.data());
    top_k nearest(10);
    for (const auto r : rows) nearest.push({distances[r], r});
    const auto sketch = query.sketched();
    REQUIRE(sketch);
    const auto least = least_of(*sketch, sketch->whole(), block.count);
    for (const float one : least) in_reach += one <= nearest.bound();
    for (const auto& n : nearest.sorted()) kept += least[n.row] <= nearest.bound();
  }
  const auto count = static_cast<double>(queries.count());
  return {kept / (10 * count), in_reach / (static_cast<double>(block.count) * count)};
}

/// A few values that are not 0, of very different sizes: a single rotation leaves patterns in those.
vectors sparse(std::size_t count, std::size_t dimension, std::uint32_t seed) {
  std::mt19937 random(seed);
  std::lognormal_distribution<float> size;
  vectors set{dimension, aligned_array<float>(count * dimension, 0.0f), {}};
  for (std::size_t i = 0; i < 3 * count; ++i) set.values[i / 3 * dimension + random() % dimension] = size(random);
  set.finish();
  return set;
}

}  // namespace

TEST_CASE("rows in reach of a sketch are the same on every instruction set") {
  std::mt19937 random(5);
  for (const std::size_t bytes : {8, 16, 24, 96, 512}) {
    sketch_tables query{aligned_array<std::uint8_t>(32 * bytes), 2, -100};
    for (auto& entry : query.entries) entry = static_cast<std::uint8_t>(sketch_tables::entry_max - random() % 4);
    aligned_array<std::uint8_t> group(sketch_rows * (bytes + 4));
    for (auto& bits : group) bits = static_cast<std::uint8_t>(random());
    float least[sketch_rows];
    for (std::size_t row = 0; row < sketch_rows; ++row) {
      // Small whole numbers: nothing is rounded.
      const auto offset = static_cast<float>(random() % 200), scale = static_cast<float>(random() % 4);
      const std::uint32_t numbers = std::bit_cast<std::uint32_t>(offset) | std::bit_cast<std::uint32_t>(scale) >> 16;
      std::memcpy(&group[sketch_rows * bytes + 4 * row], &numbers, 4);
      float sum = 0;
      for (std::size_t i = 0; i < bytes; ++i) {
        const unsigned bits = group[i * sketch_rows + sketch_place(row)];
        sum += static_cast<float>(query.entries[32 * i + (bits & 15)] + query.entries[32 * i + 16 + (bits >> 4)]);
      }
      least[row] = offset - scale * (2 * sum - 100);
    }
    for (const float bound : least) {
      std::uint64_t expected = 0;
      for (std::size_t row = 0; row < sketch_rows; ++row) expected |= std::uint64_t{least[row] <= bound} << row;
      for (const kernels* k : all_kernels()) REQUIRE_MESSAGE(k->at_most(least, bound) == expected, k->name);
    }
    for (const std::uint64_t rows : {~std::uint64_t{0}, std::uint64_t{1} << 63, std::uint64_t{1}, std::uint64_t{0x9e3779b97f4a7c15}}) {
      aligned_array<float> expected(sketch_rows);
      for (std::size_t row = 0; row < sketch_rows; ++row) expected[row] = rows >> row & 1 ? least[row] : infinity;
      for (const kernels* k : all_kernels()) {
        INFO(k->name, " with ", bytes, " bytes");
        aligned_array<float> told(sketch_rows);
        REQUIRE(k->sketch_least(query, group.data(), rows, told.data()) == std::ranges::min(expected));
        REQUIRE(told == expected);
      }
    }
  }
}

TEST_CASE("a sketch keeps the nearest rows in reach, and few others") {
  constexpr std::size_t rows = row_sketch::rows_min + 5;
  for (const std::size_t dimension : {48, 100, 128, 320})
    for (const auto measure : all_metrics) {
      CAPTURE(dimension);
      CAPTURE(measure);
      const auto dense = ask_sketch(clustered(rows, dimension, 200, 1).block(measure), clustered(50, dimension, 200, 1, 1));
      CHECK(dense.kept >= 0.995);
      CHECK(dense.in_reach < 0.1);
      CHECK(ask_sketch(sparse(rows, dimension, 2).block(measure), sparse(50, dimension, 3)).kept >= 0.99);
    }
}

TEST_CASE("an excerpt has the same rows in reach as the whole sketch") {
  const auto set = clustered(row_sketch::rows_min + 5, 100, 20, 1);
  vector_codes codes(set.block(metric::cosine));
  codes.sketch(metric::cosine);
  const coded_query query(codes, prepared_query(metric::cosine, set.at(3)));
  const auto sketch = query.sketched();
  std::vector<std::uint32_t> rows;
  for (std::uint32_t r = 0; r < set.count(); r += 1 + r * r % 7) rows.push_back(r);
  const row_sketch excerpt(sketch->whole(), rows);
  const auto of_all = least_of(*sketch, sketch->whole(), set.count()), of_excerpt = least_of(*sketch, excerpt, rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i) REQUIRE(of_excerpt[i] == of_all[rows[i]]);
}

TEST_CASE("a scan measures each selected row in reach once, and few others") {
  // More than it looks at in one stretch.
  const auto set = clustered(140'005, 64, 300, 1), queries = clustered(10, 64, 300, 1, 1);
  vector_codes codes(set.block(metric::cosine));
  codes.sketch(metric::cosine);
  std::mt19937_64 random(7);
  std::vector<std::uint64_t> half(set.count() / 64 + 1), three(half.size());
  for (auto& word : half) word = random() % 8 == 0 ? 0 : random();
  three.front() = three[1000] = three.back() = 16;
  for (const std::uint64_t* selected : std::initializer_list<const std::uint64_t*>{nullptr, half.data(), three.data()})
    for (const std::size_t count : {set.count(), std::size_t{64'064}, std::size_t{70}})
      for (const std::size_t wanted : {1, 10, 3000}) {
        INFO(count, " rows, ", wanted, " wanted");
        const auto accept = selected ? row_filter({selected, half.size()}) : row_filter();
        std::size_t in_reach = 0, all_measured = 0;
        for (std::size_t q = 0; q < queries.count(); ++q) {
          const coded_query query(codes, prepared_query(metric::cosine, queries.at(q)));
          const auto sketch = query.sketched();
          top_k nearest(wanted);
          const auto measured = scan_for(nearest, query, *sketch, count, selected);
          const std::set<std::uint32_t> once(measured.begin(), measured.end());
          REQUIRE(once.size() == measured.size());
          REQUIRE(std::ranges::all_of(once, [&](auto row) { return row < count && accept(row); }));
          const auto least = least_of(*sketch, sketch->whole(), count);
          std::size_t left_out = 0;
          accept.for_each(count, [&](std::uint32_t row) {
            if (least[row] <= nearest.bound()) ++in_reach, left_out += !once.contains(row);
          });
          REQUIRE(left_out == 0);
          all_measured += measured.size();
        }
        if (wanted == 10) CHECK(all_measured <= 1.5 * in_reach + 64 * queries.count());
      }
}

TEST_CASE("where rows vary in two directions a sketch is wrong about all of them now and then, and mostly says so" * doctest::test_suite("full")) {
  constexpr std::size_t rows = row_sketch::rows_min, dimension = 64;
  std::mt19937 random(6);
  std::normal_distribution<float> normal;
  std::size_t missed = 0, unnoticed = 0, suspected = 0, asked = 0;
  for (int plane = 0; plane < 150; ++plane) {
    const auto axes = clustered(2, dimension, 1000, static_cast<std::uint32_t>(plane));
    const auto add = [&](vectors& to, float a, float b) {
      for (std::size_t i = 0; i < dimension; ++i) to.values.push_back(a * axes.at(0)[i] + b * axes.at(1)[i]);
    };
    vectors set{dimension, {}, {}}, queries = set;
    for (std::size_t r = 0; r < rows; ++r) add(set, normal(random), normal(random));
    for (int q = 0; q < 10; ++q) add(queries, normal(random), normal(random));
    vector_codes codes(set.block(metric::euclidean));
    codes.sketch(metric::euclidean);
    for (std::size_t q = 0; q < queries.count(); ++q, ++asked) {
      const coded_query query(codes, prepared_query(metric::euclidean, queries.at(q)));
      const auto sketch = query.sketched();
      // What matches lies at a right angle to the query, or behind that.
      top_k nearest(10), found(10);
      std::uint64_t matching[rows / 64] = {};
      for (std::uint32_t r = 0; r < rows; ++r) {
        if (best_kernels().dot(set.at(r).data(), queries.at(q).data(), dimension) > 0 || set.at(r)[0] * set.at(r)[0] < 1) continue;
        neighbor n{0, r};
        query.distances_to(&r, 1, &n.distance);
        nearest.push(n);
        matching[r / 64] |= std::uint64_t{1} << r % 64;
      }
      scan_for(found, query, *sketch, rows, matching);
      const auto some = found.sorted();
      const bool whole = std::ranges::equal(nearest.sorted(), some), says_so = sketch->misjudges(some);
      missed += !whole, unnoticed += !whole && !says_so, suspected += says_so;
    }
  }
  CHECK(unnoticed < missed);
  CHECK(unnoticed < asked / 500);
  CHECK(suspected < asked / 10);
}

TEST_CASE("few rows get no sketch, nor do short ones") {
  for (const auto& set : {clustered(100, 64, 3, 1), clustered(row_sketch::rows_min, 3, 3, 1)}) {
    vector_codes codes(set.block(metric::dot));
    codes.sketch(metric::dot);
    CHECK(codes.sketch_row_bytes() == 0);
    CHECK_FALSE(coded_query(codes, prepared_query(metric::dot, set.at(0))).sketched());
  }
}
