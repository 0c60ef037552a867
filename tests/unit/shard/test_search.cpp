// Searching views: order, tombstones, several shards as one.
#include <doctest/doctest.h>

#include <filesystem>

#include "base/work_limit.hpp"
#include "searched_shard.hpp"

namespace waggle::test {

TEST_CASE("equal scores are ordered by id, at the cut and across segments") {
  shard_and_model s(metric::euclidean, 3, 1'000'000);
  std::vector<std::string> ids;
  for (int i = 0; i < 300; ++i) ids.push_back("id" + std::to_string(i));
  std::shuffle(ids.begin(), ids.end(), s.chance.random());
  for (const auto& id : ids) {
    auto r = s.chance.make(++s.seq, id);
    r.data.vector = {1, 1, s.seq % 4 == 0 ? 2.0f : 1.0f};
    s.insert(std::move(r));
    if (s.seq % 70 == 0) s.core.freeze();
    if (s.seq == 150) build_all(s.core);
  }
  const auto view = s.core.publish();
  REQUIRE(view->parts().size() > 3);
  const std::vector<float> query{1, 1, 1};
  for (const std::size_t limit : {1, 2, 10, 224, 225, 226, 299, 300, 400})
    CHECK(answers_of(view->search(query_for(query, limit))) == s.truth.search(query, limit, nullptr));
}

TEST_CASE("scores that round to the same number are ties although their distances differ") {
  shard_and_model s(metric::euclidean, 1, 1'000'000);
  // So near that 1/(1+d) is 1 for all of them, inserted nearest first with ids descending.
  for (int i = 0; i < 20; ++i) {
    auto r = s.chance.make(++s.seq, std::string(1, static_cast<char>('z' - i)));
    r.data.vector = {static_cast<float>(i) * 1e-10f};
    s.insert(std::move(r));
  }
  const std::vector<float> query{0};
  const auto found = answers_of(s.core.publish()->search(query_for(query, 5)));
  CHECK(found == s.truth.search(query, 5, nullptr));
  CHECK(found.front().id == "g");
}

TEST_CASE("rows in memory are found as if each had been looked at, while codes leave out most") {
  for (const auto measure : {metric::cosine, metric::euclidean, metric::dot})
    for (const std::uint32_t dimension : {64, 150}) {
      shard_and_model s(measure, dimension, 1'000'000);
      for (int i = 0; i < 1500; ++i) {
        auto r = s.chance.make(++s.seq, "p" + std::to_string(i));
        if (i % 3 != 0) r.data.vector = s.chance.smooth_vector();
        s.insert(std::move(r));
        if (i % 5 == 4) s.erase("p" + std::to_string(i - 2));
      }
      const auto view = s.core.publish();
      for (int i = 0; i < 20; ++i) {
        const auto query = i % 2 == 0 ? s.chance.smooth_vector() : s.chance.coarse_vector();
        for (const std::size_t limit : {1, 10, 100}) {
          const auto found = view->search(query_for(query, limit));
          CHECK(answers_of(found) == s.truth.search(query, limit, nullptr));
        }
      }
    }
}

TEST_CASE("search with many deleted rows returns min(limit, live)") {
  shard_and_model s(metric::cosine, 8, 1000);
  fill_graph(s, 5000);
  const auto before = s.core.publish();
  for (std::size_t n = 0; n < 5000; ++n)
    if (n % 50 != 0) s.erase("p" + std::to_string(n));
  const auto view = s.core.publish();
  REQUIRE(view->live_count() == 100);
  for (int i = 0; i < 20; ++i) {
    const auto query = s.chance.smooth_vector();
    for (const std::size_t limit : {1, 10, 99, 100, 500}) {
      const auto hits = view->search(query_for(query, limit));
      REQUIRE(hits.has_value());
      CHECK(hits->hits.size() == std::min<std::size_t>(limit, 100));
      check_order(*hits);
    }
    CHECK(before->search(query_for(query, 1000))->hits.size() == 1000);
  }
  CHECK(build_all(s.core) == 1);  // more than 30 % dead
  const auto merged = s.core.publish();
  CHECK(merged->parts().front().count == 100);
  const auto query = s.chance.smooth_vector();
  CHECK(answers_of(merged->search(query_for(query, 500))) == s.truth.search(query, 500, nullptr));
}

TEST_CASE("explain tells which road a search took") {
  shard_and_model s(metric::cosine, 8, 1000);
  fill_graph(s, 5000);
  const auto view = s.core.publish();
  const auto query = s.chance.smooth_vector();
  const system_clock time;
  auto q = query_for(query, 10);
  q.time = &time;
  const auto walked = view->search(q);
  CHECK(walked->explain.graphs_walked == 1);
  CHECK(walked->explain.visited_nodes > 10);
  CHECK(walked->explain.distances < 5000);
  CHECK(walked->explain.runs_scanned == 0);
  CHECK(walked->explain.total_us >= walked->explain.graph_us);
  CHECK(recall(answers_of(*walked), s.truth.search(query, 10, nullptr)) >= 0.8);

  q.exact = true;
  const auto scanned = view->search(q);
  CHECK(scanned->explain.graphs_walked == 0);
  CHECK(scanned->explain.runs_scanned == 1);
  CHECK(scanned->explain.distances == 5000);
  CHECK(answers_of(*scanned) == s.truth.search(query, 10, nullptr));

  // Half of the rows match, which their values tell: nobody reads a payload, and only those get a distance.
  const auto half = filter_of(R"({"must":[{"key":"n","range":{"lt":2500}}]})");
  q.accept = &half;
  const auto filtered = view->search(q);
  CHECK(answers_of(*filtered) == s.truth.search(query, 10, &half));
  CHECK(filtered->explain.filter_evaluations == 0);
  CHECK(filtered->explain.distances == view->count(&half));
  CHECK(filtered->explain.runs.front().matches == 2500);
  // No index answers has_vector: the filter is asked, about a few of those that the other condition lets through.
  const auto counted = filter_of(R"({"must":[{"key":"n","range":{"lt":2500}},{"has_vector":""}]})");
  q.accept = &counted;
  const auto asked = view->search(q);
  CHECK(answers_of(*asked) == answers_of(*filtered));
  CHECK(asked->explain.filter_evaluations >= 10);
  CHECK(asked->explain.filter_evaluations < 400);
  CHECK_FALSE(asked->explain.runs.front().matches.has_value());
  // Few match: no graph is walked, and few distances are computed.
  const auto few = filter_of(R"({"must":[{"key":"n","range":{"gte":100,"lt":140}}]})");
  q.accept = &few;
  q.exact = false;
  const auto picked = view->search(q);
  CHECK(answers_of(*picked) == s.truth.search(query, 10, &few));
  CHECK(picked->explain.graphs_walked == 0);
  CHECK(picked->explain.distances <= 40);
}

TEST_CASE("shards of one collection search as one") {
  constexpr std::size_t shards = 3;
  shard_and_model whole(metric::dot, 5, 1'000'000);
  std::vector<std::unique_ptr<shard_and_model>> split;
  for (std::size_t i = 0; i < shards; ++i)
    split.push_back(std::make_unique<shard_and_model>(metric::dot, 5, 1'000'000));
  for (int i = 0; i < 400; ++i) {
    const auto r = whole.chance.make(++whole.seq, "p" + std::to_string(i));
    split[whole.chance.below(shards)]->insert(r);
    whole.insert(r);
  }
  split[1]->core.freeze();
  build_all(split[1]->core);
  std::vector<shard_view::view_ptr> views;
  for (auto& s : split) views.push_back(s->core.publish());
  const auto one = whole.core.publish();
  const auto even = filter_of(R"({"must":[{"key":"even","match":{"value":true}}]})");
  for (const filter* accept : {static_cast<const filter*>(nullptr), &even}) {
    const auto query = whole.chance.coarse_vector();
    CHECK(answers_of(shard_view::search(views, query_for(query, 50, accept))) == whole.truth.search(query, 50, accept));
    const auto sparse = whole.chance.sparse();
    CHECK(answers_of(shard_view::search_sparse(views, sparse, 50, accept)) ==
          whole.truth.search_sparse(sparse, 50, accept));
    const text_query text{"honey drone comb", 25, {}, accept};
    CHECK(answers_of(shard_view::search_text(views, text)) == answers_of(one->search_text(text)));
    CHECK(shard_view::count(views, accept) == one->count(accept));
  }
  CHECK(shard_view::matching(views, &even, 1000).size() == whole.truth.count(even));
  CHECK(shard_view::matching(views, nullptr, 7, "p2").front().row.id == "p20");
  CHECK(answers_of(shard_view::search({}, query_for({}, 5))).empty());
}

TEST_CASE("searches together answer as each does alone") {
  shard_and_model s(metric::euclidean, 6, 1'000'000);
  fill_graph(s, 3000);  // a file, and rows in memory beside it
  for (int i = 0; i < 700; ++i) s.insert(s.chance.make(++s.seq, "q" + std::to_string(i)));
  s.erase("q3");
  const std::vector<shard_view::view_ptr> views{s.core.publish()};
  std::vector<std::vector<float>> vectors;
  for (int i = 0; i < 9; ++i) vectors.push_back(s.chance.smooth_vector());
  std::vector<vector_query> queries;
  for (std::size_t i = 0; i < vectors.size(); ++i) queries.push_back(query_for(vectors[i], 5 * i + 1));
  queries[4].threshold = 0.5f;
  const auto together = shard_view::search_each(views, queries);
  REQUIRE(together.has_value());
  REQUIRE(together->size() == queries.size());
  for (std::size_t i = 0; i < queries.size(); ++i) {
    CAPTURE(i);
    const auto alone = shard_view::search(views, queries[i]);
    CHECK(answers_of((*together)[i]) == answers_of(alone));
    CHECK((*together)[i].explain.distances == alone->explain.distances);
    CHECK((*together)[i].explain.runs_scanned == alone->explain.runs_scanned);
  }
  CHECK(shard_view::search_each(views, {})->empty());
  // Only short scans are put together.
  CHECK(shard_view::together_max(views) == 8);
  CHECK(shard_view::together_max(std::vector(100, views.front())) == 3);
  CHECK(shard_view::together_max(std::vector(400, views.front())) == 1);
  queries.back().vector = queries.back().vector.subspan(1);
  CHECK(shard_view::search_each(views, queries).error().code == ec::dimension_mismatch);
  const std::atomic<bool> stop{true};
  const work_limit limit(work_limit::time_point::max(), stop);
  CHECK_THROWS_AS(static_cast<void>(shard_view::search_each(views, std::span(queries).first(2))), work_stopped);
}

TEST_CASE("text search: threshold, filter, ties by id, exact text first") {
  shard_and_model s(metric::cosine, 5, 1'000'000);
  const auto add = [&](const char* id, const char* content) {
    auto r = s.chance.make(++s.seq, id);
    r.data.payload = std::string(R"({"content":")") + content + "\"}";
    s.insert(std::move(r));
  };
  add("d", "the bee and the flower");
  add("c", "the bee and the flower");
  add("b", "bee bee bee bee");
  s.core.freeze();
  build_all(s.core);
  add("a", "a hive without");
  add("e", "Bee, flower!");
  const auto view = s.core.publish();
  const auto hits = view->search_text({"bee flower", 10, {}, nullptr}).hits;
  REQUIRE(hits.size() == 4);
  CHECK(hits[0].row.id == "e");
  CHECK(hits[0].score == 1.0f);
  CHECK(hits[1].row.id == "c");
  CHECK(hits[2].row.id == "d");
  CHECK(hits[1].score == hits[2].score);
  CHECK(hits[3].row.id == "b");
  CHECK(view->search_text({"bee flower", 10, hits[2].score, nullptr}).hits.size() == 3);
  const auto only = filter_of(R"({"must":[{"has_id":["b","a"]}]})");
  CHECK(answers_of(view->search_text({"bee flower", 10, {}, &only})) ==
        std::vector<model::answer>{{"b", 3, hits[3].score}});
  CHECK(view->search_text({"unheard", 10, {}, nullptr}).hits.empty());
  CHECK(view->search_text({"", 10, {}, nullptr}).hits.empty());
}

TEST_CASE("the nearest of found rows are those of a search for the nearest") {
  for (const auto measure : {metric::cosine, metric::euclidean, metric::dot}) {
    shard_and_model s(measure, 5, 1'000'000);
    for (int i = 0; i < 300; ++i) s.insert(s.chance.make(++s.seq, "p" + std::to_string(i)));
    const auto view = s.core.publish();
    const auto query = s.chance.smooth_vector();
    const auto all = view->search(query_for(query, 1000)).value();
    auto found = all.hits;
    std::reverse(found.begin(), found.end());
    const shard_view::view_ptr views[] = {view};
    CHECK(answers_of(shard_view::nearest_of(views, found, query, 1000)) == answers_of(all));
    CHECK(answers_of(shard_view::nearest_of(views, found, query, 7)) == answers_of(view->search(query_for(query, 7))));
    CHECK(shard_view::nearest_of(views, found, std::vector<float>(3), 7).error().code == ec::dimension_mismatch);
  }
}

TEST_CASE("edges of a query") {
  shard_and_model s(metric::cosine, 5, 1'000'000);
  const std::vector<float> query{1, 0, 0, 0, 0};
  CHECK(answers_of(s.core.publish()->search(query_for(query, 10))).empty());
  for (int i = 0; i < 20; ++i) s.insert(s.chance.make(++s.seq, "p" + std::to_string(i)));
  const auto view = s.core.publish();
  CHECK(answers_of(view->search(query_for(query, 0))).empty());
  CHECK(view->matching(nullptr, 0).empty());
  const auto wrong = view->search(query_for(std::span(query).first(4), 10));
  REQUIRE_FALSE(wrong.has_value());
  CHECK(wrong.error().code == ec::dimension_mismatch);
  const std::vector<float> zero(5), huge(5, 3e38f);
  CHECK(answers_of(view->search(query_for(zero, 30))) == s.truth.search(zero, 30, nullptr));
  CHECK(view->search(query_for(huge, 30))->hits.size() == 20);
}

TEST_CASE("sums that overflow stay in order and finite") {
  shard_and_model s(metric::dot, 2, 1'000'000);
  for (int i = 0; i < 40; ++i) {
    auto r = s.chance.make(++s.seq, "p" + std::to_string(i));
    r.data.vector = {i % 3 == 0 ? 3e38f : 1.0f, i % 2 == 0 ? -3e38f : 2.0f};
    s.insert(std::move(r));
  }
  const std::vector<float> query{3e38f, 3e38f};
  const auto view = s.core.publish();
  for (const std::size_t limit : {5, 20, 40}) {
    const auto hits = view->search(query_for(query, limit));
    REQUIRE(hits.has_value());
    CHECK(hits->hits.size() == limit);
    check_order(*hits);
    for (const auto& hit : hits->hits) CHECK(std::isfinite(hit.score));
  }
}

TEST_CASE("a hit outlives its view, its shard and its file") {
  std::vector<search_hit> hits;
  std::map<std::string, row> expected;
  {
    shard_and_model s(metric::cosine, 5, 1'000'000);
    for (int i = 0; i < 50; ++i) s.insert(s.chance.make(++s.seq, "p" + std::to_string(i)));
    s.core.freeze();
    build_all(s.core);
    for (int i = 50; i < 60; ++i) s.insert(s.chance.make(++s.seq, "p" + std::to_string(i)));
    hits = s.core.publish()->search(query_for(s.chance.coarse_vector(), 100))->hits;
    expected = s.truth.rows;
  }
  REQUIRE(hits.size() == 60);
  for (const auto& hit : hits) {
    const auto& r = expected.at(std::string(hit.row.id));
    CHECK(hit.row.payload == r.data.payload);
    CHECK(std::equal(hit.row.vector.begin(), hit.row.vector.end(), r.data.vector.begin(), r.data.vector.end()));
  }
}

}  // namespace waggle::test
