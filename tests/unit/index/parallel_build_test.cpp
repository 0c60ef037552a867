// Loops and graph builds on spare cores.
#include <doctest/doctest.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <future>
#include <stdexcept>
#include <thread>
#include <vector>

#include "storage/index/spare_cores.hpp"
#include "tests/unit/index/vectors.hpp"

namespace waggle::test {
namespace {

void wait_until_reached(const std::atomic<std::size_t>& count, std::size_t wanted) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(1);
  while (count < wanted && std::chrono::steady_clock::now() < deadline)
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
}

/// The items of a loop that each slot got. Nobody goes on before `threads` have an item.
std::vector<std::size_t> items_by_slot(std::size_t threads) {
  std::vector<std::size_t> items(parallel_slots());
  std::atomic<std::size_t> begun = 0;
  parallel_for(40, 1, [&](std::size_t slot, std::size_t, std::size_t) {
    if (items.at(slot)++ == 0) ++begun;
    wait_until_reached(begun, threads);
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  });
  std::erase(items, 0);
  return items;
}

graph_data built_on(std::size_t cores, const vector_block& block, const earlier_graph* earlier = nullptr) {
  const spare_cores helpers(cores);
  return build_graph(block, {8, 40, 40}, std::atomic<bool>(false), earlier).value();
}

bool has_same_links(const graph_data& a, const graph_data& b) {
  return std::ranges::equal(a.view().level0, b.view().level0) && std::ranges::equal(a.view().upper, b.view().upper);
}

}  // namespace

TEST_CASE("a parallel loop covers each item once") {
  const spare_cores helpers(3);
  for (const std::size_t count : {0, 1, 7, 8, 1000}) {
    std::vector<int> visits(count);
    parallel_for(count, 7, [&](std::size_t, std::size_t first, std::size_t end) {
      for (auto i = first; i < end; ++i) ++visits.at(i);
    });
    CHECK(visits == std::vector<int>(count, 1));
  }
}

TEST_CASE("a parallel loop takes only the cores that no other computation has") {
  CHECK(items_by_slot(1).size() == 1);
  const spare_cores helpers(3);
  CHECK(items_by_slot(3).size() == 3);
  std::promise<void> begun, ended;
  std::jthread other([&] {
    const spare_cores its_own(3);
    begun.set_value();
    ended.get_future().wait();
  });
  begun.get_future().wait();
  CHECK(items_by_slot(2).size() == 2);
  ended.set_value();
  other.join();
  CHECK(items_by_slot(3).size() == 3);
}

TEST_CASE("what a helper throws reaches the caller, and its core is free again") {
  const spare_cores helpers(2);
  std::atomic<std::size_t> thrown = 0;
  const auto work = [&](std::size_t slot, std::size_t, std::size_t) {
    if (slot == 0) return wait_until_reached(thrown, 1);
    ++thrown;
    throw std::length_error("in a helper");
  };
  CHECK_THROWS_AS(parallel_for(10, 1, work), std::length_error);
  CHECK(items_by_slot(2).size() == 2);
}

TEST_CASE("a graph does not depend on the number of cores") {
  const auto set = clustered(12000, 16, 40, 5);
  for (const metric measure : all_metrics) {
    const auto block = set.block(measure);
    const auto alone = built_on(1, block);
    CHECK(has_same_links(alone, built_on(3, block)));
    earlier_graph earlier{alone.view(), {}};
    for (std::uint32_t row = 0; row < block.count; ++row) earlier.rows.push_back(row % 3 == 0 ? no_row : row);
    CHECK(has_same_links(built_on(1, block, &earlier), built_on(4, block, &earlier)));
  }
}

}  // namespace waggle::test
