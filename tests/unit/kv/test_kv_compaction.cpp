// The store finds ranges that are largely erased, and compacting them frees their files.
#include <doctest/doctest.h>

#include <random>

#include "base/clock.hpp"
#include "child_process.hpp"
#include "kv_support.hpp"
#include "storage/kv/erased_ranges.hpp"

using namespace waggle;
using namespace waggle::test;

namespace {
/// One shard of 2,000 points that do not compress, in sorted files.
struct filled_store {
  explicit filled_store(bool apart = false, bool flushed = true) {
    options.directory = dir.path() / "_node" / "kv";
    if (apart) options.tenants_root = dir.path();
    reopen();
    std::mt19937 random(1);  // NOLINT(bugprone-random-generator-seed): the test repeats itself
    kv_batch batch;
    std::string value(2000, ' ');
    for (int i = 0; i < 2000; ++i) {
      for (auto& byte : value) byte = static_cast<char>(random());
      batch.put(kv_family::points, prefix + padded(i), value);
    }
    write(batch);
    if (flushed) REQUIRE(kv->flush_memtables().has_value());
  }
  void reopen() {
    kv.reset();
    kv = kv_store::open(options).value();
  }
  void write(const kv_batch& batch) const { REQUIRE(kv->write(batch, kv_sync::no).has_value()); }
  void erase(int from, int to) const {
    kv_batch batch;
    for (int i = from; i < to; ++i) batch.erase(kv_family::points, prefix + padded(i));
    write(batch);
  }
  void drop() const {
    kv_batch batch;
    batch.erase_range(kv_family::points, prefix, prefix + "~");
    write(batch);
  }
  std::vector<kv_garbage> garbage() const {
    return kv->find_garbage(system_clock().steady_us() + erased_ranges::quiet_us, stop);
  }
  std::uint64_t bytes() const { return kv->stats().family_bytes[static_cast<std::size_t>(kv_family::points)]; }

  const std::string prefix = key_of(tenant(1), "collect1shrdP");
  temp_dir dir;
  kv_store::options options;
  std::unique_ptr<kv_store> kv;
  std::atomic<bool> stop{false};
};
}  // namespace

TEST_CASE("kv: a range is garbage once much of it is erased, and its live keys survive the compaction") {
  for (const bool apart : {false, true}) {
    filled_store s(apart);
    const auto before = s.bytes();
    s.erase(0, 100);
    CHECK(s.garbage().empty());
    CHECK_FALSE(s.kv->may_have_garbage());
    s.erase(100, 1900);
    const auto found = s.garbage();
    REQUIRE(found.size() == 1);
    CHECK(found[0].percent == 95);
    REQUIRE(s.kv->compact(found, s.stop).has_value());
    CHECK(s.bytes() < before / 10);
    std::string value;
    for (int i = 0; i < 2000; ++i)
      REQUIRE(s.kv->get(kv_family::points, s.prefix + padded(i), value).value() == (i >= 1900));
  }
}

TEST_CASE("kv: what a snapshot sees is no garbage until it is released") {
  filled_store s;
  auto held = s.kv->snapshot();
  s.drop();
  CHECK(s.garbage().empty());
  held.reset();
  REQUIRE(s.kv->compact(s.garbage(), s.stop).has_value());
  CHECK(s.bytes() < 10'000);
}

TEST_CASE("kv: a dropped range keeps its size when another compaction comes before the measurement") {
  for (const bool apart : {false, true}) {
    for (const bool flushed : {false, true}) {
      filled_store s(apart, flushed);
      s.drop();
      REQUIRE(s.kv->compact_all(s.stop).has_value());
      const auto found = s.garbage();
      REQUIRE(found.size() == 1);
      CHECK(found[0].bytes >= 4'000'000);
    }
  }
}

TEST_CASE("kv: a collection that was dropped just before a restart is found") {
  filled_store s;
  s.reopen();
  CHECK(s.garbage().empty());
  s.drop();
  s.reopen();
  REQUIRE(s.kv->compact(s.garbage(), s.stop).has_value());
  CHECK(s.bytes() < 10'000);
}

TEST_CASE("kv: erasing without a pause delays a measurement only so long") {
  erased_ranges ranges;
  const auto where = erased_ranges::with_prefix("a\xff");
  CHECK(where.second == "b");
  std::int64_t now_us = 0;
  for (; now_us < erased_ranges::delay_us_max; now_us += 1'000'000) {
    ranges.add(where, {.keys = 1, .first_us = now_us, .last_us = now_us});
    REQUIRE(ranges.take_due(now_us).empty());
  }
  CHECK(ranges.take_due(now_us).at(where).keys == 30);
  CHECK_FALSE(ranges.pending());
}

TEST_CASE("kv: a failure at a memtable switch does not end the process") {
  for (const char* name : {"sync error at a memtable switch", "write error among flushes"}) {
    temp_dir dir;
    CHECK_MESSAGE(child::start(name, dir.path()).wait() == 0, std::string(name));
  }
}
