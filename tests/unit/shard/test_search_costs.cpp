// A search computes as many distances as its query needs. Answers are compared with a brute-force model.
#include "tests/unit/shard/searched_shard.hpp"
#include "tests/unit/shard/vector_shard.hpp"

namespace waggle::test {
namespace {

constexpr std::uint32_t cost_dimension = 64;

/// Gaussian in the first `varying` dimensions, around `centre` in all.
vector_list gaussian_points(std::size_t count, std::size_t varying, float centre, std::uint64_t seed) {
  std::mt19937_64 random(seed);
  vector_list points(count);
  for (auto& point : points) {
    point = scattered(std::vector(varying, centre), 1, random);
    point.resize(cost_dimension, centre);
  }
  return points;
}

/// Shards with one graph each, searched as one collection. Under dot product, the rows are normalized.
class several_graphs {
 public:
  struct outcome {
    double recall = 0, expanded = 0;
  };

  explicit several_graphs(metric measure) : measure_(measure), truth_(measure) {}

  void add(const vector_list& points) {
    auto& shard = *shards_.emplace_back(std::make_unique<shard_and_model>(measure_, cost_dimension, 1000));
    shard.core.set_hnsw({});
    for (const auto& point : points) {
      row next;
      next.seq = seq_no(++shard.seq);
      next.data.id = point_id::trusted("p" + std::to_string(truth_.rows.size()), false);
      next.data.vector = point;
      if (measure_ == metric::dot)
        for (const float scale = inverse_norm(point); float& value : next.data.vector) value *= scale;
      truth_.rows[next.data.id.str()] = next;
      shard.insert(std::move(next));
    }
    shard.core.freeze();
    build_all(shard.core);
    views_.push_back(shard.core.publish());
  }

  /// Means over the queries.
  outcome search(const vector_list& queries, std::size_t ef = 0) const {
    outcome sum;
    for (const auto& query : queries) {
      const auto hits = shard_view::search(views_, {.vector = query, .limit = 10, .ef = ef});
      REQUIRE(hits->explain.graphs_walked == views_.size());
      sum.recall += recall(answers_of(hits), truth_.search(query, 10, nullptr));
      sum.expanded += static_cast<double>(hits->explain.visited_nodes);
    }
    const auto count = static_cast<double>(queries.size());
    return {sum.recall / count, sum.expanded / count};
  }

 private:
  metric measure_;
  model truth_;
  std::vector<std::unique_ptr<shard_and_model>> shards_;
  std::vector<shard_view::view_ptr> views_;
};

}  // namespace

TEST_CASE("search cost: the default width follows the query, and a requested one does not") {
  several_graphs graphs(metric::euclidean);
  graphs.add(gaussian_points(4000, 24, 0, 1));
  const auto usual = gaussian_points(60, 24, 0, 2);
  // The other dimensions add the same to every distance, so the rows seem equally near.
  const auto unusual = gaussian_points(60, cost_dimension, 0, 3);
  const auto narrow = graphs.search(usual), wide = graphs.search(unusual);
  CHECK(narrow.recall >= 0.98);
  CHECK(wide.recall >= 0.99);
  CHECK(narrow.expanded < 0.9 * graphs.search(usual, 100).expanded);
  CHECK(wide.expanded > 1.3 * graphs.search(unusual, 100).expanded);
}

TEST_CASE("search cost: a later graph is searched narrowly unless it has the nearest rows") {
  for (const auto measure : {metric::cosine, metric::euclidean, metric::dot}) {
    CAPTURE(measure);
    const auto first = gaussian_points(2000, 32, 1, 1), second = gaussian_points(2000, 32, -1, 2);
    several_graphs graphs(measure);
    graphs.add(first);
    const auto near_first = gaussian_points(60, 32, 1, 3);
    const auto alone = graphs.search(near_first);
    graphs.add(second);
    const auto both = graphs.search(near_first);
    CHECK(both.recall == alone.recall);
    CHECK(both.expanded - alone.expanded < 80);
    CHECK(graphs.search(gaussian_points(60, 32, -1, 4)).recall >= 0.98);
    CHECK(graphs.search(gaussian_points(60, 32, 0, 5)).recall >= 0.98);
  }
}

TEST_CASE("search cost: no search stops early among normalized rows that their codes cannot order") {
  auto points = gaussian_points(3000, 32, 0, 1);
  std::mt19937_64 random(points.size());
  for (std::size_t i = 10; i < points.size(); i += 10) points[i] = scattered(points[0], 0.02F, random);
  vector_list queries(60);
  for (auto& query : queries) query = scattered(points[0], 0.02F, random);
  several_graphs graphs(metric::dot);
  graphs.add(points);
  CHECK(graphs.search(queries).recall >= 0.98);
}

TEST_CASE("search cost: without a graph, a filter's matches are searched exactly and no payload is read") {
  constexpr std::size_t rows = 3000;
  shard_and_model shard(metric::cosine, cost_dimension, 2 * rows);
  for (const auto& point : gaussian_points(rows, cost_dimension, 0, 1)) {
    const auto n = std::to_string(shard.seq * 997 % rows);
    auto next = shard.chance.make(++shard.seq, "p" + n);
    next.data.vector = point;
    next.data.payload = "{\"n\":" + n + "}";
    shard.insert(std::move(next));
  }
  for (const bool sealed : {false, true}) {
    if (sealed) {
      shard.core.freeze();
      build_all(shard.core);
    }
    for (std::size_t n = sealed ? 1 : 2; n < rows; n += 9) shard.erase("p" + std::to_string(n));
    const auto view = shard.core.publish();
    for (const std::size_t below : {0, 5, 30, 900, 2000}) {
      INFO("sealed ", sealed, ", n below ", below);
      const auto accept = filter_of(R"({"must":[{"key":"n","range":{"lt":)" + std::to_string(below) + "}}]}");
      const auto matches = view->count(&accept);
      for (const auto& query : gaussian_points(5, cost_dimension, 0, 2)) {
        const auto hits = view->search(query_for(query, 10, &accept));
        CHECK(answers_of(hits) == shard.truth.search(query, 10, &accept));
        CHECK(hits->explain.filter_evaluations == 0);
        if (below < rows / 2) CHECK(hits->explain.distances == matches);
      }
    }
  }
}

}  // namespace waggle::test
