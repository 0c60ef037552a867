// Which way a search with a filter takes, by the number of rows that match.
#include <doctest/doctest.h>

#include <initializer_list>

#include "storage/shard/search_plan.hpp"

namespace waggle::test {
namespace {

planned_search planned(std::size_t rows, double share, std::size_t wanted = 128, std::size_t bytes = 128) {
  return plan_search({rows, static_cast<std::size_t>(static_cast<double>(rows) * share), wanted, bytes});
}

}  // namespace

TEST_CASE("few matches are scanned, many are walked to, some are walked to through the others") {
  for (const std::size_t rows : {10'000, 100'000, 1'000'000, 10'000'000}) {
    CAPTURE(rows);
    CHECK(planned(rows, 0).plan == search_plan::scan);
    CHECK(planned(rows, 0.001).plan == search_plan::scan);
    CHECK(planned(rows, 1).plan == search_plan::walk);
  }
  CHECK(planned(100'000, 0.5).plan == search_plan::walk);
  CHECK(planned(100'000, 0.1).plan == search_plan::scan);
  CHECK(planned(1'000'000, 0.1).plan == search_plan::walk_matches);
  CHECK(planned(1'000'000, 0.1, 1000).plan == search_plan::scan);
}

TEST_CASE("a sketch is read where many rows match, and makes a scan of them cheaper") {
  const auto with_sketch = [](std::size_t matches) { return matches_to_search{100'000, matches, 128, 128, 20}; };
  CHECK_FALSE(scans_sketch(with_sketch(3000)));
  CHECK(scans_sketch(with_sketch(50'000)));
  CHECK(plan_search(with_sketch(50'000)).scan_ns < planned(100'000, 0.5).scan_ns / 2);
  CHECK_FALSE(scans_sketch({100'000, 50'000, 128, 128}));
  CHECK(plan_search(with_sketch(50'000)).plan == search_plan::walk);
  CHECK(plan_search({100'000, 50'000, 128, 128, 20, true}).plan == search_plan::scan);
}

TEST_CASE("more matches never make a scan of what was a walk; wider rows favour walks") {
  for (const std::size_t wanted : {10, 100, 1000}) {
    bool walked = false;
    for (double share = 0.001; share < 1; share *= 1.1) {
      const auto plan = planned(1'000'000, share, wanted);
      CHECK((plan.plan != search_plan::scan || !walked));
      walked = plan.plan != search_plan::scan;
      if (walked) CHECK(plan.walk_ns < plan.scan_ns);
    }
    CHECK(walked);
  }
  CHECK(planned(50'000, 0.2, 128, 128).plan == search_plan::scan);
  CHECK(planned(50'000, 0.2, 128, 1536).plan != search_plan::scan);
}

}  // namespace waggle::test
