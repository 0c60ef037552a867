// Tenants' shares of a pool of bytes.
#include <doctest/doctest.h>

#include <array>

#include "net/http/byte_pool.hpp"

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
