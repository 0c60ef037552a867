// Whose build runs when, and what ends it.
#include <doctest/doctest.h>

#include <chrono>
#include <mutex>
#include <string>
#include <thread>

#include "actors/protocol/build_pool.hpp"
#include "actors/runtime/runtime.hpp"

using namespace waggle;

namespace {

tenant_id tenant(std::size_t n) {
  tenant_id t;
  t.bytes[0] = static_cast<std::uint8_t>(n);
  return t;
}

runtime_options one_slot_and_three_spares() {
  runtime_options options;
  options.workers = options.spare_slots = 1;
  return options;
}

/// Builds that note their names, and go on until they are cancelled.
struct endless_builds {
  std::mutex lock;
  std::string begun;
  std::shared_ptr<memory_budget> memory = std::make_shared<memory_budget>(std::uint64_t{128} << 20);
  runtime rt{one_slot_and_three_spares()};
  build_pool pool{rt, memory};

  std::stop_source submit(std::size_t owner, char name, std::uint64_t mebibytes = 0) {
    std::stop_source unwanted;
    pool.submit(tenant(owner), unwanted.get_token(), [this, name](const std::atomic<bool>& cancel) {
      std::unique_lock hold(lock);
      begun += name;
      hold.unlock();
      while (!cancel) std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }, mebibytes << 20);
    return unwanted;
  }

  /// Those that have begun, once they are so many.
  std::string first(std::size_t count) {
    for (int looks = 0; looks < 30'000; ++looks, std::this_thread::sleep_for(std::chrono::milliseconds(1)))
      if (const std::lock_guard hold(lock); begun.size() >= count) return begun;
    return "too few";
  }
};

}  // namespace

TEST_CASE("build pool: a tenant's builds wait for each other, and for those of others that came while it built") {
  endless_builds builds;
  auto a = builds.submit(1, 'a');
  builds.submit(1, 'A');
  REQUIRE(builds.first(1) == "a");
  auto b = builds.submit(2, 'b');
  REQUIRE(builds.first(2) == "ab");
  builds.submit(3, 'c');
  REQUIRE(builds.first(3) == "abc");
  builds.submit(4, 'd');
  REQUIRE(builds.first(4) == "abcd");
  builds.submit(5, 'e');
  a.request_stop();
  CHECK(builds.first(5) == "abcde");
  b.request_stop();
  CHECK(builds.first(6) == "abcdeA");
}

TEST_CASE("build pool: a build that nobody wants any more does not begin, nor one after the stop") {
  endless_builds builds;
  auto a = builds.submit(1, 'a');
  builds.submit(1, 'b').request_stop();
  builds.submit(1, 'c');
  builds.submit(1, 'd');
  REQUIRE(builds.first(1) == "a");
  a.request_stop();
  REQUIRE(builds.first(2) == "ac");
  builds.pool.stop();
  builds.submit(2, 'e');
  CHECK(builds.begun == "ac");
}

TEST_CASE("build pool: a large build waits for memory, and holds up no small one meanwhile") {
  endless_builds builds;
  auto a = builds.submit(1, 'A', 30);
  REQUIRE(builds.first(1) == "A");
  builds.submit(2, 'B', 30);
  auto b = builds.submit(2, 'b', 2);
  REQUIRE(builds.first(2) == "Ab");
  CHECK((builds.memory->used(memory_use::builds) >> 20) == 32);
  b.request_stop();
  a.request_stop();
  CHECK(builds.first(3) == "AbB");
  builds.pool.stop();
  CHECK(builds.memory->used() == 0);
}

TEST_CASE("build pool: a full budget still runs one large and one small build") {
  endless_builds builds;
  const memory_charge full(*builds.memory, memory_use::unsealed, builds.memory->limit());
  builds.submit(1, 'A', 500);
  REQUIRE(builds.first(1) == "A");
  builds.submit(2, 'b', 2);
  REQUIRE(builds.first(2) == "Ab");
  builds.submit(3, 'c', 2);
  builds.submit(3, 'd');
  CHECK(builds.first(3) == "Abd");
}
