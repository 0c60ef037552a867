// Metering and reports: every request counted once, every report the same bytes.
#include <doctest/doctest.h>

#include <array>
#include <map>
#include <thread>

#include "actors/metering/limits_source.hpp"
#include "actors/metering/month_quota.hpp"
#include "actors/metering/usage_meter.hpp"
#include "actors/metering/usage_report.hpp"
#include "actors/protocol/account_board.hpp"
#include "base/clock.hpp"
#include "base/json.hpp"
#include "storage/apply/records.hpp"

using namespace waggle;

namespace {
tenant_id tenant(std::uint8_t n) {
  tenant_id t;
  t.bytes.fill(n);
  return t;
}
constexpr std::uint32_t november = 202611, december = 202612;
constexpr std::optional<std::uint64_t> no_limit;
}  // namespace

TEST_CASE("meter: what is taken is what was counted, once") {
  usage_meter meter;
  constexpr int threads = 4, each = 20'000;
  std::map<tenant_id, std::pair<std::uint64_t, std::uint64_t>> taken;
  const auto take = [&] {
    for (const auto& line : meter.take(3)) {
      taken[line.tenant].first += line.searches;
      taken[line.tenant].second += line.requests;
    }
  };
  std::vector<std::thread> all;
  for (int i = 0; i < threads; ++i)
    all.emplace_back([&, i] {
      for (int n = 0; n < each; ++n) {
        const auto who = tenant(static_cast<std::uint8_t>(1 + (i + n) % 5));
        meter.count_request(who);
        meter.count_searches(who, 2);
      }
    });
  for (int i = 0; i < 2000; ++i) take();
  for (auto& t : all) t.join();
  for (int i = 0; i < 100; ++i) take();
  std::uint64_t searches = 0, requests = 0;
  for (const auto& [who, counts] : taken) searches += counts.first, requests += counts.second;
  CHECK(requests == threads * each);
  CHECK(searches == 2 * threads * each);
  CHECK(meter.take(10).empty());
}

TEST_CASE("meter: bytes are taken once, also of whom nothing else was counted") {
  usage_meter meter;
  meter.count_bytes(tenant(1), 0, 0);
  CHECK(meter.take(10).empty());
  meter.count_bytes(tenant(1), 300, 20);
  meter.count_bytes(tenant(1), 0, 7);
  const auto lines = meter.take(10);
  REQUIRE(lines.size() == 1);
  CHECK(lines[0].bytes_in == 300);
  CHECK(lines[0].bytes_out == 27);
  CHECK(lines[0].requests == 0);
  CHECK(meter.take(10).empty());
}

TEST_CASE("month: the limit is never passed, goes on from what is written, and ends with the month") {
  month_quota quota;
  CHECK_FALSE(quota.knows(november, 0));
  quota.load(november, 0, {november, 7}, 0);
  CHECK(quota.knows(november, 0));
  for (int n = 0; n < 3; ++n) CHECK(quota.admit(november, 10));
  CHECK_FALSE(quota.admit(november, 10));
  CHECK(quota.used() == 10);
  CHECK(quota.admit(november, 11));       // a higher limit frees one
  CHECK_FALSE(quota.knows(november, 2));  // another node has led since
  quota.load(november, 2, {november, 18}, 1);
  CHECK(quota.admit(november, 20));
  CHECK_FALSE(quota.admit(november, 20));
  CHECK_FALSE(quota.knows(december, 2));
  quota.load(december, 2, {november, 11}, 2);
  CHECK(quota.admit(december, 1));
  CHECK_FALSE(quota.admit(december, 1));
}

TEST_CASE("meter: what one tenant counted is taken alone, and not again with the others") {
  usage_meter meter;
  for (std::uint8_t n = 1; n <= 3; ++n) meter.count_request(tenant(n));
  meter.count_searches(tenant(2), 5);
  const auto own = meter.take_one(tenant(2));
  REQUIRE(own);
  CHECK(own->tenant == tenant(2));
  CHECK(own->searches == 5);
  CHECK(own->requests == 1);
  CHECK_FALSE(meter.take_one(tenant(2)));
  CHECK_FALSE(meter.take_one(tenant(9)));
  auto others = meter.take(10);
  CHECK(others.size() == 2);
  for (const auto& line : others) CHECK_FALSE(line.tenant == tenant(2));
  // Taken alone and counted again between two takes.
  meter.count_request(tenant(2));
  CHECK(meter.take_one(tenant(2)));
  meter.count_request(tenant(2));
  others = meter.take(10);
  REQUIRE(others.size() == 1);
  CHECK(others.front().requests == 1);
  CHECK(meter.take(10).empty());
  CHECK(meter.unwritten_requests(tenant(2)) == 0);
}

TEST_CASE("month: requests count that were admitted without a limit") {
  usage_meter meter;
  month_quota quota;
  CHECK(quota.admit(november, no_limit));
  meter.count_request(tenant(1));
  quota.load(november, 0, {}, meter.unwritten_requests(tenant(1)));
  CHECK(quota.admit(november, 2));
  CHECK_FALSE(quota.admit(november, 2));
  CHECK(quota.admit(november, no_limit));
  CHECK(quota.used() == 3);
}

TEST_CASE("account board: forgets whom nobody has asked for since the last look") {
  account_board board;
  tenant_record old;
  old.now.bytes = 1;
  CHECK(board.put_if_absent(tenant(1), old).now.bytes == 1);
  tenant_record newer;
  newer.now.bytes = 2;
  board.put(tenant(1), newer);
  CHECK(board.put_if_absent(tenant(1), old).now.bytes == 2);  // read from disk before the write
  board.put(tenant(2), old);
  board.forget_idle();
  CHECK(board.size() == 2);
  CHECK(board.bytes_of(tenant(1)) == 2u);
  std::size_t seen = 0;
  board.each([&seen](const tenant_id&, const tenant_record&) { ++seen; });
  CHECK(seen == 2);  // a scrape is nobody who asks
  board.forget_idle();
  CHECK(board.size() == 1);
  CHECK_FALSE(board.find(tenant(2)));
  CHECK(board.find(tenant(1))->now.bytes == 2);
}

TEST_CASE("months in UTC") {
  CHECK(utc_month(0) == 197001);
  CHECK(next_utc_month_ms(0) == 31ll * 86'400'000);
  constexpr std::int64_t last_of_2026 = 1'798'761'599'999;  // 2026-12-31T23:59:59.999Z
  CHECK(utc_month(last_of_2026) == 202612);
  CHECK(next_utc_month_ms(last_of_2026) == last_of_2026 + 1);
  CHECK(utc_month(last_of_2026 + 1) == 202701);
}

TEST_CASE("report: only one that has begun; deltas since the last, totals as of its end") {
  tenant_record account;
  account.now.position = 9;
  const ledger_identity ledger{"c", "n1", "vectorizer"};
  CHECK_FALSE(make_report(ledger, tenant(1), account, {}));
  account.reported.position = 3;
  account.reported.total.vectors_inserted = 10;
  account.reported.time_ms = 1000;
  account.reporting = account.reported;
  account.reporting->position = 8;
  account.reporting->time_ms = 61'000;
  account.reporting->total.vectors_inserted = 15;
  account.reporting->total.search_count = 4;
  account.reporting->points = 15;
  account.reporting->total.cpu_us = 77;
  const reported_collections held{{collection_uuid(tenant(1), "docs"), "docs", 15, 600}};
  const auto report = make_report(ledger, tenant(1), account, held);
  REQUIRE(report);
  CHECK(report->position == 8);
  json_parser parser;
  const auto body = parser.parse(report->body);
  REQUIRE(body.has_value());
  const auto number = [](const json_value& v) {
    std::int64_t n = -1;
    return v.get_int64(n) ? n : -1;
  };
  CHECK(number((*body)["from"]) == 3);
  CHECK(number((*body)["to"]) == 8);
  CHECK(number((*body)["deltas"]["vectors_inserted"]) == 5);
  CHECK(number((*body)["deltas"]["search_count"]) == 4);
  CHECK(number((*body)["deltas"]["api_requests"]) == 0);
  CHECK(number((*body)["deltas"]["cpu_us"]) == 77);
  CHECK(number((*body)["vector_count"]) == 15);
  const json_value docs(*(*body)["collections"].as_array().begin());
  // UUIDv5 of "user_01010101-0101-0101-0101-010101010101:docs" in the namespace of hub.md §6.
  CHECK(docs["collection_id"].as_string() == "1f31795b-1ea1-5a90-a5bc-44b157096e1a");
  CHECK(number(docs["storage_bytes"]) == 600);
  CHECK((*body)["period_start"].as_string() == "1970-01-01T00:00:01.000Z");
  CHECK((*body)["idempotency_key"].as_string() == report->idempotency_key);
  // UUIDv5 of "c/01010101-0101-0101-0101-010101010101/1/3-8" in the namespace of hub.md §6.
  CHECK(report->idempotency_key == "69d70d71-dc24-52f0-813c-7b1c1af9c423");
  account.now.position = 20;  // what is counted meanwhile changes neither
  CHECK(make_report(ledger, tenant(1), account, held)->body == report->body);
}

TEST_CASE("gauge reports: the same totals, nothing added, one key for each hour") {
  const ledger_identity ledger{"c", "n1", "vectorizer"};
  usage_mark at;
  at.position = 8;
  at.points = 15;
  at.total.vectors_inserted = 20;
  const reported_collections held{{collection_uuid(tenant(1), "a"), "a", 15, 600}, {collection_uuid(tenant(1), "b"), "b", 0, 0}};
  const auto made = [&](std::int64_t hour_ms) { return make_gauge_report(ledger, tenant(1), at, held, hour_ms); };
  const auto first = made(3'600'000);
  json_parser parser;
  const auto body = parser.parse(first.body);
  REQUIRE(body.has_value());
  std::uint64_t from = 0, to = 0, points = 0, inserted = 1;
  CHECK((*body)["from"].get_uint64(from));
  CHECK((*body)["to"].get_uint64(to));
  CHECK((*body)["vector_count"].get_uint64(points));
  CHECK((*body)["deltas"]["vectors_inserted"].get_uint64(inserted));
  CHECK(std::array{from, to, points, inserted} == std::array<std::uint64_t, 4>{8, 8, 15, 0});
  CHECK((*body)["timestamp"].as_string() == "1970-01-01T01:00:00.000Z");
  CHECK(made(3'600'000).body == first.body);
  CHECK(made(7'200'000).idempotency_key != first.idempotency_key);
}

TEST_CASE("limits: HiveHub's word holds until its lease ends, or for so long; then the rule") {
  const tenant_limits configured{{10, 100, 1000, std::nullopt}, {60, 600, 6000}};
  auto said = configured;
  said.quota.points = 7;
  said.quota.said_ms = 1000;
  said.origin = limits_origin::hub;
  const auto at = [&](std::int64_t now_ms, expired_entitlement rule) {
    return in_force(said, configured, {10, rule}, now_ms).quota;
  };
  for (const std::int64_t lease_ms : {0, 5000}) {
    said.quota.expires_ms = lease_ms;
    const auto end = lease_ms > 0 ? lease_ms : 11'000;
    for (const auto rule : {expired_entitlement::enforce_last, expired_entitlement::defaults, expired_entitlement::deny_growth}) {
      CHECK(at(end - 1, rule).points == 7u);
      CHECK_FALSE(at(end - 1, rule).no_growth);
    }
    CHECK(at(end, expired_entitlement::enforce_last) == said.quota);
    CHECK(at(end, expired_entitlement::defaults) == configured.quota);
    CHECK(at(end, expired_entitlement::deny_growth).no_growth);
  }
  said.quota.said_ms = 0;  // never a word of HiveHub's
  said.quota.expires_ms = 0;
  CHECK_FALSE(at(1'000'000, expired_entitlement::deny_growth).no_growth);
}

TEST_CASE("limits: what the hub leaves out is the configuration's, and zero requests a minute are not without limit") {
  tenant_limits configured{{10, 100, 1000, std::nullopt}, {60, 600, 6000}};
  hub_quota said;
  said.points = {true, 5};
  said.bytes = {true, std::nullopt};
  said.per_minute = {true, 0};
  said.per_hour = {true, std::nullopt};
  const auto limits = with_quota(configured, said);
  CHECK(limits.quota.collections == 10u);
  CHECK(limits.quota.points == 5u);
  CHECK_FALSE(limits.quota.bytes);
  CHECK(limits.rates.per_minute == 1);
  CHECK(limits.rates.per_hour == 0);
  CHECK(limits.rates.per_day == 6000);
}
