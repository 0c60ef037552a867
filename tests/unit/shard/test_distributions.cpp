// Recall at default settings on data that is unfriendly to a graph. WAGGLE_RECALL_SEED draws other data.
#include <doctest/doctest.h>

#include <array>
#include <cstdlib>

#include "vector_shard.hpp"

namespace waggle::test {
namespace {

constexpr std::uint32_t sample_dimension = 32;
constexpr std::size_t built_rows = 4400, merged_rows = 1000, query_count = 60;
constexpr std::array every_metric{metric::cosine, metric::euclidean, metric::dot};
constexpr std::array every_encoding{encoding::none, encoding::sq8, encoding::binary, encoding::pq};

enum class shape : std::uint8_t { central, clusters, sorted_clusters, zeros, huge_norms, positive };

/// `percent` of the rows have the shape, and the others are Gaussian.
struct distribution {
  std::string_view name;
  shape form;
  unsigned percent;
  float noise = 0;
  std::size_t clusters = 1;
};

constexpr auto distributions = std::to_array<distribution>({
    {"duplicates", shape::central, 1},
    {"duplicates", shape::central, 8},
    {"duplicates", shape::clusters, 50, 0, 5},
    {"duplicates", shape::central, 90},
    {"small groups of duplicates", shape::clusters, 90, 0, 110},
    {"near-duplicates", shape::central, 1, 1e-3F},
    {"near-duplicates", shape::central, 8, 1e-4F},
    {"near-duplicates", shape::clusters, 50, 1e-2F, 5},
    {"near-duplicates", shape::clusters, 90, 1e-3F},
    {"zero vectors", shape::zeros, 10},
    {"tight clusters", shape::clusters, 100, 1e-2F, 40},
    {"sorted clusters", shape::sorted_clusters, 100, 0.2F, 40},
    {"huge norms", shape::huge_norms, 1},
    {"positive values", shape::positive, 100},
});

class data_source {
 public:
  explicit data_source(const distribution& of) : of_(of), random_(seed()), centres_(gaussian(of.clusters)) {}

  vector_list gaussian(std::size_t count) {
    vector_list all(count);
    for (auto& one : all) one = around(0, 1);
    return all;
  }
  vector_list draw(std::size_t count) {
    auto all = gaussian(count);
    for (std::size_t i = 0; i < count; ++i) {
      if (random_() % 100 < of_.percent) all[i] = shaped(i * centres_.size() / count);
    }
    return all;
  }
  vector_list negated(std::size_t count) {
    auto all = draw(count);
    for (auto& one : all) std::ranges::transform(one, one.begin(), std::negate());
    return all;
  }

 private:
  static std::uint64_t seed() {
    const char* text = std::getenv("WAGGLE_RECALL_SEED");
    return text ? std::stoull(text) : 1;
  }
  std::vector<float> around(float value, float deviation) {
    return scattered(std::vector(sample_dimension, value), deviation, random_);
  }
  std::vector<float> shaped(std::size_t cluster_in_order) {
    switch (of_.form) {
      // Close to the mean, and so nearer to most rows than their neighbours are.
      case shape::central: return around(0.05F, of_.noise);
      case shape::clusters: return scattered(centres_[random_() % centres_.size()], of_.noise, random_);
      case shape::sorted_clusters: return scattered(centres_[cluster_in_order], of_.noise, random_);
      case shape::zeros: return around(0, 0);
      case shape::huge_norms: return around(0, 1000);
      case shape::positive: break;
    }
    std::vector<float> values(sample_dimension);
    for (float& value : values) value = std::uniform_real_distribution<float>()(random_);
    return values;
  }

  distribution of_;
  std::mt19937_64 random_;
  vector_list centres_;
};

struct query_set {
  std::string name;
  vector_list vectors;
  const filter* accept = nullptr;
  std::vector<float> tenth = {};
};

void check_recall(const distribution& of, metric measure, std::span<const encoding> encodings) {
  data_source source(of);
  const auto vectors = source.draw(built_rows + merged_rows);
  vector_list stored;
  for (std::size_t i = 0; i < query_count; ++i) stored.push_back(vectors[i * (built_rows / query_count - 1)]);
  const auto most = filter_of(R"({"must":[{"key":"n","range":{"lt":7}}]})");
  std::vector<query_set> sets{{"stored", stored},
                              {"similar", source.draw(query_count)},
                              {"Gaussian", source.gaussian(query_count)},
                              {"negated", source.negated(query_count)},
                              {"filtered", source.draw(query_count), &most}};
  vector_shard shard(measure, sample_dimension);
  const auto check_stage = [&](const std::string& stage, std::span<const encoding> of_stage) {
    shard.encode(of_stage.front());
    for (auto& set : sets) set.tenth = shard.tenth_scores(set.vectors, set.accept);
    for (const auto how : of_stage) {
      shard.encode(how);
      INFO(std::string(of.name), " ", of.percent, " %, metric ", int(measure), ", encoding ", int(how), ", ", stage);
      REQUIRE(shard_view::files(shard.views()).rows_in_graphs == shard.views().front()->live_count());
      for (const auto& set : sets) CHECK_MESSAGE(shard.recall(set.vectors, set.accept, set.tenth) >= 0.95, set.name);
    }
  };
  shard.add(std::span(vectors).first(built_rows));
  check_stage("built", encodings.first(1));
  shard.erase(1, built_rows, 8);
  shard.add(std::span(vectors).subspan(built_rows));
  check_stage("merged", encodings);
  shard.erase(2, built_rows, 4);
  check_stage("after deletes", encodings);
}

}  // namespace

TEST_CASE("recall: every distribution, metric and encoding" * doctest::test_suite("full")) {
  for (const auto& of : distributions) {
    for (const auto measure : every_metric) check_recall(of, measure, every_encoding);
  }
}

TEST_CASE("recall: near-duplicates") {
  check_recall({"near-duplicates", shape::central, 8, 1e-4F}, metric::euclidean, std::array{encoding::none});
  check_recall({"near-duplicates", shape::clusters, 20, 1e-2F, 2}, metric::cosine, std::array{encoding::binary});
}

TEST_CASE("recall: dot product scans only for queries unlike the rows") {
  data_source source({"positive values", shape::positive, 100});
  vector_shard shard(metric::dot, sample_dimension);
  shard.add(source.draw(built_rows));
  CHECK(shard.recall(source.negated(query_count)) >= 0.95);
  CHECK(shard.recall(source.gaussian(query_count)) >= 0.95);
  CHECK(shard.answered_by_graph(source.draw(query_count)) == query_count);
}

TEST_CASE("recall: identical vectors hide no other point, need no scan and tie by id") {
  data_source source({"duplicates", shape::central, 8});
  auto vectors = source.draw(built_rows);
  const auto repeated = source.gaussian(1).front();
  std::fill_n(vectors.begin() + 950, 60, repeated);  // too few to be left out of the graph
  vector_shard shard(metric::euclidean, sample_dimension);
  shard.add(vectors);
  shard.erase(1020, 1120, 1);
  vectors.resize(300);
  for (const auto& vector : vectors) {
    const auto found = answers_of(shard.search({.vector = vector, .limit = 10}));
    REQUIRE(found.front().score == 1);
    if (found.back().score < 1) continue;
    REQUIRE(found == answers_of(shard.search({.vector = vector, .limit = 10, .exact = true})));
  }
  CHECK(shard.answered_by_graph(vectors) >= 295);
  const auto most = filter_of(R"({"must":[{"key":"n","range":{"lt":6}}]})");
  CHECK(answers_of(shard.search({.vector = repeated, .limit = 10, .accept = &most})) ==
        answers_of(shard.search({.vector = repeated, .limit = 10, .accept = &most, .exact = true})));
}

TEST_CASE("recall: rare identical vectors are returned once each") {
  data_source source({"Gaussian", shape::central, 0});
  auto vectors = source.draw(built_rows);
  const std::vector repeated(sample_dimension, 0.05F);
  std::fill_n(vectors.begin() + 950, 70, repeated);
  vector_shard shard(metric::euclidean, sample_dimension);
  shard.add(vectors);
  CHECK(shard.answered_by_graph({repeated}) == 1);
  CHECK(answers_of(shard.search({.vector = repeated, .limit = 70})) ==
        answers_of(shard.search({.vector = repeated, .limit = 70, .exact = true})));
}

TEST_CASE("recall: the few points beside a large group of identical ones are all measured") {
  data_source source({"duplicates", shape::central, 90});
  vector_shard shard(metric::cosine, sample_dimension);
  shard.add(source.draw(built_rows + merged_rows));
  shard.erase(1, built_rows, 8);
  const auto most = filter_of(R"({"must":[{"key":"n","range":{"lt":7}}]})");
  auto vectors = source.gaussian(query_count);
  vectors.push_back(std::vector(sample_dimension, 0.05F));
  for (const auto how : every_encoding) {
    shard.encode(how);
    for (const auto& vector : vectors) {
      for (const auto* accept : {&most, static_cast<const filter*>(nullptr)}) {
        const auto found = shard.search({.vector = vector, .limit = 10, .accept = accept});
        CHECK(found.explain.distances < built_rows / 5);
        CHECK(answers_of(found) ==
              answers_of(shard.search({.vector = vector, .limit = 10, .accept = accept, .exact = true})));
      }
    }
  }
}

TEST_CASE("recall: a poor graph is scanned") {
  data_source source({"Gaussian", shape::central, 0});
  vector_shard shard(metric::euclidean, sample_dimension, {.m = 2, .ef_construction = 2});
  shard.add(source.draw(built_rows));
  CHECK(shard.recall(source.draw(query_count)) >= 0.95);
}

TEST_CASE("recall: zero vectors score 0 under cosine, as rows and as queries") {
  data_source source({"positive values", shape::positive, 100});
  const std::vector<float> zero(sample_dimension), opposed(sample_dimension, -1);
  auto vectors = source.draw(4200);
  std::fill_n(vectors.begin() + 95, 12, zero);
  vector_shard shard(metric::cosine, sample_dimension);
  shard.add(vectors);
  for (const auto how : every_encoding) {
    shard.encode(how);
    for (const auto& vector : {zero, opposed}) {
      const auto found = answers_of(shard.search({.vector = vector, .limit = 10}));
      CHECK(std::ranges::count(found, 0.0F, &model::answer::score) == 10);
      CHECK(found == answers_of(shard.search({.vector = vector, .limit = 10, .exact = true})));
    }
  }
}

}  // namespace waggle::test
