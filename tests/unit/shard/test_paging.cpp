// Pages of a vector search neither repeat nor skip a point.
#include <doctest/doctest.h>

#include <set>

#include "searched_shard.hpp"
#include "storage/shard/ef_choice.hpp"
#include "storage/shard/scatter.hpp"
#include "vector_shard.hpp"

namespace waggle::test {
namespace {

/// A sparse graph, on which searches of different depths disagree. Every vector is stored three times.
struct paged_shard {
  static constexpr std::size_t points = 4500;
  static constexpr std::uint32_t width = 16;

  explicit paged_shard(std::uint32_t ef) : shard(metric::euclidean, width, {8, 30, ef}) {
    vector_list vectors;
    while (vectors.size() < points) vectors.insert(vectors.end(), 3, next_vector());
    shard.add(vectors);
  }
  std::vector<float> next_vector() { return scattered(std::vector<float>(width), 1, chance.random()); }

  row_source_of_chance chance{7, width};
  vector_shard shard;
};

/// Answers as the node of a distributed collection's shard does.
class loopback_line final : public shard_line {
 public:
  explicit loopback_line(shard_view::views remote) : shard_line(1), remote_(remote) {}
  result<std::vector<std::string>> ask(shard_topic /*topic*/, std::vector<question> questions) const override {
    return std::vector{*scatter::answer(remote_, questions.front().text)};
  }

 private:
  shard_view::views remote_;
};

/// The ids on consecutive pages of these sizes.
std::set<std::string> read_pages(shard_view::views shards, vector_query query, const std::vector<std::size_t>& sizes) {
  std::set<std::string> ids;
  for (const auto size : sizes) {
    query.limit = size;
    const auto page = shard_view::search(shards, query);
    REQUIRE(page.has_value());
    check_order(*page);
    for (const auto& hit : page->hits) REQUIRE(ids.emplace(hit.row.id).second);
    query.offset += size;
  }
  return ids;
}

}  // namespace

TEST_CASE("paging: pages of any sizes return each point once, locally and distributed") {
  paged_shard s(10);
  const auto remote = std::make_shared<const shard_view>(metric::euclidean, paged_shard::width,
                                                         std::make_shared<loopback_line>(s.shard.views()));
  const auto half = filter_of(R"({"must":[{"key":"n","range":{"lt":5}}]})");
  const std::vector<std::size_t> to_the_end{7, 3, 10, 1, 50, 100, 1000, 2000, 2000, 10};
  std::size_t approximate = 0;
  for (const auto shards : {s.shard.views(), shard_view::views(&remote, 1)}) {
    for (int i = 0; i < 4; ++i) {
      const auto vector = s.next_vector();
      const vector_query query{.vector = vector};
      const auto first = read_pages(shards, query, {10, 10, 10, 10});
      CHECK(first.size() == 40);
      CHECK(first == read_pages(shards, query, {40}));
      CHECK(first == read_pages(shards, query, {1, 22, 17}));
      CHECK(read_pages(shards, query, to_the_end).size() == paged_shard::points);
      CHECK(read_pages(shards, {.vector = vector, .accept = &half}, to_the_end).size() == paged_shard::points / 2);
      if (read_pages(shards, query, {10}) != read_pages(shards, {.vector = vector, .exact = true}, {10})) ++approximate;
    }
  }
  CHECK(approximate > 0);
}

TEST_CASE("paging: pages may be read backwards, and excluded ids take no place") {
  paged_shard s(10);
  for (const bool exact : {false, true}) {
    const auto vector = s.next_vector();
    const auto best = read_pages(s.shard.views(), {.vector = vector, .exact = true}, {2});
    const std::vector<std::string_view> exclude(best.begin(), best.end());
    auto ids = best;
    for (const std::size_t offset : {15, 10, 5, 0}) {
      ids.merge(
          read_pages(s.shard.views(), {.vector = vector, .exact = exact, .offset = offset, .exclude = exclude}, {5}));
    }
    CHECK(ids.size() == 22);
  }
}

TEST_CASE("paging: a query keeps its automatic ef from page to page") {
  paged_shard s(0);
  const auto vector = s.next_vector(), other = s.next_vector();
  const auto before = s.shard.search({.vector = vector, .limit = 10}).explain.ef;
  ef_choice::counts found;
  found.fill(10);
  for (int i = 0; i < 100; ++i) s.shard.views().front()->choice()->learn(10, found);
  CHECK(s.shard.search({.vector = other, .limit = 10}).explain.ef < before);
  CHECK(s.shard.search({.vector = vector, .limit = 10, .offset = 10}).explain.ef == before);
}

}  // namespace waggle::test
