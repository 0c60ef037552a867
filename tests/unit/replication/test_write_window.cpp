#include <doctest/doctest.h>

#include "actors/replication/write_queue.hpp"
#include "actors/replication/write_window.hpp"

using namespace waggle;

namespace {

constexpr tenant_id importer{{1}}, neighbour{{2}};

struct windowed_queue {
  void push(const tenant_id& owner, int first, int count, std::size_t bytes, std::int64_t now_us = 0) {
    window.arrived(owner, now_us);
    for (int i = 0; i < count; ++i) queue.push(owner, first + i, bytes);
  }
  std::vector<int> append(std::uint64_t first_index) {
    auto taken = queue.take(256, 100 * write_window::window_bytes,
                            [this](const tenant_id& owner, std::size_t bytes) { return window.admit(owner, bytes); });
    window.logged(first_index);
    return taken;
  }
  void apply(std::uint64_t upto) {
    window.release([upto](std::uint64_t index) { return index <= upto; });
  }
  write_queue<int> queue;
  write_window window;
};

}  // namespace

TEST_CASE("write window: a neighbour overtakes an import, which continues in order as it is applied") {
  windowed_queue q;
  q.push(importer, 10, 5, write_window::window_bytes);
  q.push(neighbour, 20, 1, 100);
  CHECK(q.append(1) == std::vector<int>{10, 20, 11});
  q.push(neighbour, 21, 3, 100);
  CHECK(q.append(4) == std::vector<int>{21, 22, 23});
  q.apply(1);
  CHECK(q.append(7) == std::vector<int>{12});
  q.apply(7);
  CHECK(q.append(0) == std::vector<int>{13, 14});
  CHECK_FALSE(q.window.is_open(importer));
  q.apply(7);  // the log has refused them
  CHECK(q.window.is_open(importer));
  CHECK(q.window.separates(100, write_window::large_entry_bytes));
  CHECK_FALSE(q.window.separates(100, 200));
}

TEST_CASE("write window: a tenant that has the group to itself is not held back") {
  windowed_queue q;
  q.push(tenant_id{}, 0, 1, 100);
  q.push(importer, 10, 5, write_window::window_bytes);
  CHECK(q.append(1).size() == 6);
  q.push(neighbour, 20, 1, 100);
  q.push(importer, 15, 1, 100);
  q.push(importer, 16, 4, write_window::window_bytes, write_window::shared_us);
  CHECK(q.append(7).size() == 6);
  CHECK_FALSE(q.window.separates(100, write_window::large_entry_bytes));
}

TEST_CASE("write window: after a bulk entry, small writes have the log for as long as it took") {
  constexpr std::int64_t held_us = 100'000;
  windowed_queue q;
  q.push(importer, 10, 1, write_window::window_bytes);
  q.push(neighbour, 20, 1, 100);
  REQUIRE(q.append(1) == std::vector<int>{10, 20});
  q.push(importer, 11, 3, write_window::window_bytes);
  q.window.pause(importer, held_us, 0);
  q.window.advance(0);
  q.apply(2);
  std::uint64_t index = 3;
  SUBCASE("while they follow each other") {
    for (std::int64_t now_us = 1000; now_us < held_us; now_us += 1000) {
      q.window.advance(now_us);
      q.push(neighbour, 21, 1, 100, now_us);
      REQUIRE(q.append(index) == std::vector<int>{21});
      q.window.advance(now_us);
      q.apply(index++);
    }
    q.window.advance(held_us);
  }
  SUBCASE("but not if none follows") { q.window.advance(write_window::anticipation_us); }
  CHECK(q.append(index) == std::vector<int>{11});
  CHECK_FALSE(q.window.has_pauses());
}

TEST_CASE("write window: two imports do not pause for each other") {
  windowed_queue q;
  q.push(importer, 10, 3, write_window::window_bytes);
  q.push(neighbour, 20, 3, write_window::window_bytes);
  REQUIRE(q.append(1).size() == 4);
  q.window.pause(importer, 100'000, 0);
  q.window.advance(0);
  q.apply(1);
  CHECK(q.append(5) == std::vector<int>{12});
}
