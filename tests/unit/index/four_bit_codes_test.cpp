// Searches by 4-bit codes find what those by 8-bit codes find.
#include <doctest/doctest.h>

#include <algorithm>
#include <atomic>
#include <cmath>
#include <numeric>
#include <random>
#include <vector>

#include "tests/unit/index/vectors.hpp"

namespace waggle::test {
namespace {

// Just enough bytes for 4-bit codes, and a last cache line that is half empty.
constexpr std::size_t four_bit_rows = 7000, four_bit_dimension = 300, four_bit_queries = 100;

/// Points in 12 dimensions, projected into many and with a common offset, as embeddings are.
vectors like_embeddings(std::size_t count, std::uint32_t draw) {
  const auto inner = clustered(count, 12, 30, 7, draw), axes = clustered(13, four_bit_dimension, 13, 8);
  vectors set{four_bit_dimension, {}, {}};
  for (std::size_t row = 0; row < count; ++row)
    for (std::size_t i = 0; i < four_bit_dimension; ++i) {
      set.values.push_back(axes.at(12)[i]);
      for (std::size_t axis = 0; axis < 12; ++axis) set.values.back() += inner.at(row)[axis] * axes.at(axis)[i];
    }
  set.finish();
  return set;
}

/// Moves rows `first .. end-1` close to one of `centres` points.
void crowd(vectors& set, std::size_t first, std::size_t end, std::size_t centres) {
  const auto around = like_embeddings(centres, 9);
  for (auto row = first; row < end; ++row)
    for (std::size_t i = 0; i < set.dimension; ++i) {
      float& value = set.values[(row * set.dimension) + i];
      value = around.at(row % centres)[i] + (value / 150);
    }
  set.finish();
}

/// One graph, with and without 4-bit codes.
class coded_twice {
 public:
  coded_twice(const vectors& set, metric measure)
      : coarse(set.block(measure)),
        fine(coarse),
        graph_(build_graph(fine, {12, 50, 100}, std::atomic<bool>(false)).value()),
        coarse_codes_(coarse),
        fine_codes_(fine) {
    coarse.codes = &coarse_codes_;
    fine.codes = &fine_codes_;
    coarse_codes_.add_four_bits(graph_.view(), coarse);
  }

  bool has_four_bits() const { return coarse_codes_.bytes() > fine_codes_.bytes(); }

  double recall(const vector_block& block, const vectors& queries) const {
    search_scratch scratch;
    std::size_t hits = 0;
    for (std::size_t i = 0; i < queries.count(); ++i) {
      const prepared_query query(block.measure, queries.at(i));
      top_k truth(10), found(10);
      scan(block, query, {}, truth);
      search_graph(graph_.view(), block, query, 60, {}, found, scratch);
      const auto last = truth.bound();
      for (const auto& hit : found.sorted()) hits += hit.distance <= last ? 1 : 0;
    }
    return static_cast<double>(hits) / static_cast<double>(10 * queries.count());
  }

  /// The root mean square of the 4-bit distances' errors, as a share of the standard deviation of the distances.
  double relative_error(std::span<const float> vector) const {
    const coded_query query(coarse_codes_, prepared_query(coarse.measure, vector));
    std::vector<std::uint32_t> rows(1003);
    std::iota(rows.begin(), rows.end(), 0);
    std::vector<float> wanted(rows.size()), estimates(rows.size());
    query.distances_to(rows.data(), rows.size(), wanted.data());
    if (const auto four_bits = query.by_four_bits())
      four_bits->distances_to(rows.data(), rows.size(), estimates.data());
    const double mean = std::reduce(wanted.begin(), wanted.end(), 0.0) / static_cast<double>(rows.size());
    double errors = 0, spread = 0;
    for (const auto row : rows) {
      errors += std::pow(estimates[row] - wanted[row], 2);
      spread += std::pow(wanted[row] - mean, 2);
    }
    return std::sqrt(errors / spread);
  }

  vector_block coarse, fine;

 private:
  graph_data graph_;
  vector_codes coarse_codes_, fine_codes_;
};

}  // namespace

TEST_CASE("4-bit codes estimate the 8-bit distances, and lose no recall") {
  auto set = like_embeddings(four_bit_rows, 0);
  std::fill_n(set.values.begin() + (2000 * four_bit_dimension), 5 * four_bit_dimension, 0.0F);
  const auto queries = like_embeddings(four_bit_queries, 1);
  for (const metric measure : all_metrics) {
    CAPTURE(measure);
    // By dot product, a huge row is a candidate of many searches, and its error would rule the codes out.
    set.values[3000 * four_bit_dimension] = measure == metric::dot ? 100 : 1e18F;
    set.finish();
    const coded_twice both(set, measure);
    REQUIRE(both.has_four_bits() == four_bit_codes::is_supported());
    if (both.has_four_bits()) CHECK(both.relative_error(queries.at(0)) < 0.04);
    const double fine_recall = both.recall(both.fine, queries);
    CHECK(fine_recall > 0.9);
    CHECK(both.recall(both.coarse, queries) > fine_recall - 0.005);
  }
}

TEST_CASE("a search among rows that 4-bit codes cannot tell apart goes back to 8 bits") {
  auto set = like_embeddings(four_bit_rows, 0), queries = like_embeddings(four_bit_queries, 1);
  crowd(set, 1, 420, 1);
  crowd(queries, 0, queries.count(), 1);
  const coded_twice both(set, metric::euclidean);
  REQUIRE(both.has_four_bits() == four_bit_codes::is_supported());
  CHECK(both.recall(both.coarse, queries) > both.recall(both.fine, queries) - 0.005);
}

TEST_CASE("tight clusters get no 4-bit codes") {
  auto set = like_embeddings(four_bit_rows, 0);
  crowd(set, 0, set.count(), 10);
  CHECK_FALSE(coded_twice(set, metric::cosine).has_four_bits());
}

}  // namespace waggle::test
