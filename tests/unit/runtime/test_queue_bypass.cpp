#include "actors/runtime/handler_history.hpp"
#include "fixture.hpp"

using namespace waggle;

namespace {

constexpr std::int64_t now_us = 1'000'000'000, later_us = now_us + 250'000;

bool flood(queue_bypass& bypass, std::size_t slot, int connections, const queue_bypass::sample& cost,
           std::int64_t at_us = now_us) {
  for (int round = 0; round < 50; ++round) {
    for (int i = 0; i < connections; ++i) bypass.begin(slot);
    for (int i = 0; i < connections; ++i) bypass.end(slot, cost, at_us);
  }
  return bypass.allows(slot, at_us);
}

}  // namespace

TEST_CASE("queue bypass: many connections, long jobs and disk reads stay queued") {
  queue_bypass bypass(4);
  CHECK(!flood(bypass, 0, 64, {40, 0, false}));
  CHECK(!flood(bypass, 1, 4, {40, 8'000, false}));
  CHECK(!flood(bypass, 2, 1, {40, 0, true}));
  CHECK(flood(bypass, 3, 16, {40, 200, false}));
}

TEST_CASE("queue bypass: tenants share one budget, and are measured again in each period") {
  queue_bypass bypass(2);
  CHECK(flood(bypass, 0, 32, {40, 0, false}));
  CHECK(!flood(bypass, 1, 32, {40, 0, false}));
  CHECK(!bypass.allows(0, later_us));
  CHECK(flood(bypass, 1, 32, {40, 0, false}, later_us));
}

TEST_CASE("queue bypass: a slow request ends it for the period") {
  handler_history history;
  const auto first = runtime_test::tenant(1), second = runtime_test::tenant(2);
  history.record_request(second, 2, 100, now_us);
  for (int i = 0; i < 100; ++i) history.record_request(first, 1, 100, now_us);
  CHECK((history.place(1, now_us) == handler_place::run_queue));
  REQUIRE(flood(history.bypass(), 1, 4, {40, 0, false}));
  CHECK((history.place(1, now_us) == handler_place::session));
  history.record_request(first, 1, 50'000, now_us);
  CHECK(!flood(history.bypass(), 1, 4, {40, 0, false}));
  CHECK((history.place(1, now_us) == handler_place::run_queue));
}
