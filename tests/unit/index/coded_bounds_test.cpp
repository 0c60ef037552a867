#include "storage/index/coded_bounds.hpp"

#include <doctest/doctest.h>

#include <algorithm>

#include "tests/unit/index/vectors.hpp"

using namespace waggle;
using namespace waggle::test;

namespace {

struct bounded {
  std::size_t above = 0;     ///< rows whose bound is greater than their distance
  std::size_t in_reach = 0;  ///< rows whose bound is not beyond the tenth nearest
};

bounded bound(const vector_block& block, std::span<const float> query) {
  coded_bounds codes(block.count, block.dimension);
  for (std::size_t r = 0; r < block.count; ++r)
    codes.set(r, block.row(r), block.measure == metric::cosine ? block.inverse_norms[r] : 1.0f);
  const prepared_query q(block.measure, query);
  std::vector<float> least(block.count), exact(block.count);
  bounding_query(q).least_distances(codes, 0, block.count, least.data());
  distances_to(block, q, nullptr, block.count, exact.data());
  bounded out;
  for (std::size_t r = 0; r < block.count; ++r) out.above += least[r] > exact[r];
  std::nth_element(exact.begin(), exact.begin() + 9, exact.end());
  out.in_reach = static_cast<std::size_t>(std::count_if(least.begin(), least.end(), [&](float l) { return l <= exact[9]; }));
  return out;
}

}  // namespace

TEST_CASE("no row is nearer than its bound, and bounds leave out most rows") {
  for (const std::size_t dimension : {64, 100, 768}) {
    const auto rows = clustered(1000, dimension, 20, 5), queries = clustered(20, dimension, 20, 5, 1);
    for (const auto measure : all_metrics) {
      CAPTURE(dimension);
      CAPTURE(static_cast<int>(measure));
      std::size_t in_reach = 0;
      for (std::size_t i = 0; i < queries.count(); ++i) {
        const auto found = bound(rows.block(measure), queries.at(i));
        CHECK(found.above == 0);
        in_reach += found.in_reach;
      }
      CHECK(in_reach < 100 * queries.count());
    }
  }
}

TEST_CASE("the cosine of a subnormal row does not depend on its length") {
  const std::vector<float> query{1, 0};
  for (const float size : {0x1p-149f, 0x1p-132f, 0x1p-120f}) {
    const std::vector<float> x{3 * size, 4 * size};
    const float inverse = inverse_norm(x);
    float distance = 0;
    distances_to({x.data(), 1, 2, &inverse, metric::cosine}, prepared_query(metric::cosine, query), nullptr, 1, &distance);
    CHECK(distance == doctest::Approx(-0.6));
  }
}

TEST_CASE("bounds hold for rows and queries of any size") {
  const float sizes[] = {0, 1e-44f, 1e-38f, 1e-25f, 1e-20f, 1e-10f, 1, 1e10f, 1e18f, 1e20f, 3e38f};
  auto rows = clustered(4 * std::size(sizes), 70, 3, 7);
  for (std::size_t r = 0; r < rows.count(); ++r)
    for (std::size_t i = 0; i < rows.dimension; ++i) {
      float& v = rows.values[r * rows.dimension + i];
      v = std::clamp(v / 8, -1.0f, 1.0f) * sizes[r % std::size(sizes)];
    }
  rows.finish();
  for (const auto measure : all_metrics)
    for (std::size_t q = 0; q < rows.count(); ++q) {
      CAPTURE(static_cast<int>(measure));
      CAPTURE(q);
      CHECK(bound(rows.block(measure), rows.at(q)).above == 0);
    }
}
