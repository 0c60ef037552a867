// What a search over many paged segments finds, and how many vectors it reads for that (ADR 0122).
#include <doctest/doctest.h>

#include <random>

#include "paged_world.hpp"

namespace waggle::test {
namespace {

constexpr std::uint32_t dimension = 256, true_dimension = 16, segment_rows = 1000, segments = 8;
constexpr std::uint32_t all_rows = segments * segment_rows;

enum class layout : std::uint8_t { mixed, topic_by_segment, near_duplicates };

/// Vectors of few true dimensions, as embeddings are.
class embedding_source {
 public:
  explicit embedding_source(std::uint64_t seed)
      : random_(seed), basis_(noise(std::size_t{true_dimension} * dimension)) {}

  std::vector<float> noise(std::size_t size) {
    std::vector<float> values(size);
    for (auto& value : values) value = normal_(random_);
    return values;
  }
  std::vector<float> around(std::span<const float> centre, float radius) {
    std::vector<float> vector(centre.begin(), centre.end());
    const auto weights = noise(true_dimension);
    for (std::size_t i = 0; i < basis_.size(); ++i)
      vector[i % dimension] += radius * weights[i / dimension] * basis_[i];
    return vector;
  }

 private:
  std::mt19937_64 random_;
  std::normal_distribution<float> normal_;
  std::vector<float> basis_;
};

struct searched_shard {
  searched_shard(metric measure, layout rows) : truth(measure), core(config_of(measure)) {
    row_source_of_chance chance(3, dimension);
    std::vector<float> centre(dimension);
    for (std::uint32_t i = 0; i < all_rows; ++i) {
      if (rows == layout::topic_by_segment && i % segment_rows == 0) centre = source.around(origin, 1);
      auto made = chance.make(i + 1, "id-" + std::to_string(i));
      const bool is_copy = rows == layout::near_duplicates && i % 4 == 3;
      made.data.vector = is_copy ? source.around(vector_of(0), 0.01F) : source.around(centre, 1);
      truth.rows[made.data.id.str()] = made;
      REQUIRE(core.insert(std::move(made)).has_value());
    }
    core.freeze();
    build_all(core);
    REQUIRE(core.open_files().size() == segments);
  }

  shard_config config_of(metric measure) const {
    shard_config config{key_of(1), measure, dimension, {}, encoding::binary, world.directory, {}};
    config.bounds.seal_rows = config.bounds.segment_rows_max = config.bounds.graph_rows_min = segment_rows;
    config.blocks = world.cache;
    return config;
  }
  const std::vector<float>& vector_of(std::uint32_t number) const {
    return truth.rows.at("id-" + std::to_string(number)).data.vector;
  }

  struct outcome {
    double recall = 0, vectors_read = 0;
  };
  /// The means over queries at this distance from stored points.
  outcome search(const filter* accept, float radius = 0.5F, std::size_t limit = 10) {
    constexpr std::uint32_t queries = 40;
    // A block holds four vectors, and one in four lies in two blocks.
    constexpr double blocks_per_vector = 1.25;
    const auto view = core.publish();
    if (accept != nullptr) static_cast<void>(view->count(accept));
    outcome mean;
    for (std::uint32_t i = 0; i < queries; ++i) {
      const auto query = source.around(vector_of(i * (all_rows / queries - 1)), radius);
      const auto before = world.cache->hits + world.cache->misses;
      const auto found =
          answers_of(view->search({.vector = query, .limit = limit, .accept = accept, .vectors = false}));
      mean.vectors_read += static_cast<double>(world.cache->hits + world.cache->misses - before) / blocks_per_vector;
      const auto wanted = truth.search(query, limit, accept);
      REQUIRE(found.size() == wanted.size());
      const auto is_hit = [&](const model::answer& one) {
        return one.score >= wanted.back().score - 1e-6F * std::fabs(wanted.back().score);
      };
      mean.recall += static_cast<double>(std::ranges::count_if(found, is_hit)) / static_cast<double>(wanted.size());
    }
    return {mean.recall / queries, mean.vectors_read / queries};
  }

  const std::vector<float> origin = std::vector<float>(dimension);
  embedding_source source{dimension};
  disk_world world;
  model truth;
  shard_core core;
};

filter n_below(int limit) {
  return filter_of(R"({"must":[{"key":"n","range":{"lt":)" + std::to_string(limit) + "}}]}");
}

TEST_CASE("a search over many paged segments reads few vectors, with or without a filter") {
  for (const auto measure : {metric::cosine, metric::euclidean, metric::dot}) {
    CAPTURE(measure);
    searched_shard shard(measure, layout::mixed);
    const auto half = n_below(5000), tenth = n_below(1000);
    for (const auto* accept : {static_cast<const filter*>(nullptr), &half, &tenth}) {
      const auto found = shard.search(accept);
      CHECK(found.recall >= 0.98);
      CHECK(found.vectors_read < 100);
    }
    // So far away the graphs are given up, and the codes are scanned with a wide margin.
    const auto distant = shard.search(nullptr, 50);
    CHECK(distant.recall >= 0.98);
    CHECK(distant.vectors_read < all_rows / 20);
    const auto narrow = n_below(50);
    CHECK(shard.search(&narrow).recall == 1);
  }
}

TEST_CASE("a search over many paged segments finds neighbours that share a segment, or hide among near-duplicates") {
  for (const auto rows : {layout::topic_by_segment, layout::near_duplicates}) {
    CAPTURE(rows);
    searched_shard shard(metric::cosine, rows);
    const auto half = n_below(5000);
    CHECK(shard.search(nullptr).recall >= 0.98);
    CHECK(shard.search(&half).recall >= 0.98);
    CHECK(shard.search(nullptr, 0.5F, 300).recall >= 0.98);
  }
}

}  // namespace
}  // namespace waggle::test
