#include "fixture.hpp"

using namespace waggle;
using namespace runtime_test;

namespace {
constexpr std::array all_classes{work_class::log,  work_class::apply,       work_class::read,  work_class::query,
                                 work_class::bulk, work_class::maintenance, work_class::build, work_class::backup};
}

TEST_CASE("scheduling classes: each runs while all the others are full") {
  for (const auto tried : all_classes) {
    runtime rt(small(1));
    std::promise<void> release;
    const auto hold = [released = release.get_future().share()] { released.wait(); };
    for (const auto other : all_classes)
      for (int i = 0; i < 20 && other != tried; ++i) REQUIRE(rt.submit(other, tenant(1), hold).has_value());
    CHECK(*on_worker(rt, 0, run_in(rt, tried, tenant(1), [] { return 7; })) == 7);
    release.set_value();
  }
}

TEST_CASE("scheduling classes: background work is in its owner's total, and not in the released counter") {
  for (const auto of : {work_class::read, work_class::bulk, work_class::maintenance, work_class::build}) {
    runtime rt(small(1));
    CHECK(on_worker(rt, 0, run_in(rt, of, tenant(1), [] { burn(std::chrono::milliseconds(5)); })).has_value());
    CHECK(eventually([&rt, of] { return rt.spent(tenant(1)).total_cpu_us >= 5000 && rt.stats()[of].cpu_us >= 5000; }));
    CHECK(rt.spent(tenant(1)).cpu_us == 0);
    CHECK(rt.spent(tenant(2)).total_cpu_us == 0);
  }
}

TEST_CASE("scheduling classes: a full queue refuses neither the log nor another tenant") {
  auto options = small(1);
  options.blocking_slots = 1;
  options.jobs_per_tenant_max = 1;
  runtime rt(options);
  std::promise<void> release;
  const auto hold = [released = release.get_future().share()] { released.wait(); };
  for (int i = 0; i < 5; ++i) CHECK(rt.submit(work_class::log, {}, hold).has_value());
  REQUIRE(rt.submit(work_class::read, tenant(1), hold).has_value());
  CHECK(eventually([&rt] { return rt.stats()[work_class::read].running == 1; }));
  CHECK(rt.submit(work_class::read, tenant(1), hold).has_value());
  CHECK_FALSE(rt.submit(work_class::read, tenant(1), hold).has_value());
  CHECK(rt.submit(work_class::read, tenant(2), hold).has_value());
  release.set_value();
}
