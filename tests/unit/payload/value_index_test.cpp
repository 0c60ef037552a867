// Rows by their values: the same answers as the filter gives when it is asked row by row.
#include <cstdio>
#include <rapidcheck.h>

#include <atomic>
#include <chrono>
#include <thread>

#include "ask.hpp"
#include "base/work_limit.hpp"
#include "naive_filter.hpp"
#include "storage/payload/value_index.hpp"

using namespace waggle;

namespace {

/// Payloads as a segment has them: one after the other, with readable bytes behind the last.
class payloads {
 public:
  void add(std::string_view text) {
    texts_.append(text);
    ends_.push_back(texts_.size());
  }
  std::uint32_t rows() const { return static_cast<std::uint32_t>(ends_.size()); }
  std::string_view at(std::uint32_t row) const {
    const std::size_t begin = row == 0 ? 0 : ends_[row - 1];
    return std::string_view(texts_).substr(begin, ends_[row] - begin);
  }
  void seal() { texts_.append(json_parser::padding, ' '); }
  value_index index(std::size_t bytes_max = 1 << 24) const {
    return {rows(), [this](std::uint32_t row) { return at(row); }, bytes_max};
  }

 private:
  std::string texts_;
  std::vector<std::size_t> ends_;
};

filter parsed(const std::string& text) {
  json_parser parser;
  const auto f = filter::parse(parser.parse(text).value(), test::words);
  REQUIRE_MESSAGE(f.has_value(), text);
  return *f;
}

payloads numbered(std::uint32_t rows) {
  payloads all;
  for (std::uint32_t i = 0; i < rows; ++i)
    all.add(i % 10 == 9 ? "" : "{\"n\":" + std::to_string(i) + ",\"half\":" + std::to_string(i) + ".5,\"kind\":\"k" +
                                   std::to_string(i % 7) + "\",\"tags\":[\"a\",\"t" + std::to_string(i % 3) + "\"]}");
  all.seal();
  return all;
}

}  // namespace

TEST_CASE("rows by value: agree with the filter asked row by row, on random filters and payloads") {
  int exact = 0, narrowed = 0;
  CHECK(rc::check("random", [&] {
    payloads all;
    std::vector<filter> filters;
    for (int i = 0; i < 60; ++i) {
      const auto [condition, payload] = test::random_meeting();
      all.add(test::to_json(payload));
      all.add(test::to_json(test::random_object(3)));
      filters.push_back(parsed(test::to_json(condition)));
      if (i % 4 == 0) filters.push_back(parsed(test::to_json(test::random_filter(2))));
    }
    all.add("");
    all.seal();
    const auto index = all.index();
    for (const auto& f : filters) {
      const auto selected = index.select(f);
      if (!selected) continue;
      std::size_t count = 0;
      for (std::uint32_t row = 0; row < all.rows(); ++row) {
        const bool expected = f.matches("p", all.at(row), true);
        RC_ASSERT(!expected || selected->has(row));
        if (selected->exact) RC_ASSERT(expected == selected->has(row));
        count += selected->has(row);
      }
      RC_ASSERT(count == selected->count);
      ++(selected->exact ? exact : narrowed);
    }
  }));
  MESSAGE("exact ", exact, ", narrowed ", narrowed);
  CHECK(exact > 1000);
  CHECK(narrowed > 100);
}

TEST_CASE("rows by value: lists, ranges, words and their negations") {
  const auto all = numbered(1000);
  const auto index = all.index();
  const auto count = [&](const char* text) {
    const auto f = parsed(text);
    const auto selected = index.select(f);
    REQUIRE(selected);
    CHECK(selected->exact);
    std::size_t expected = 0;
    for (std::uint32_t row = 0; row < all.rows(); ++row) expected += f.matches("x", all.at(row), true);
    CHECK(selected->count == expected);
    return selected->count;
  };
  CHECK(count(R"({"must":[{"key":"kind","match":{"value":"k3"}}]})") > 100);
  CHECK(count(R"({"must":[{"key":"n","match":{"any":[5,18,9,4000]}}]})") == 2);
  CHECK(count(R"({"must":[{"key":"n","range":{"gte":10,"lt":20}}]})") == 9);
  CHECK(count(R"({"must":[{"key":"half","range":{"gt":10.5,"lte":12.5}}]})") == 2);
  CHECK(count(R"({"must":[{"key":"n","range":{"gt":2000}}]})") == 0);
  CHECK(count(R"({"must":[{"key":"tags","match":{"value":"t1"}}],"must_not":[{"key":"n","range":{"lt":500}}]})") > 100);
  CHECK(count(R"({"should":[{"key":"n","match":{"value":1}},{"key":"kind","match":{"except":["k0"]}}]})") > 700);
  CHECK(count(R"({"must_not":[{"key":"missing","match":{"value":1}}]})") == 1000);
}

TEST_CASE("rows by value: wide ranges and frequent values of many rows") {
  payloads all;
  for (std::uint32_t i = 0; i < 5000; ++i)
    all.add("{\"n\":" + std::to_string(i * 7919 % 5000) + ",\"side\":\"" + (i % 3 == 0 ? "left" : "right") + "\",\"two\":[" +
            std::to_string(i % 100) + "," + std::to_string((i + 50) % 100) + "]}");
  all.seal();
  const auto index = all.index();
  const auto agrees = [&](const std::string& condition) {
    const auto f = parsed("{\"must\":[" + condition + "]}");
    const auto selected = index.select(f);
    REQUIRE(selected);
    REQUIRE(selected->exact);
    for (std::uint32_t row = 0; row < all.rows(); ++row) REQUIRE(selected->has(row) == f.matches("x", all.at(row), true));
  };
  // Around the ends of stretches.
  for (const int from : {0, 1, 311, 312, 313, 624, 2500, 4999})
    for (const int to : {312, 313, 936, 4679, 4680, 4999, 6000})
      agrees(R"({"key":"n","range":{"gte":)" + std::to_string(from) + ",\"lt\":" + std::to_string(to) + "}}");
  for (const int to : {1, 30, 51, 99}) agrees(R"({"key":"two","range":{"lt":)" + std::to_string(to) + "}}");
  agrees(R"({"key":"side","match":{"value":"left"}})");
  agrees(R"({"key":"side","match":{"any":["right","left"]}})");
}

TEST_CASE("rows by value: memory and time are bounded, and nothing is lost by that") {
  const auto all = numbered(5000);
  const auto f = parsed(R"({"must":[{"key":"n","range":{"lt":100}}]})");
  const auto small = all.index(1000);
  CHECK_FALSE(small.select(f));
  CHECK_FALSE(small.select(f));
  CHECK(small.bytes() <= 1000);

  const auto index = all.index();
  const std::atomic<bool> stop{true};
  {
    const work_limit none(std::chrono::steady_clock::now(), stop);
    CHECK_THROWS_AS(index.select(f), work_stopped);
  }
  REQUIRE(index.select(f));
  CHECK(index.select(f)->count == 90);
  CHECK(index.bytes() > 0);
}

TEST_CASE("rows by value: those of the last filters are kept, and no more") {
  const auto all = numbered(2000);
  const auto index = all.index();
  const auto less_than = [](int n) { return parsed(R"({"must":[{"key":"n","range":{"lt":)" + std::to_string(n) + "}}]}"); };
  const auto first = index.select(less_than(1000));
  REQUIRE(first);
  CHECK(index.select(less_than(1000)) == first);
  const auto bytes = index.bytes();
  for (int n = 0; n < 100; ++n) {
    const auto one = index.select(less_than(n));
    REQUIRE(one);
    CHECK(one->count == static_cast<std::size_t>(n - n / 10));
    CHECK(index.select(less_than(1000)) == first);  // used all the time
  }
  CHECK(index.bytes() < bytes + 16 * 400);
  for (int n = 100; n < 116; ++n) index.select(less_than(n));
  const auto again = index.select(less_than(1000));
  CHECK(again != first);
  CHECK(again->bits() == first->bits());
  // A filter that is too long is answered, too.
  const auto text = "{\"must\":[{\"key\":\"kind\",\"match\":{\"value\":\"" + std::string(2000, 'k') + "\"}}]}";
  CHECK(index.select(parsed(text))->count == 0);
}

TEST_CASE("rows by value: times, places and words of which each row has its own; values that many share") {
  constexpr std::uint32_t rows = 70'000;  // more than one part of a bitmap holds
  payloads all;
  for (std::uint32_t i = 0; i < rows; ++i) {
    char text[256];
    std::snprintf(text, sizeof text,
                  R"({"at":"2024-05-%02uT%02u:%02u:%02u%s","in":{"lat":%.3f,"lon":%.3f},"say":"a%u b%u c%u","two":["a%u c%u","b%u"],"odd":%s,"kind":%u})",
                  1 + i % 28, i % 23, i % 59, i % 53, i % 3 == 0 ? "Z" : "+11:00", i * 7919 % 180'001 / 1000.0 - 90, i * 613 % 360'001 / 1000.0 - 180,
                  i % 7, i % 400, i, i % 7, i, i % 400, i % 50 == 0 ? "false" : "true", i % 100);
    all.add(text);
  }
  all.seal();
  const auto index = all.index(1 << 26);
  const auto agrees = [&](const std::string& condition, bool exact = true) {
    CAPTURE(condition);
    const auto f = parsed("{\"must\":[" + condition + "]}");
    auto selected = index.select(f);
    for (int more = 0; more < 100 && !selected; ++more) selected = index.select(f);
    REQUIRE(selected);
    CHECK(selected->exact == exact);
    CHECK(selected->count > 0);
    CHECK(selected->count < (exact ? rows : 100));
    std::size_t wrong = 0;
    for (std::uint32_t row = 0; row < rows; ++row) wrong += f.matches("x", all.at(row), true) ? !selected->has(row) : exact && selected->has(row);
    CHECK(wrong == 0);
  };
  agrees(R"({"key":"odd","match":{"value":true}})");
  CHECK(index.bytes() < rows / 2);
  agrees(R"({"key":"kind","match":{"any":[3,99]}})");
  agrees(R"({"key":"at","range":{"gt":"2024-05-01T00:00:00Z","lte":"2024-05-20T08:00:00-03:00"}})");
  agrees(R"({"key":"at","range":{"lte":"2024-05-01"}})");
  agrees(R"({"key":"in","geo_radius":{"center":{"lat":10,"lon":179},"radius":900000}})");
  agrees(R"({"key":"in","geo_radius":{"center":{"lat":-88,"lon":0},"radius":900000}})");
  agrees(R"({"key":"in","geo_bounding_box":{"top_left":{"lat":40,"lon":170},"bottom_right":{"lat":-5,"lon":-160}}})");
  agrees(R"({"key":"in","geo_polygon":{"exterior":{"points":[{"lat":0,"lon":0},{"lat":50,"lon":9},{"lat":-9,"lon":70},{"lat":0,"lon":0}]}}})");
  agrees(R"({"key":"say","match":{"text":"b7 a3"}})");
  agrees(R"({"key":"say","match":{"text_any":"a3 c69999 nothing"}})");
  agrees(R"({"key":"say","match":{"phrase":"a3 b7"}})", false);
  agrees(R"({"key":"two","match":{"text":"a3 b7"}})", false);
}

TEST_CASE("rows by value: no filter reads a payload for a declared index") {
  const auto all = numbered(3000);
  const std::vector<declared_index> declared{{"n"}, {"kind", test::words}, {"no path["}};
  std::size_t read = 0;
  const value_index index(all.rows(), [&](std::uint32_t row) { return ++read, all.at(row); }, 1 << 24);
  CHECK_FALSE(index.declare(declared, std::atomic<bool>(true)));
  CHECK_FALSE(index.has_declared(declared));
  CHECK(index.declare(declared, std::atomic<bool>(false)));
  CHECK(index.has_declared(declared));
  CHECK(std::exchange(read, 0) == 2 * all.rows());
  CHECK(index.select(parsed(R"({"must":[{"key":"n","range":{"lt":100}}]})"))->count == 90);
  CHECK(index.select(parsed(R"({"must":[{"key":"kind","match":{"text":"k3"}},{"key":"n","range":{"lt":70}}]})"))->count == 9);
  CHECK(read == 0);
  CHECK(index.select(parsed(R"({"must":[{"key":"half","range":{"lt":100}}]})"))->count == 90);
  CHECK(read == all.rows());
  // What is declared no longer is collected again by use.
  CHECK(index.declare({declared.front()}, std::atomic<bool>(false)));
  CHECK(index.select(parsed(R"({"must":[{"key":"kind","match":{"text":"k3"}},{"key":"n","range":{"lt":10}}]})"))->count == 1);
  CHECK(read == 2 * all.rows());
}

TEST_CASE("rows by value: ranges tell numbers apart that no double does") {
  payloads all;
  for (const auto* n : {"-1e300", "-9223372036854775808", "-9223372036854775807", "-0.0", "5e-324", "1", "1.5", "9007199254740993", "18446744073709551614",
                        "18446744073709551615", "1e20", "1.7976931348623157e308", "\"7\"", "true", "null"})
    all.add(std::string("{\"n\":") + n + "}");
  all.seal();
  const auto index = all.index();
  const auto from = [&](const std::string& least) { return index.select(parsed(R"({"must":[{"key":"n","range":{"gte":)" + least + "}}]}"))->count; };
  for (std::uint32_t row = 0; row < 12; ++row) CHECK(from(std::string(all.at(row).substr(5, all.at(row).size() - 6))) == 12 - row);
}

TEST_CASE("rows by value: one question can collect what takes longer than a search's share") {
  const auto all = numbered(2000);
  const auto accept = parsed(R"({"must":[{"key":"n","range":{"lt":100}}]})");
  const auto slowly = [&all](std::uint32_t row) {
    if (row == 0) std::this_thread::sleep_for(std::chrono::milliseconds(150));
    return all.at(row);
  };
  const value_index searched(all.rows(), slowly, 1 << 24), counted(all.rows(), slowly, 1 << 24);
  CHECK_FALSE(searched.select(accept));
  const auto found = counted.select(accept, collecting::all);
  REQUIRE(found);
  CHECK(found->exact);
  CHECK(found->count == 90);
}
