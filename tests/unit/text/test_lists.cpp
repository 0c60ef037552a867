#include <doctest/doctest.h>

#include <atomic>
#include <chrono>
#include <map>
#include <random>
#include <thread>

#include "base/work_limit.hpp"
#include "storage/text/growing_lists.hpp"
#include "storage/text/row_set.hpp"
#include "storage/text/row_sums.hpp"
#include "storage/text/sparse_lists.hpp"

using namespace waggle;

TEST_CASE("a growing index has what was added, as of any row") {
  std::mt19937_64 random(1);
  for (const std::uint64_t keys : {1, 7, 5000}) {
    growing_lists<float> lists;
    std::map<std::uint64_t, std::map<std::uint32_t, float>> expected;
    for (std::uint32_t row = 0; row < 4000; ++row)
      for (auto n = random() % 4; n > 0; --n) {
        const auto key = random() % keys;
        const auto value = static_cast<float>(random() % 100);
        if (expected[key].emplace(row, value).second) lists.add(key, row, value);
      }
    for (const std::uint32_t rows : {0, 1, 1500, 4000, 9000})
      for (std::uint64_t key = 0; key < std::min<std::uint64_t>(keys + 1, 300); ++key) {
        std::map<std::uint32_t, float> found;
        lists.for_each(key, rows, [&](std::uint32_t row, float value) { CHECK(found.emplace(row, value).second); });
        auto wanted = expected[key];
        wanted.erase(wanted.lower_bound(rows), wanted.end());
        REQUIRE(found == wanted);
      }
    CHECK(lists.bytes() > 0);
  }
  CHECK(growing_lists<float>().bytes() == 0);
}

TEST_CASE("who was told of rows finds all of them while others are added") {
  growing_lists<std::uint32_t> lists;
  std::atomic<std::uint32_t> told{0};
  constexpr std::uint32_t rows = 60'000;
  std::atomic<bool> sound{true};
  std::thread reader([&] {
    for (std::uint32_t known = 0; known < rows;) {
      known = told.load(std::memory_order_acquire);
      std::uint64_t all = 0, rare = 0;
      lists.for_each(1, known, [&](std::uint32_t row, std::uint32_t item) { all += item == row + 1; });
      if (known != 0)
        lists.for_each(1'000 + known - 1, known, [&](std::uint32_t row, std::uint32_t) { rare += row == known - 1; });
      if (all != known || rare != (known != 0)) sound = false;
    }
  });
  for (std::uint32_t row = 0; row < rows; ++row) {
    lists.add(1, row, row + 1);
    lists.add(1'000 + row, row, 0);
    told.store(row + 1, std::memory_order_release);
  }
  reader.join();
  CHECK(sound);
}

TEST_CASE("sparse vectors turned round") {
  std::mt19937_64 random(3);
  std::vector<std::uint64_t> offsets{0};
  std::vector<std::uint32_t> indices;
  std::vector<float> values;
  std::map<std::uint32_t, std::map<std::uint32_t, float>> expected;
  for (std::uint32_t row = 0; row < 500; ++row) {
    for (std::uint32_t index = 0; index < 40; ++index)
      if (random() % 9 == 0) {
        indices.push_back(index * 100'000'000);
        values.push_back(static_cast<float>(random() % 7) - 3);
        expected[indices.back()][row] = values.back();
      }
    offsets.push_back(indices.size());
  }
  const sparse_lists lists(offsets, indices, values);
  CHECK(lists.bytes() == 0);
  for (std::uint32_t index = 0; index < 42; ++index) {
    std::map<std::uint32_t, float> found;
    std::int64_t last = -1;
    for (const auto& item : lists.find(index * 100'000'000)) {
      CHECK(item.row > last);
      last = item.row;
      found[item.row] = item.value;
    }
    CHECK(found == expected[index * 100'000'000]);
  }
  CHECK(lists.find(1).empty());
}

TEST_CASE("searches whose time is up leave what they did of the sparse lists to the next") {
  constexpr std::uint32_t rows = 300'000;
  std::vector<std::uint64_t> offsets{0};
  std::vector<std::uint32_t> indices;
  for (std::uint32_t row = 0; row < rows; ++row) {
    indices.push_back(row % 1000);
    offsets.push_back(indices.size());
  }
  const std::vector<float> values(rows, 1);
  const sparse_lists lists(offsets, indices, values);
  const std::atomic<bool> stop{false};
  int stopped = 0;
  for (bool found = false; !found;) {
    const work_limit limit(std::chrono::steady_clock::now() + std::chrono::microseconds(200), stop);
    try {
      found = lists.find(7).size() == rows / 1000;
      REQUIRE(found);
    } catch (const work_stopped&) {
      ++stopped;
    }
  }
  CHECK(stopped > 0);
  CHECK(lists.find(999).back().row == rows - 1);
}

TEST_CASE("a memo returns what was counted, for any number of keys") {
  count_memo memo;
  int counted = 0;
  const auto square = [&](std::uint64_t key) {
    if (memo.find(key).version == 0) {
      ++counted;
      memo.put(key, {static_cast<std::uint32_t>(key * key), 1});
    }
    return memo.find(key).count;
  };
  for (int round = 0; round < 2; ++round)
    for (std::uint64_t key = 0; key < 300; ++key) CHECK(square(key) == key * key);
  CHECK(counted == 300);
  for (std::uint64_t key = 0; key < 5000; ++key) CHECK(square(key) == key * key);
}

TEST_CASE("sets and sums of rows") {
  row_set set(200);
  for (const std::uint32_t row : {5, 199, 64, 5, 0}) set.insert(row);
  CHECK(set.size() == 4);
  CHECK(set.has(64));
  CHECK(!set.has(63));
  CHECK(!set.has(100'000));
  std::vector<std::uint32_t> seen;
  set.visit([&](std::uint32_t row) {
    seen.push_back(row);
    return row < 64;
  });
  CHECK(seen == std::vector<std::uint32_t>{0, 5, 64});
  row_sums sums(200);
  for (int round = 0; round < 2; ++round) {
    sums.add(130, 1.5);
    sums.add(2, -1);
    sums.add(130, 2);
    sums.add(2, 1);
    std::map<std::uint32_t, double> drained;
    sums.drain([&](std::uint32_t row, double sum) { drained[row] = sum; });
    CHECK(drained == std::map<std::uint32_t, double>{{2, 0}, {130, 3.5}});
  }
}
