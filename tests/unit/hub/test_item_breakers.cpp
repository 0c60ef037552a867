#include <doctest/doctest.h>

#include <string>

#include "net/hub/item_breakers.hpp"

using namespace waggle;

namespace {
constexpr breaker_bounds bounds{3, 1'000, 8'000};

/// Whether the call was admitted.
bool call(item_breakers& breakers, const std::string& item, bool succeeds, std::int64_t now_ms = 0) {
  const auto permit = breakers.admit(item, now_ms);
  if (permit) breakers.finish(*permit, succeeds, now_ms);
  return permit.has_value();
}
}  // namespace

TEST_CASE("an item that keeps failing is held back alone") {
  item_breakers breakers(bounds);
  for (int n = 0; n < bounds.failures; ++n) CHECK(call(breakers, "bad", false));
  CHECK_FALSE(call(breakers, "bad", true));
  CHECK(breakers.retry_ms("bad", 0) == 1'000);
  CHECK(breakers.state(0) == breaker_state::open);
  CHECK(call(breakers, "good", true));
  CHECK(call(breakers, "bad", false, 1'000));
  CHECK(breakers.state(1'000) == breaker_state::closed);
  CHECK(call(breakers, "bad", true, 3'000));
  CHECK(breakers.retry_ms("bad", 3'000) == 0);
}

TEST_CASE("the first failures of several items hold back all others, until any call succeeds") {
  item_breakers breakers(bounds);
  for (const char* item : {"a", "b", "c"}) CHECK(call(breakers, item, false));
  CHECK_FALSE(call(breakers, "d", true));
  CHECK(call(breakers, "a", true));
  CHECK(call(breakers, "d", true));
}

TEST_CASE("retries of many failing items do not hold back the others") {
  item_breakers breakers(bounds);
  for (int n = 0; n < 50; ++n) {
    REQUIRE(call(breakers, std::to_string(n), false));
    for (const char* item : {"x", "y"}) REQUIRE(call(breakers, item, true));
  }
  for (int n = 0; n < 50; ++n) CHECK(call(breakers, std::to_string(n), false));
  CHECK(call(breakers, "good", true));
}

TEST_CASE("a probe ends also if its item began to fail meanwhile") {
  item_breakers breakers(bounds);
  const auto early = breakers.admit("slow", 0);
  for (const char* item : {"a", "b", "c"}) call(breakers, item, false);
  const auto probe = breakers.admit("slow", 1'000);
  REQUIRE(probe);
  breakers.finish(*early, false, 1'000);
  breakers.finish(*probe, false, 1'000);
  CHECK(call(breakers, "good", true, 1'000 + bounds.open_max_ms));
}
