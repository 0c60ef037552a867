// Graph builds by partition, and their parts, against distances computed in double precision.
#include <doctest/doctest.h>
#include <hwy/targets.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cmath>
#include <numeric>
#include <vector>

#include "storage/index/link_candidates.hpp"
#include "storage/index/spare_cores.hpp"
#include "tests/unit/index/vectors.hpp"

namespace waggle::test {
namespace {

constexpr std::array four_metrics{metric::cosine, metric::euclidean, metric::dot, metric::manhattan};
const std::atomic<bool> not_cancelled{false};

std::vector<std::uint32_t> rows_below(std::size_t count) {
  std::vector<std::uint32_t> rows(count);
  std::iota(rows.begin(), rows.end(), 0U);
  return rows;
}

/// In the units of a panel.
double true_distance(metric measure, std::span<const float> a, std::span<const float> b) {
  if (measure == metric::cosine) return 2 + (2 * reference_distance(measure, a, b));
  if (measure != metric::manhattan) return reference_distance(measure, a, b);
  double sum = 0;
  for (std::size_t i = 0; i < a.size(); ++i) sum += std::abs(double{a[i]} - b[i]);
  return sum;
}

std::vector<double> least_distances(const vectors& set, metric measure, std::span<const float> query, std::size_t k) {
  std::vector<double> all(set.count()), least(std::min(k, set.count()));
  for (std::size_t row = 0; row < all.size(); ++row) all[row] = true_distance(measure, query, set.at(row));
  std::ranges::partial_sort_copy(all, least);
  return least;
}

void check_panel(const vectors& set, const vectors& queries, metric measure) {
  constexpr std::size_t k = 5;
  distance_panel panel(not_cancelled);
  panel.pack(set.block(measure), rows_below(set.count()), measure);
  std::vector found(queries.count(), std::vector<neighbor>(k, {0, no_row}));
  panel.search(queries.block(measure), rows_below(queries.count()), [&](std::size_t i) { return std::span(found[i]); });
  for (std::size_t q = 0; q < queries.count(); ++q) {
    const auto least = least_distances(set, measure, queries.at(q), k);
    std::erase(found[q], neighbor{0, no_row});
    REQUIRE(found[q].size() == least.size());
    for (std::size_t i = 0; i < least.size(); ++i) {
      const auto expected = doctest::Approx(least[i]).epsilon(1e-3);
      REQUIRE(found[q][i].distance == expected);
      REQUIRE(true_distance(measure, queries.at(q), set.at(found[q][i].row)) == expected);
    }
  }
}

double graph_recall(const graph_data& graph, const vectors& set, metric measure, const vectors& queries) {
  search_scratch scratch;
  double hits = 0;
  for (std::size_t q = 0; q < queries.count(); ++q) {
    const auto query = queries.at(q);
    const double tenth = least_distances(set, measure, query, 10).back();
    top_k found(10);
    search_graph(graph.view(), set.block(measure), prepared_query(measure, query), 64, {}, found, scratch);
    for (const auto& hit : found.sorted()) hits += true_distance(measure, query, set.at(hit.row)) <= tenth ? 1 : 0;
  }
  return hits / static_cast<double>(10 * queries.count());
}

/// The share of some rows' ten nearest that are among their candidates.
double candidate_recall(const vectors& set, std::uint32_t ef_construction) {
  const auto block = set.block(metric::euclidean);
  link_candidates candidates(block, rows_below(set.count()), {16, ef_construction}, not_cancelled);
  auto rows = rows_below(set.count());
  rows.erase(rows.begin(), rows.end() - 40);  // the first rows seed the centroids, and would be too easy
  REQUIRE(candidates.search_batch(rows).size() == rows.size());
  std::vector<neighbor> found;
  double hits = 0;
  for (const auto row : rows) {
    const double tenth = least_distances(set, block.measure, set.at(row), 10).back();
    candidates.candidates_of(row - rows.front(), found);
    for (const auto& one : found) hits += true_distance(block.measure, set.at(row), set.at(one.row)) <= tenth ? 1 : 0;
  }
  return hits / static_cast<double>(10 * rows.size());
}

}  // namespace

TEST_CASE("a panel finds the nearest rows for every shape, metric and instruction set") {
  for (const auto target : hwy::SupportedAndGeneratedTargets()) {
    hwy::SetSupportedTargetsForTest(target);
    for (const metric measure : four_metrics)
      for (const std::size_t rows : {1, 16, 17, 48, 75, 1024})
        for (const std::size_t dimension : {1, 3, 37})
          check_panel(clustered(rows, dimension, 3, 1), clustered(11, dimension, 3, 1, 1), measure);
  }
  hwy::SetSupportedTargetsForTest(0);
}

TEST_CASE("a panel tells rows apart that are far from the origin and beside an outlier") {
  auto set = clustered(200, 16, 1, 1), queries = clustered(20, 16, 1, 1, 1);
  for (float& value : set.values) value += 1e5F;
  for (float& value : queries.values) value += 1e5F;
  set.values.front() = 1e12F;
  check_panel(set, queries, metric::euclidean);
}

TEST_CASE("a partition has each row in one small cell, also if rows are equal or overflow") {
  for (const float scale : {1.0F, 0.0F, 4e37F}) {
    auto set = clustered(1500, 7, 5, 2);
    for (float& value : set.values) value *= scale;
    set.finish();
    for (const metric measure : four_metrics) {
      const auto block = set.block(measure);
      const row_partition partition(block, rows_below(block.count), not_cancelled);
      for (const auto& cell : partition.cells())
        REQUIRE((!cell.empty() && cell.size() <= row_partition::cell_rows_max));
      auto rows = partition.rows_by_cell();
      std::ranges::sort(rows);
      CHECK(rows == rows_below(block.count));
      const auto graph = build_graph(block, {}, not_cancelled).value();
      CHECK(graph_view::from_sections(graph.sections(), block.count).has_value());
    }
  }
}

TEST_CASE("candidates include the nearest rows among more cells than a panel holds") {
  CHECK(candidate_recall(clustered(200'000, 6, 30, 3), 200) >= 0.97);
}

TEST_CASE("a larger ef_construction finds more of the nearest rows") {
  const auto set = clustered(10'000, 32, 1, 4);
  CHECK(candidate_recall(set, 16) < 0.75);
  CHECK(candidate_recall(set, 200) > 0.85);
  CHECK(candidate_recall(set, 800) > 0.95);
}

TEST_CASE("a build by partition connects clusters that are larger than a cell") {
  const auto set = clustered(6000, 24, 10, 5), queries = clustered(60, 24, 10, 5, 1);
  REQUIRE(link_candidates::is_cheaper(set.count(), set.count(), set.dimension));
  for (const metric measure : four_metrics) {
    const auto graph = build_graph(set.block(measure), {}, not_cancelled).value();
    CHECK(graph_recall(graph, set, measure, queries) >= 0.98);
  }
}

TEST_CASE("a merge links new clusters by insertion or by partition, the same on any number of cores") {
  constexpr auto measure = metric::euclidean;
  const auto first = clustered(5000, 24, 10, 6);
  const auto before = build_graph(first.block(measure), {}, not_cancelled).value();
  const earlier_graph earlier{before.view(), rows_below(first.count())};
  for (const std::size_t added : {400, 1200}) {
    auto set = first;
    for (const auto& more : {clustered(added / 2, 24, 3, 7), clustered(added / 2, 24, 10, 6, 2)})
      set.values.insert(set.values.end(), more.values.begin(), more.values.end());
    set.finish();
    REQUIRE(link_candidates::is_cheaper(added, set.count(), set.dimension) == (added == 1200));
    const auto graph = build_graph(set.block(measure), {}, not_cancelled, &earlier).value();
    CHECK(graph_recall(graph, set, measure, clustered(60, 24, 10, 6, 1)) >= 0.98);
    CHECK(graph_recall(graph, set, measure, clustered(60, 24, 3, 7, 1)) >= 0.98);
    const spare_cores helpers(3);
    const auto parallel = build_graph(set.block(measure), {}, not_cancelled, &earlier).value();
    CHECK(std::ranges::equal(parallel.view().level0, graph.view().level0));
  }
}

TEST_CASE("a cancelled partition yields no candidates") {
  const auto set = clustered(5000, 8, 5, 8);
  const auto block = set.block(metric::cosine);
  const auto rows = rows_below(block.count);
  for (const bool from_the_start : {true, false}) {
    std::atomic<bool> cancel = from_the_start;
    link_candidates candidates(block, rows, {}, cancel);
    cancel = true;
    candidates.search_batch(rows);
    std::vector<neighbor> found;
    candidates.candidates_of(0, found);
    CHECK(found.empty());
  }
}

}  // namespace waggle::test
