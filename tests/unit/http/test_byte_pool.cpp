// Tenants' shares of a pool of bytes.
#include <doctest/doctest.h>

#include <array>

#include "net/http/byte_pool.hpp"
#include "net/http/transfer_pace.hpp"

using namespace waggle;

namespace {
tenant_id pool_tenant(std::size_t number) {
  tenant_id id;
  id.bytes[0] = static_cast<std::uint8_t>(number);
  return id;
}
}  // namespace

TEST_CASE("a tenant holds two thirds of what the others leave") {
  byte_pool pool(900);
  std::array<byte_pool::claim, 3> first;
  byte_pool::claim more, second;
  for (auto& one : first) CHECK(pool.try_grow(one, pool_tenant(1), 200, 200));
  CHECK_FALSE(pool.try_grow(more, pool_tenant(1), 10, 10));
  CHECK(more.bytes == 0);
  CHECK_FALSE(pool.try_grow(second, pool_tenant(2), 210, 210));
  CHECK(pool.try_grow(second, pool_tenant(2), 200, 200));
  pool.resize(first[0], pool_tenant(1), 0);
  CHECK(pool.try_grow(more, pool_tenant(1), 10, 10));
}

TEST_CASE("one oversized claim at a time is served, and takes no room from the others") {
  byte_pool pool(900);
  byte_pool::claim first, second, ordinary;
  CHECK(pool.try_grow(first, pool_tenant(1), 5000, 5000));
  CHECK_FALSE(pool.try_grow(second, pool_tenant(2), 5000, 5000));
  CHECK(pool.try_grow(ordinary, pool_tenant(2), 600, 600));
  pool.resize(first, pool_tenant(1), 0);
  CHECK(pool.try_grow(second, pool_tenant(2), 5000, 5000));
}

TEST_CASE("claims that grow in steps all begin, stay within the pool and all finish") {
  byte_pool pool(900);
  std::array<byte_pool::claim, 40> claims;
  std::array<bool, 40> finished{};
  for (std::size_t i = 0; i < claims.size(); ++i) CHECK(pool.try_grow(claims[i], pool_tenant(i % 5), 10, 200));
  std::size_t held = 10 * claims.size();
  while (held > 0) {
    bool progressed = false;
    for (std::size_t i = 0; i < claims.size(); ++i) {
      if (finished[i] || !pool.try_grow(claims[i], pool_tenant(i % 5), claims[i].bytes + 10, 200)) continue;
      progressed = true;
      held += 10;
      REQUIRE(held <= pool.capacity());
      if (claims[i].bytes < 200) continue;
      finished[i] = true;
      pool.resize(claims[i], pool_tenant(i % 5), 0);
      held -= 200;
    }
    REQUIRE(progressed);
  }
}

TEST_CASE("an oversized claim blocks others only once another one was refused") {
  byte_pool pool(900);
  byte_pool::claim first, second, ordinary;
  REQUIRE(pool.try_grow(first, pool_tenant(1), 10, 5000));
  REQUIRE(pool.try_grow(first, pool_tenant(1), 20, 5000));
  REQUIRE(pool.try_grow(ordinary, pool_tenant(2), 600, 600));
  CHECK_FALSE(pool.try_grow(second, pool_tenant(2), 10, 10));
  CHECK_FALSE(pool.blocks_others(first));
  CHECK_FALSE(pool.try_grow(second, pool_tenant(2), 10, 5000));
  CHECK(pool.blocks_others(first));
  CHECK_FALSE(pool.blocks_others(ordinary));
  pool.resize(first, pool_tenant(1), 0);
  CHECK(pool.try_grow(second, pool_tenant(2), 10, 5000));
  CHECK_FALSE(pool.blocks_others(second));
}

TEST_CASE("claims that fill the pool and then need more finish in turn") {
  byte_pool pool(900);
  std::array<byte_pool::claim, 6> claims;
  for (auto& one : claims) REQUIRE(pool.try_grow(one, pool_tenant(1), 100, 100));
  CHECK_FALSE(pool.try_grow(claims[0], pool_tenant(1), 220, 220));
  CHECK(pool.try_grow(claims[0], pool_tenant(1), 220, 220, true));
  CHECK_FALSE(pool.try_grow(claims[1], pool_tenant(1), 220, 220, true));
  for (auto& one : claims) {
    CHECK(pool.try_grow(one, pool_tenant(1), 220, 220, true));
    pool.resize(one, pool_tenant(1), 0);
  }
}

TEST_CASE("a fast start does not pay for a trickle, and a client that speeds up recovers") {
  constexpr std::int64_t second_us = 1'000'000;
  transfer_pace pace;
  pace.start(0);
  pace.moved(99U << 20, 0);
  CHECK_FALSE(pace.is_behind(4 * second_us));
  pace.moved(2048, 6 * second_us);
  CHECK(pace.is_behind(6 * second_us));
  pace.moved(2048, 600 * second_us);
  pace.moved(8U << 20, 601 * second_us);
  CHECK_FALSE(pace.is_behind(601 * second_us));
  pace.excuse(10 * second_us);
  CHECK_FALSE(pace.is_behind(611 * second_us));
}
