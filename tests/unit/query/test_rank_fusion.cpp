#include <doctest/doctest.h>
#include <rapidcheck.h>

#include <algorithm>
#include <cmath>
#include <string>

#include "actors/operations/fusion.hpp"

using namespace waggle::ops;

namespace {

struct hit {
  std::string key;
  float score;
  bool operator==(const hit&) const = default;
};
using hits = std::vector<hit>;

hits fuse_hits(const std::vector<hits>& lists, const fusion_rule& rule, std::size_t limit) {
  std::vector<ranked_ids> ranks;
  for (const auto& list : lists) {
    ranks.emplace_back();
    for (const auto& one : list) ranks.back().push_back({one.key, one.score, one.key < "a"});
  }
  hits fused;
  for (const auto& one : fuse(ranks, rule, limit))
    fused.push_back({lists[one.list][one.rank].key, static_cast<float>(one.score)});
  return fused;
}

hits fuse_hybrid(fusion_method method, double alpha, const hits& dense, const hits& sparse, std::size_t limit) {
  const auto weights = method == fusion_method::rrf ? std::vector<double>() : std::vector{alpha, 1 - alpha};
  return fuse_hits({dense, sparse}, {method, weights}, limit);
}

}  // namespace

TEST_CASE("the dialect orders ties") {
  const std::vector<hits> lists{hits{{"9", 1}}, hits{{"10", 1}}};
  const std::vector<hits> swapped{lists[1], lists[0]};
  CHECK(fuse_hits(lists, {.method = fusion_method::min_max}, 1)[0].key == "10");
  CHECK(fuse_hits(swapped, {.dialect = query_dialect::qdrant}, 1)[0].key == "9");
  // Native reciprocal ranks follow the first list.
  CHECK(fuse_hits(lists, {}, 1)[0].key == "9");
  CHECK(fuse_hits(swapped, {}, 1)[0].key == "10");
}

TEST_CASE("dbsf gives equal scores half of their list's weight") {
  hits equal;
  for (char key = 'a'; key < 'h'; ++key) equal.push_back({{key}, 0.3F});
  for (const auto& one : fuse_hits({equal}, {fusion_method::dbsf, std::vector{3.0}}, 9)) CHECK(one.score == 1.5F);
}

TEST_CASE("rrf sums 1 / (60 + rank)") {
  const hits dense{{"a", 0.9f}, {"b", 0.8f}, {"c", 0.1f}};
  const hits sparse{{"c", 12.0f}, {"a", 3.0f}};
  const auto fused = fuse_hybrid(fusion_method::rrf, 0.7, dense, sparse, 10);
  REQUIRE(fused.size() == 3);
  CHECK(fused[0].key == "a");
  CHECK(fused[0].score == static_cast<float>(1.0 / 61 + 1.0 / 62));
  CHECK(fused[1].key == "c");
  CHECK(fused[1].score == static_cast<float>(1.0 / 63 + 1.0 / 61));
  CHECK(fused[2].key == "b");
  CHECK(fused[2].score == static_cast<float>(1.0 / 62));
}

TEST_CASE("weighted adds min-max normalised scores") {
  const hits dense{{"a", 0.9f}, {"b", 0.5f}, {"c", 0.1f}};
  const hits sparse{{"c", 12.0f}, {"a", 2.0f}};
  const auto fused = fuse_hybrid(fusion_method::min_max, 0.6, dense, sparse, 10);
  REQUIRE(fused.size() == 3);
  CHECK(fused[0].key == "a");
  CHECK(fused[0].score == doctest::Approx(0.6));
  CHECK(fused[1].key == "c");
  CHECK(fused[1].score == doctest::Approx(0.4));
  CHECK(fused[2].key == "b");
  CHECK(fused[2].score == doctest::Approx(0.3));
  CHECK(fuse_hybrid(fusion_method::min_max, 0.0, dense, sparse, 1)[0].key == "c");
  CHECK(fuse_hybrid(fusion_method::min_max, 1.0, dense, sparse, 1)[0].key == "a");
}

TEST_CASE("equal scores of a list all count as one; ties go by key") {
  const auto fused = fuse_hybrid(fusion_method::min_max, 0.5, hits{{"z", 3}, {"m", 3}}, hits{{"a", -1}}, 10);
  CHECK(fused == hits{{"a", 0.5f}, {"m", 0.5f}, {"z", 0.5f}});
}

TEST_CASE("of a key that occurs twice in a list the first place counts") {
  const auto fused = fuse_hybrid(fusion_method::rrf, 0, hits{{"a", 3}, {"b", 2}, {"a", 1}}, hits{}, 10);
  CHECK(fused == hits{{"a", static_cast<float>(1.0 / 61)}, {"b", static_cast<float>(1.0 / 62)}});
}

TEST_CASE("limits, empty lists and scores that are not finite") {
  CHECK(fuse_hybrid(fusion_method::rrf, 0.5, hits{}, hits{}, 10).empty());
  CHECK(fuse_hybrid(fusion_method::min_max, 0.5, hits{}, hits{}, 10).empty());
  CHECK(fuse_hybrid(fusion_method::rrf, 0.5, hits{{"a", 1}, {"b", 1}}, hits{}, 1).size() == 1);
  CHECK(fuse_hybrid(fusion_method::rrf, 0.5, hits{{"a", 1}}, hits{}, 0).empty());
  const float inf = std::numeric_limits<float>::infinity();
  const auto fused =
      fuse_hybrid(fusion_method::min_max, 1, hits{{"a", inf}, {"b", 1}, {"c", NAN}, {"d", -inf}}, hits{}, 9);
  REQUIRE(fused.size() == 4);
  CHECK(fused[0] == hit{"a", 1.0f});
  CHECK(fused[1] == hit{"b", 0.5f});
  CHECK(fused[2] == hit{"c", 0.0f});
}

TEST_CASE("three lists with their own weights") {
  const std::vector<hits> lists{hits{{"a", 1}, {"b", 0}}, hits{{"b", 5}, {"c", 1}}, hits{{"c", 9}}};
  const std::vector<double> weights{1, 2, 4};
  CHECK(fuse_hits(lists, {fusion_method::min_max, weights}, 9) == hits{{"c", 4}, {"b", 2}, {"a", 1}});
  CHECK(fuse_hits(lists, {}, 2)[0].key == "b");  // as good as c: rank 1 and rank 2
  CHECK(fuse_hits(lists, {}, 2)[1].key == "c");
}

TEST_CASE("fusion does not depend on anything but the lists") {
  CHECK(rc::check("every key once, sorted, in range", [] {
    const auto list = rc::gen::map(rc::gen::container<std::vector<std::pair<int, float>>>(
                                       rc::gen::pair(rc::gen::inRange(0, 20), rc::gen::arbitrary<float>())),
                                   [](const auto& pairs) {
                                     hits out;
                                     for (const auto& [key, score] : pairs) out.push_back({std::to_string(key), score});
                                     return out;
                                   });
    const auto dense = *list, sparse = *list;
    auto both = dense;
    both.insert(both.end(), sparse.begin(), sparse.end());
    const auto first_place = [&both](const hit& one) { return std::ranges::find(both, one.key, &hit::key); };
    for (const auto algorithm : {fusion_method::rrf, fusion_method::min_max}) {
      const auto fused = fuse_hybrid(algorithm, 0.7, dense, sparse, 1000);
      for (std::size_t i = 1; i < fused.size(); ++i) {
        const auto &before = fused[i - 1], &after = fused[i];
        const bool wins_tie =
            algorithm == fusion_method::rrf ? first_place(before) < first_place(after) : before.key < after.key;
        RC_ASSERT(before.score > after.score || (before.score == after.score && wins_tie));
      }
      for (const auto& lists : {dense, sparse})
        for (const auto& item : lists)
          RC_ASSERT(std::count_if(fused.begin(), fused.end(), [&](auto& f) { return f.key == item.key; }) == 1);
      for (const auto& f : fused) RC_ASSERT(f.score >= 0 && f.score <= 1.0001f);
    }
  }));
}
