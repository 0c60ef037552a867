// Usage by day and stored reports: what entries leave in the store, and its bytes.
#include <cstdlib>
#include <fstream>
#include <random>
#include <sstream>

#include "machine_world.hpp"
#include "storage/apply/usage_history.hpp"
#include "storage/format_gate.hpp"

using namespace waggle;
using namespace apply_test;

namespace {
namespace usage = usage_history;

log_entry on_day(std::int64_t day, log_entry e) {
  e.time_ms = day * usage::day_ms + 5;
  return e;
}

log_entry requests_on(std::int64_t day, const tenant_id& who, std::uint64_t count) {
  return on_day(day, entry({}, {}, count_reads_op{{{who, 0, count}}}));
}

usage::statement days_until(machine_world& w, const tenant_id& who, std::int64_t today) {
  auto read = usage::read_days(w.kv(), who, {0, today, today});
  REQUIRE(read.has_value());
  CHECK(read->total() == account(w, who).now.total);
  return std::move(*read);
}

/// Keys and values, in order.
std::string stored_history(machine_world& w, const tenant_id& who) {
  std::string all;
  for (const char kind : {'d', 'r', 'u'}) {
    const auto [begin, end] = tenant_keyspace::of_verified_owner(who).range({}, {}, kind);
    const auto take = [&all](std::string_view key, std::string_view value) { all.append(key).append(value); };
    REQUIRE(write_overlay(w.kv()).scan(kv_family::meta, begin, end, take).has_value());
  }
  return all;
}

usage::sent_report report_of_day(std::int64_t day, std::uint64_t position) {
  usage::sent_report report{{day * usage::day_ms, position}, day * usage::day_ms + 7};
  report.ended = usage::sent_report::outcome::rejected;
  report.error = "no";
  report.sdk = true;
  report.body = R"({"vector_count":1})";
  report.calls.push_back({"PUT", "/usage", "{}", 403});
  return report;
}
}  // namespace

TEST_CASE("usage history: each entry counts in its day, whatever the clocks and the batches") {
  const auto who = owner(1);
  std::mt19937 random(7);  // NOLINT(bugprone-random-generator-seed): a failure must replay
  machine_world single, batched(true);
  const auto docs = make(single, who, "docs");
  make(batched, who, "docs");
  std::vector<log_entry> log;
  std::map<std::int64_t, std::uint64_t> requests, inserted;
  for (int n = 0; n < 200; ++n) {
    const std::int64_t day = 100 + n / 20 + static_cast<int>(random() % 2);
    const bool writes = random() % 2 == 0;
    log.push_back(writes ? on_day(day, entry(who, docs, upsert({make_point(std::to_string(n), 1)})))
                         : requests_on(day, who, 1));
    ++(writes ? inserted : requests)[day];
    single.one(log.back());
  }
  batched.apply(log);
  batched.reopen();
  batched.apply_again();
  CHECK(stored_history(single, who) == stored_history(batched, who));
  const auto told = days_until(single, who, 120);
  CHECK(told.earlier == usage_counters{});
  REQUIRE(told.days.size() == 121);
  for (const auto& day : told.days) {
    CHECK(day.total.api_requests == requests[usage::day_of(day.time_ms)]);
    CHECK(day.total.vectors_inserted == inserted[usage::day_of(day.time_ms)]);
  }
}

TEST_CASE("usage history: nothing is stored until the upgrade is finalized") {
  const auto who = owner(1);
  machine_world w;
  format_gate::active_version() = format_gate::release_0_3;
  make(w, who, "docs");
  w.one(requests_on(9, who, 2));
  const auto refused = w.one(entry(who, {}, usage::keep_report_step(report_of_day(9, 1))));
  format_gate::active_version() = format_gate::newest;
  CHECK(refused.code == ec::bad_request);
  CHECK(stored_history(w, who).empty());
  w.one(requests_on(9, who, 3));
  const auto told = days_until(w, who, 9);
  REQUIRE(told.days.size() == 1);
  CHECK(told.earlier.api_requests == 2);
  CHECK(told.days.front().total.api_requests == 3);
}

TEST_CASE("usage history: expired reports go in bounded steps, and an erasure leaves nothing") {
  const auto who = owner(1);
  machine_world w;
  make(w, who, "docs");
  std::vector<log_entry> log;
  for (std::uint64_t n = 0; n <= 1500; ++n)
    log.push_back(entry(who, {}, usage::keep_report_step(report_of_day(n == 0 ? 5 : 4, n))));
  w.apply(log);
  int steps = 0;
  for (; *usage::has_expired(w.kv(), who, {0, 5}); ++steps) w.one(entry(who, {}, usage::trim_step({0, 5})));
  CHECK(steps == 2);
  CHECK(usage::read_reports(w.kv(), who, {0, 9, 9}, std::nullopt, 10)->reports.size() == 1);
  w.one(on_day(6, entry(who, {}, erase_tenant_op{})));
  w.one(entry(who, {}, usage::keep_report_step(report_of_day(6, 1))));
  CHECK(stored_history(w, who).empty());
}

TEST_CASE("usage history: the golden bytes") {
  const auto who = owner(1);
  machine_world w;
  w.one(requests_on(20'000, who, 2));
  w.one(requests_on(20'001, who, 3));
  const auto report = report_of_day(20'001, 2);
  w.one(entry(who, {}, usage::keep_report_step(report)));
  const auto bytes = stored_history(w, who) + usage::trim_step({19'000, 19'900}).value;
  const auto* const file = WAGGLE_GOLDEN_DIR "/usage_history_v1.bin";
  if (std::getenv("WAGGLE_GOLDEN_WRITE") != nullptr) std::ofstream(file, std::ios::binary) << bytes;
  std::ostringstream kept;
  kept << std::ifstream(file, std::ios::binary).rdbuf();
  CHECK(bytes == kept.str());
  const auto encoded = usage::encode_report(report);
  CHECK(usage::encode_report(*usage::decode_report(encoded)) == encoded);
  for (std::size_t size = 0; size < encoded.size(); ++size) CHECK(!usage::decode_report(encoded.substr(0, size)));
}
