// Searching views with filters: at every selectivity, near the query and far from it.
#include <random>

#include "base/work_limit.hpp"
#include "searched_shard.hpp"
#include "storage/shard/sketch_excerpts.hpp"

namespace waggle::test {

TEST_CASE("filtered search returns exactly min(limit, matches) at every selectivity") {
  constexpr std::size_t rows = 10'000;
  for (const auto measure : {metric::cosine, metric::euclidean}) {
    shard_and_model s(measure, 8, 1000);
    fill_graph(s, rows);
    const auto view = s.core.publish();
    REQUIRE(view->parts().front().rows->file() != nullptr);
    REQUIRE(view->parts().front().rows->file()->graph() != nullptr);
    CHECK(shard_view::together_max(std::span(&view, 1)) == 1);
    for (const std::size_t matches : {5000, 1000, 100, 10, 1, 0}) {
      // Contiguous in n, so unrelated to the vectors.
      const auto accept = filter_of("{\"must\":[{\"key\":\"n\",\"range\":{\"lt\":" + std::to_string(matches) + "}}]}");
      double sum = 0;
      constexpr int queries = 10;
      for (int i = 0; i < queries; ++i) {
        const auto query = s.chance.smooth_vector();
        for (const std::size_t limit : {1, 10, 50, 1000}) {
          const auto hits = view->search(query_for(query, limit, &accept));
          REQUIRE(hits.has_value());
          CAPTURE(matches);
          CAPTURE(limit);
          REQUIRE(hits->hits.size() == std::min(limit, matches));
          check_order(*hits);
          for (const auto& hit : hits->hits) REQUIRE(accept.matches(hit.row.id, hit.row.payload, false));
          if (limit == 10) sum += recall(answers_of(*hits), s.truth.search(query, limit, &accept));
        }
      }
      CHECK_MESSAGE(sum / queries >= 0.9, "recall at ", matches, " matches: ", sum / queries);
    }
  }
}

TEST_CASE("a scan by codes for many rows loses none, also of the last that it reads") {
  shard_and_model s(metric::euclidean, 8, 1000);
  fill_graph(s, 10'000);
  const auto view = s.core.publish();
  for (int matches = 4100; matches < 4400; matches += 15) {  // so that some last batch is small
    const auto first = filter_of(R"({"must":[{"key":"n","range":{"lt":)" + std::to_string(matches) + "}}]}");
    while (!view->parts().front().rows->file()->values().select(first)) continue;  // until the values are collected
    const auto query = s.chance.smooth_vector();
    const auto hits = view->search(query_for(query, 1000, &first));
    CHECK(hits->explain.graphs_walked == 0);
    CHECK(recall(answers_of(hits), s.truth.search(query, 1000, &first)) == 1);
  }
}

TEST_CASE("a filter that has to do with the vectors is answered in full") {
  // Matches lie on the side away from the query: a walk near the query meets none of them.
  shard_and_model s(metric::euclidean, 4, 1000);
  for (std::size_t n = 0; n < 6000; ++n) {
    auto r = s.chance.make(++s.seq, "p" + std::to_string(n));
    r.data.vector = s.chance.smooth_vector();
    r.data.vector[0] += n % 2 == 0 ? 0.0f : 1000.0f;
    r.data.payload = n % 2 == 0 ? R"({"side":"near"})" : R"({"side":"far"})";
    s.insert(std::move(r));
  }
  s.core.freeze();
  build_all(s.core);
  const auto view = s.core.publish();
  const auto far = filter_of(R"({"must":[{"key":"side","match":{"value":"far"}}]})");
  const std::vector<float> query{0, 0, 0, 0};
  auto narrow = query_for(query, 5, &far);
  narrow.ef = 5;
  const system_clock time;
  narrow.time = &time;
  const auto hits = view->search(narrow);
  REQUIRE(hits.has_value());
  CHECK(answers_of(*hits) == s.truth.search(query, 5, &far));
  CHECK(hits->explain.walks_abandoned == 1);
  REQUIRE(hits->explain.runs.size() == 1);
  CHECK(hits->explain.runs.front().plan == "walk_then_scan");
  CHECK(hits->explain.runs.front().rows == 6000);
  CHECK(hits->explain.runs.front().matches == 3000);
}

TEST_CASE("of many matches far from the query few get a distance, and the nearest are found" * doctest::test_suite("full")) {
  constexpr std::size_t rows = 20'000, dimension = 128, topics = 400;
  for (const auto measure : {metric::cosine, metric::euclidean, metric::dot}) {
    shard_and_model s(measure, dimension, 1000);
    std::mt19937 random(4);
    std::normal_distribution<float> normal;
    std::vector<float> centres(topics * dimension);
    for (float& v : centres) v = normal(random);
    const auto draw = [&](float side) {
      std::vector<float> x(dimension);
      const auto topic = random() % topics;
      for (std::size_t i = 0; i < dimension; ++i) x[i] = centres[topic * dimension + i] + normal(random) / 2 + (i < 64 ? side : 0);
      return x;
    };
    for (std::size_t n = 0; n < rows; ++n) {
      auto r = s.chance.make(++s.seq, "p" + std::to_string(n));
      r.data.vector = draw(n % 2 == 0 ? 1.2f : -1.2f);
      r.data.payload = n % 2 == 0 ? R"({"side":"near"})" : R"({"side":"far"})";
      s.insert(std::move(r));
    }
    s.core.freeze();
    build_all(s.core);
    for (std::size_t n = 1; n < rows; n += 14) s.erase("p" + std::to_string(n));
    const auto view = s.core.publish();
    const auto far = filter_of(R"({"must":[{"key":"side","match":{"value":"far"}}]})");
    // The first round reads the whole sketch, the second an excerpt.
    for (const bool has_excerpt : {false, true}) {
      constexpr int queries = sketch_excerpts::scans_min;
      double found = 0, distances = 0;
      for (int i = 0; i < queries; ++i) {
        CHECK((view->parts().front().rows->excerpts()->bytes() != 0) == has_excerpt);
        const auto query = draw(1.2f);
        const auto hits = view->search(query_for(query, 10, &far));
        found += recall(answers_of(hits), s.truth.search(query, 10, &far));
        distances += static_cast<double>(hits->explain.distances);
      }
      CAPTURE(measure);
      CHECK(found / queries >= 0.99);
      CHECK(distances / queries < rows / 2 / 2);
    }
  }
}

TEST_CASE("by dot product, matches that are closer together than codes can say are found all the same") {
  shard_and_model s(metric::dot, 64, 1000);
  std::mt19937 random(4);
  std::normal_distribution<float> normal;
  const auto draw = [&](float around, float by) {
    std::vector<float> x(64);
    for (float& v : x) v = around + by * normal(random);
    return x;
  };
  for (std::size_t n = 0; n < 9000; ++n) {
    auto r = s.chance.make(++s.seq, "p" + std::to_string(n));
    r.data.vector = n % 3 == 1 ? draw(0, 0.001f) : draw(1, 1);
    r.data.payload = "{\"n\":" + std::to_string(n % 3) + "}";
    s.insert(std::move(r));
  }
  s.core.freeze();
  build_all(s.core);
  const auto view = s.core.publish();
  REQUIRE(view->parts().front().rows->file()->vectors().codes);
  const auto third = filter_of(R"({"must":[{"key":"n","match":{"value":1}}]})");
  constexpr int queries = 30;
  double found = 0;
  for (int i = 0; i < queries; ++i) {
    const auto query = draw(0, 1);
    found += recall(answers_of(view->search(query_for(query, 10, &third))), s.truth.search(query, 10, &third));
  }
  CHECK(found / queries >= 0.99);
}

TEST_CASE("excerpts have no more rows than their file, and only one that is not used makes room") {
  constexpr std::size_t rows = 12'000;
  shard_and_model s(metric::euclidean, 48, 1000);
  fill_graph(s, rows);
  const auto view = s.core.publish();
  const auto& run = *view->parts().front().rows;
  const auto query = s.chance.smooth_vector();
  const auto codes = run.file()->vectors().codes->distances_from(prepared_query(metric::euclidean, query));
  const auto first = [&](int n) { return run.file()->values().select(filter_of(R"({"must":[{"key":"n","range":{"lt":)" + std::to_string(n) + "}}]}")); };
  while (!first(1)) continue;  // until the values are collected
  const auto a = first(7000), b = first(6000), c = first(5000);
  auto& excerpts = *run.excerpts();
  const auto scan_in_turn = [&](std::initializer_list<sketch_excerpts::matches> all) {
    for (std::uint32_t i = 0; i < 3 * sketch_excerpts::scans_min; ++i)
      for (const auto& of : all)
        if (!excerpts.find(of)) excerpts.count_scan(of, *codes);
  };
  {
    const std::atomic<bool> stop{true};
    const work_limit at_once(std::chrono::steady_clock::now(), stop);
    CHECK_THROWS_AS(scan_in_turn({a}), work_stopped);
  }
  CHECK(excerpts.bytes() == 0);
  scan_in_turn({a, b, c});
  CHECK((excerpts.find(a) && !excerpts.find(b) && excerpts.find(c)));
  scan_in_turn({b, c});
  CHECK((!excerpts.find(a) && excerpts.find(b) && excerpts.find(c)));
  CHECK(excerpts.find(b)->rows.size() == 6000);
}

TEST_CASE("where a fifth of many rows matches, a walk looks at matches alone; explain has their true number") {
  shard_and_model s(metric::euclidean, 8, 1000);
  fill_graph(s, 20'000);
  const auto fifth = filter_of(R"({"must":[{"key":"n","range":{"lt":4000}}]})");
  // A search builds a column for a limited time, so its plan would depend on the machine.
  const auto first = filter_of(R"({"must":[{"key":"n","range":{"lt":1}}]})");
  REQUIRE(s.core.publish()->count(&first) == 1);
  const system_clock time;
  for (const std::size_t dead : {0, 100}) {
    for (std::size_t n = 0; n < dead; ++n) s.erase("p" + std::to_string(n));
    const auto view = s.core.publish();
    double found = 0;
    constexpr int queries = 20;
    for (int i = 0; i < queries; ++i) {
      const auto query = s.chance.smooth_vector();
      auto q = query_for(query, 10, &fifth);
      q.ef = 10;
      q.time = &time;
      const auto hits = view->search(q);
      REQUIRE(hits.has_value());
      REQUIRE(hits->hits.size() == 10);
      check_order(*hits);
      for (const auto& hit : hits->hits) REQUIRE(fifth.matches(hit.row.id, hit.row.payload, false));
      REQUIRE(hits->explain.runs.size() == 1);
      CHECK(hits->explain.runs.front().matches == 4000 - dead);
      CHECK(hits->explain.runs.front().rows == 20'000 - dead);
      found += recall(answers_of(*hits), s.truth.search(query, 10, &fifth));
      if (i == 0) CHECK(hits->explain.runs.front().plan == "walk_matches");
    }
    CHECK(found / queries >= 0.8);
  }
  // Plans go by the living rows: of fewer matches, each is looked at.
  const auto query = s.chance.smooth_vector();
  auto q = query_for(query, 10, &fifth);
  q.ef = 12;
  q.time = &time;
  CHECK(s.core.publish()->search(q)->explain.runs.front().plan != "scan");
  for (std::size_t n = 100; n < 20'000; n += 2) s.erase("p" + std::to_string(n));
  const auto run = s.core.publish()->search(q)->explain.runs.front();
  CHECK(run.plan == "scan");
  CHECK(run.matches == 3900 - 1950);
}

}  // namespace waggle::test
