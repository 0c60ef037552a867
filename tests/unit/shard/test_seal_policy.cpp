// Workloads on paper: how many rows the policy writes and links, and how many files it leaves.
#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <memory>
#include <random>
#include <utility>

#include "storage/shard/seal_policy.hpp"

namespace waggle::test {
namespace {

/// Points are numbered, and a point's vector never changes.
class paper_shard {
 public:
  build_bounds bounds;
  std::size_t row_bytes = 2600;
  bool disk_full = false;
  std::size_t written = 0, linked = 0, files_made = 0;

  /// Inserts or updates points `first .. first+count-1` in requests of 500.
  void upsert(std::size_t first, std::size_t count, write_pace pace) {
    for (std::size_t done = 0; done < count; done += 500) {
      for (auto point = first + done; point < first + std::min(count, done + 500); ++point) put(point);
      build(pace);
    }
  }

  void erase(std::size_t first, std::size_t count) {
    for (auto point = first; point < std::min(first + count, homes_.size()); ++point)
      if (auto* home = std::exchange(homes_[point], nullptr)) --home->shape.live;
  }

  void build(write_pace pace) {
    for (int jobs = 0; const auto job = next(pace); ++jobs) {
      REQUIRE(jobs < 100);
      execute(*job);
    }
  }

  void start_with(std::size_t points) {
    upsert(0, points, write_pace::importing);
    build(write_pace::idle);
    written = linked = files_made = 0;
  }

  std::optional<planned_job> next(write_pace pace) const {
    shard_outline shard{{}, bounds, row_bytes, true, disk_full};
    for (const auto& one : runs_) shard.runs.push_back(one->shape);
    return plan_job(shard, pace);
  }

  std::size_t segments() const { return runs_.size() - 1; }
  std::size_t unsealed() const {
    std::size_t rows = 0;
    for (const auto& one : runs_) rows += one->shape.sealed ? 0 : one->shape.live;
    return rows;
  }

 private:
  struct run {
    planned_run shape;
    std::vector<std::size_t> points;
  };

  void put(std::size_t point) {
    erase(point, 1);
    if (point >= homes_.size()) homes_.resize(point + 1);
    auto& active = *runs_.back();
    homes_[point] = &active;
    active.points.push_back(point);
    ++active.shape.live;
    active.shape.heap_bytes += row_bytes;
    if (++active.shape.rows == bounds.seal_rows) runs_.push_back(std::make_shared<run>());
  }

  /// As in a build: the best graph is continued if over half of its rows are in the new segment.
  std::size_t rows_keeping_links(const run& made, std::size_t last) const {
    std::size_t best = 0;
    for (const auto& old : std::span(runs_).first(last)) {
      if (!old->shape.linked || old->shape.rows >= 2 * made.points.size()) continue;
      const std::size_t kept = std::ranges::count(old->points, &made, [this](auto point) { return homes_[point]; });
      if (2 * kept > old->shape.rows) best = std::max(best, kept);
    }
    return best;
  }

  void execute(const planned_job& job) {
    const auto [first, last] = job.runs;
    if (last == runs_.size()) runs_.push_back(std::make_shared<run>());
    const auto made = std::make_shared<run>();
    for (auto i = first; i < last; ++i)
      for (const auto point : runs_[i]->points) {
        if (homes_[point] != runs_[i].get()) continue;
        homes_[point] = made.get();
        made->points.push_back(point);
      }
    const auto rows = made->points.size();
    REQUIRE(rows <= bounds.segment_rows_max);
    made->shape = {!job.spills, rows, rows, false, !job.spills && rows >= job.graph_rows_min};
    if (made->shape.linked) linked += rows - rows_keeping_links(*made, last);
    written += rows;
    const auto at = runs_.erase(runs_.begin() + static_cast<std::ptrdiff_t>(first),
                                runs_.begin() + static_cast<std::ptrdiff_t>(last));
    if (rows == 0) return;
    runs_.insert(at, made);
    ++files_made;
  }

  std::vector<std::shared_ptr<run>> runs_{std::make_shared<run>()};
  std::vector<run*> homes_;  ///< by point; null if it is deleted
};

}  // namespace

TEST_CASE("seal policy: an import links each row once and ends in one segment") {
  for (const std::size_t points : {6000, 9000, 100'000, 1'000'000}) {
    paper_shard shard;
    shard.upsert(0, points, write_pace::importing);
    CHECK(shard.linked == 0);
    shard.build(write_pace::trickle);
    CHECK(shard.linked == points);
    CHECK(shard.written <= 2 * points);
    CHECK(shard.segments() == 1);
    CHECK(shard.unsealed() == 0);
    CHECK_FALSE(shard.next(write_pace::idle).has_value());
  }
}

TEST_CASE("seal policy: searches, the size of a segment and overwritten rows limit what is deferred") {
  paper_shard shard;
  SUBCASE("searched") {
    shard.upsert(0, 100'000, write_pace::bulk);
    CHECK(shard.unsealed() < shard.bounds.seal_rows);
  }
  SUBCASE("small segments") {
    shard.bounds.segment_rows_max = 20'000;
    shard.upsert(0, 100'000, write_pace::importing);
    CHECK(shard.unsealed() < 20'000 + shard.bounds.seal_rows);
  }
  SUBCASE("the same points again and again") {
    for (int i = 0; i < 200; ++i) shard.upsert(0, 500, write_pace::importing);
    CHECK(shard.segments() <= 2);
  }
}

TEST_CASE("seal policy: a tiny shard costs no file, and a trickle none per write") {
  paper_shard shard;
  std::size_t first_file_at = 1024;
  SUBCASE("large rows") {}
  SUBCASE("small rows") {
    shard.row_bytes = 100;
    first_file_at = 4096;
  }
  for (std::size_t point = 0; point < 20'000; ++point) {
    REQUIRE((shard.files_made != 0) == (point >= first_file_at));
    shard.upsert(point, 1, write_pace::idle);
    REQUIRE(shard.segments() <= 2);
  }
  CHECK(shard.files_made == 20'000 / first_file_at);
}

TEST_CASE("seal policy: updates of a tiny file's points cost no file each") {
  paper_shard shard;
  shard.start_with(2000);
  shard.erase(2, 1998);
  for (std::size_t i = 0; i < 100; ++i) shard.upsert(i % 2, 1, write_pace::trickle);
  CHECK(shard.files_made <= 2);
  CHECK(shard.segments() == 0);
}

TEST_CASE("seal policy: a nearly full disk gets no optional build, but loses its dead rows") {
  paper_shard shard;
  shard.start_with(50'000);
  shard.upsert(50'000, shard.bounds.seal_rows + 5000, write_pace::bulk);
  REQUIRE(shard.segments() == 2);
  REQUIRE(shard.next(write_pace::forced).has_value());
  CHECK_FALSE(shard.next(write_pace::low_disk).has_value());
  shard.erase(0, 50'000);
  shard.build(write_pace::low_disk);
  CHECK(shard.segments() == 1);
  CHECK(shard.unsealed() == 5000);
}

TEST_CASE("seal policy: replacing 4,000 points writes only those at any size") {
  for (const std::size_t points : {100'000, 1'000'000}) {
    paper_shard shard;
    shard.start_with(points);
    shard.erase(50'000, 4000);
    shard.upsert(points, 4000, write_pace::bulk);
    shard.build(write_pace::trickle);
    shard.build(write_pace::idle);
    CHECK(shard.written == 4000);
    CHECK(shard.linked == 4000);
    CHECK(shard.unsealed() == 0);
  }
}

TEST_CASE("seal policy: steady growth writes each row a few times") {
  paper_shard shard;
  std::size_t points = 0;
  for (const auto& [until, writes_max] : std::map<std::size_t, double>{{100'000, 4.5}, {1'000'000, 7}}) {
    for (; points < until; points += 500) {
      shard.upsert(points, 500, write_pace::trickle);
      REQUIRE(shard.segments() <= 4);
    }
    CHECK(static_cast<double>(shard.written) <= writes_max * static_cast<double>(points));
    CHECK(2 * shard.linked <= 5 * points);
  }
  shard.build(write_pace::idle);
  CHECK(shard.segments() <= 3);
}

TEST_CASE("seal policy: updated points keep their links") {
  paper_shard shard;
  std::size_t points = 100'000;
  auto pace = write_pace::importing;
  SUBCASE("in bulk") {}
  SUBCASE("beside searches") { pace = write_pace::bulk; }
  SUBCASE("fewer than fill a run") {
    points = 6000;
    pace = write_pace::trickle;
  }
  SUBCASE("in several segments of the largest size") {
    shard.bounds.segment_rows_max = 4 * shard.bounds.seal_rows;
    points = 3 * shard.bounds.segment_rows_max;
  }
  shard.start_with(points);
  shard.upsert(0, points, pace);
  shard.build(write_pace::trickle);
  CHECK(shard.linked <= points / 10);
  CHECK(shard.written <= 4 * points);
}

TEST_CASE("seal policy: a backlog of several steps leaves each dead segment for its successors") {
  build_bounds bounds;
  bounds.segment_rows_max = 10'000;
  const planned_run dead{true, 10'000, 0, false, true}, spilled{false, 10'000, 10'000};
  CHECK(plan_build(std::vector{dead, dead, spilled, spilled}, bounds) == planned_build{2, 3});
}

TEST_CASE("seal policy: a full disk drops a dead segment without writing") {
  paper_shard shard;
  shard.start_with(20'000);
  shard.upsert(0, 20'000, write_pace::importing);
  CHECK(shard.next(write_pace::trickle)->runs == planned_build{0, 4});
  shard.disk_full = true;
  CHECK(shard.next(write_pace::trickle)->runs == planned_build{0, 1});
}

TEST_CASE("seal policy: any history comes to rest, and no job is missed for want of a timer") {
  std::mt19937 random(5);  // NOLINT(bugprone-random-generator-seed): reproducible
  paper_shard shard;
  shard.bounds.segment_rows_max = 60'000;
  const write_pace paces[] = {write_pace::importing, write_pace::bulk, write_pace::trickle, write_pace::idle,
                              write_pace::forced};
  for (int step = 0; step < 1000; ++step) {
    const std::size_t first = random() % 150'000, count = 1 + random() % (2U << random() % 15);
    if (random() % 3 == 0)
      shard.erase(first, count);
    else
      shard.upsert(first, count, paces[random() % std::size(paces)]);
    for (const auto pace : paces)
      if (shard.next(pace)) REQUIRE(shard.next(write_pace::idle).has_value());
  }
  shard.build(write_pace::idle);
  CHECK(shard.unsealed() < 1024);
  CHECK(shard.segments() <= shard.bounds.segments_max);
}

TEST_CASE("seal policy: the pace follows the rate of writes") {
  constexpr std::int64_t tick_us = 100'000;
  pace_meter meter;
  std::int64_t now_us = 0;
  const auto write_for = [&](int ticks, std::size_t changes, write_pace expected) {
    for (int i = 0; i < ticks; ++i) {
      meter.note_write(changes, now_us += tick_us);
      REQUIRE(meter.at(now_us, false) == expected);
    }
  };
  write_for(1000, 10, write_pace::trickle);
  write_for(1, 512, write_pace::importing);
  CHECK(meter.at(now_us, true) == write_pace::bulk);
  write_for(pace_meter::import_us_max / tick_us - 1, 100, write_pace::importing);
  write_for(10, 100, write_pace::bulk);
  CHECK(meter.at(meter.trickle_from_us() - 1, false) == write_pace::bulk);
  CHECK(meter.at(now_us + 7'000'000, false) == write_pace::trickle);
  CHECK(meter.at(now_us += pace_meter::idle_us, false) == write_pace::idle);
  write_for(1, 512, write_pace::importing);
}

}  // namespace waggle::test
