#include <doctest/doctest.h>

#include <set>

#include "storage/backup/backup_schedule.hpp"

using namespace waggle;

namespace {
constexpr std::int64_t hour_ms = 3'600'000, day_ms = 24 * hour_ms, now_ms = 20'000 * day_ms + 5 * hour_ms + 123;

backup_schedule of(std::uint8_t who) {
  backup_schedule s;
  s.user.bytes.fill(who);
  s.set_ms = now_ms;
  return s;
}
backup_schedule::outcome made(std::int64_t due_ms, std::string id) { return {due_ms, due_ms + 1, std::move(id), "", ""}; }
}  // namespace

TEST_CASE("each user has another time of the period, and keeps it") {
  std::set<std::int64_t> times;
  for (int who = 1; who <= 100; ++who) {
    auto s = of(static_cast<std::uint8_t>(who));
    s.every_hours = 6;
    CHECK_FALSE(s.due(now_ms).has_value());
    const auto next = s.next_ms(now_ms);
    CHECK(next > now_ms);
    CHECK(next <= now_ms + 6 * hour_ms);
    CHECK(s.due(next).value_or(0) == next);
    s.take(made(next, "a"), true);
    CHECK_FALSE(s.due(next + 6 * hour_ms - 1).has_value());
    CHECK(s.next_ms(next) == next + 6 * hour_ms);
    times.insert(next / (6 * 60'000));  // sixtieths of the period
  }
  CHECK(times.size() > 40);
}

TEST_CASE("once a day: within half an hour from the minute on") {
  for (int who = 1; who <= 50; ++who) {
    auto s = of(static_cast<std::uint8_t>(who));
    s.daily_minute = read_minute("03:30");
    const auto of_day = s.next_ms(now_ms) % day_ms;
    CHECK(of_day >= 3 * hour_ms + hour_ms / 2);
    CHECK(of_day < 4 * hour_ms);
  }
}

TEST_CASE("missed times are made up once") {
  auto s = of(7);
  s.every_hours = 2;
  const auto much_later = now_ms + 30 * day_ms;
  const auto due = s.due(much_later);
  REQUIRE(due.has_value());
  CHECK(*due > much_later - 2 * hour_ms);
  s.take(made(*due, "a"), true);
  CHECK_FALSE(s.due(much_later).has_value());
}

TEST_CASE("chains end: each so manieth backup has everything") {
  auto s = of(9);
  s.every_hours = 1;
  s.native = s.incremental = true;
  s.full_every = 3;
  std::string kinds;
  for (int n = 1; n <= 7; ++n) {
    kinds += s.next_is_full() ? 'F' : 'i';
    s.take(made(now_ms + n * hour_ms, std::to_string(n)), s.next_is_full());
    if (n != 4) continue;
    s.take({now_ms + n * hour_ms, 1, "", "QUOTA_EXCEEDED", "no"}, false);  // what failed counts for nothing
    CHECK(s.last.error_code == "QUOTA_EXCEEDED");
  }
  CHECK(kinds == "FiiFiiF");
  CHECK(s.made == std::vector<std::string>{"7", "6", "5", "4", "3", "2", "1"});
}

TEST_CASE("a schedule comes back from its record as it was") {
  auto s = of(3);
  s.daily_minute = read_minute("23:59");
  s.native = s.incremental = s.has_full = true;
  s.full_every = 5;
  s.keep = 12;
  s.since_full = 2;
  s.collections = std::vector<std::string>{"docs", "\"ü\""};
  s.made = {"b", "a"};
  s.last = {1, 2, "", "CONFLICT", "why"};
  const auto text = encode_schedule(s);
  const auto back = decode_schedule(text);
  REQUIRE(back.has_value());
  CHECK(encode_schedule(*back) == text);
  CHECK(back->next_ms(now_ms) == s.next_ms(now_ms));
  CHECK_FALSE(decode_schedule("{}").has_value());
  for (const auto wrong : {"", "3:30", "24:00", "12:60", "ab:cd", "12:300"}) CHECK_FALSE(read_minute(wrong).has_value());
}
