#include "storage/index/batch_scan.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <random>

namespace waggle {
namespace {

void check_batch_scan(metric measure, float mean, float deviation) {
  constexpr std::uint32_t rows = 700, width = 19, query_count = 9;
  std::mt19937 random(static_cast<unsigned>(measure));
  std::vector<float> values(rows * width), norms(rows);
  for (float& value : values) value = std::normal_distribution(mean, deviation)(random);
  vector_block block{.data = values.data(), .count = rows, .dimension = width, .measure = measure};
  for (std::uint32_t row = 0; row < rows; ++row) norms[row] = inverse_norm({block.row(row), width});
  block.inverse_norms = norms.data();

  std::vector<prepared_query> queries;
  std::vector<top_k> found(query_count, top_k(10));
  std::vector<batch_query> batch;
  queries.reserve(query_count);
  batch.reserve(query_count);
  for (std::uint32_t row = 0; row < query_count; ++row) {
    batch.push_back({&queries.emplace_back(measure, std::span(block.row(row), width)), row, &found[row]});
  }
  const auto skipped = [](std::uint32_t row) { return row % 5 == 0; };
  scan_batch(block, batch, row_predicate(skipped));

  for (const auto& one : batch) {
    top_k expected(10);
    for (std::uint32_t row = 0; row < rows; ++row) {
      float distance = 0;
      distances_to(block, *one.query, &row, 1, &distance);
      if (row != one.without && !skipped(row)) expected.push({distance, row});
    }
    CHECK(std::ranges::equal(one.nearest->sorted(), expected.sorted(), {}, &neighbor::row, &neighbor::row));
  }
}

}  // namespace

TEST_CASE("batch scan: equals one scan per query, also where a matrix product cancels, underflows or overflows") {
  for (const auto measure : {metric::cosine, metric::euclidean, metric::dot}) {
    CAPTURE(static_cast<int>(measure));
    check_batch_scan(measure, 0, 1);
    check_batch_scan(measure, 1000, 1e-3F);
    check_batch_scan(measure, 0, 1e-22F);
    check_batch_scan(measure, 1e19F, 1e17F);
  }
}

}  // namespace waggle
