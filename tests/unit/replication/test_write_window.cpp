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
