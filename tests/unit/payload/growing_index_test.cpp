// The payload index of a mutable segment, and its row sets, against independent models.
#include <rapidcheck.h>

#include <random>
#include <set>

#include "ask.hpp"
#include "base/work_limit.hpp"
#include "naive_filter.hpp"
#include "storage/payload/read_counters.hpp"
#include "storage/payload/value_index.hpp"

namespace waggle::test {
namespace {

struct growing_rows {
  void add(const std::string& id, const std::string& payload, std::span<const declared_index> declared = {}) {
    ids.push_back(id);
    payloads.push_back(payload + std::string(json_parser::padding, ' '));
    index.append(payload.size(), declared);
  }
  std::string_view payload_at(std::uint32_t row) const {
    return {payloads[row].data(), payloads[row].size() - json_parser::padding};
  }

  std::vector<std::string> ids, payloads;
  value_index index{0, [this](std::uint32_t row) { return payload_at(row); }, 1 << 16,
                    [this](std::uint32_t row) { return std::string_view(ids[row]); }};
};

TEST_CASE("growing index: agrees with the naive evaluator for new and old views") {
  int exact = 0, narrowed = 0;
  CHECK(rc::check("random", [&] {
    std::vector<node> filters, pool, stored;
    for (int n = 0; n < 6; ++n) {
      const auto met = random_meeting();
      filters.insert(filters.end(), {met.filter, random_filter(2)});
      pool.insert(pool.end(), {met.payload, random_object(3), random_object(3)});
    }
    growing_rows rows;
    for (const std::size_t most : {200, 3, 30, 2, 90}) {
      for (auto n = 1 + pick(most); n > 0; --n)
        rows.add(std::array{"p", "7", "x"}[rows.ids.size() % 3], to_json(stored.emplace_back(pool[pick(pool.size())])));
      for (const auto& condition : filters) {
        const auto count = pick(4) == 0 ? 1 + pick(stored.size()) : stored.size();
        const auto selected = rows.index.select(*parse_filter(to_json(condition)), count, collecting::all);
        if (!selected) continue;
        std::size_t found = 0;
        for (std::uint32_t row = 0; row < count; ++row) {
          const bool expected = naive_matches(condition, stored[row], rows.ids[row]);
          if (selected->has(row) != expected && (expected || selected->exact))
            RC_FAIL(to_json(condition) + " on " + to_json(stored[row]));
          found += selected->has(row) ? 1 : 0;
        }
        RC_ASSERT(found == selected->count);
        ++(selected->exact ? exact : narrowed);
      }
    }
  }));
  CHECK(exact > 2000);
  CHECK(narrowed > 20);
}

TEST_CASE("growing index: a read after each row parses that row, and keeps few blocks") {
  growing_rows rows;
  const auto path = *payload_path::parse("k", "key");
  const auto accept = *parse_filter(R"({"must":{"key":"k","match":{"value":0}}})");
  const auto before = payloads_parsed();
  for (std::size_t n = 0; n < 2000; ++n) {
    rows.add("p", "{\"k\":" + std::to_string(n % 3) + "}");
    REQUIRE(rows.index.select(accept, collecting::all)->count == n / 3 + 1);
    REQUIRE(rows.index.columns(path, n + 1, collecting::all)->size() <= 6);
  }
  CHECK(payloads_parsed() - before == 2000);
}

TEST_CASE("growing index: a prefix is looked up among many long values") {
  growing_rows rows;
  const std::vector<declared_index> declared{{"k"}};
  for (std::size_t n = 0; n < 3000; ++n)
    rows.add("p", R"({"k":"dir/)" + std::to_string(n) + std::string(200, 'x') + "\"}", declared);
  const auto selected =
      rows.index.select(*parse_filter(R"({"must":{"key":"k","match":{"prefix":"dir/29"}}})"), collecting::all);
  REQUIRE(selected);
  CHECK(selected->exact);
  CHECK(selected->count == 111);
}

TEST_CASE("growing index: a few candidates of a large segment spare the other conditions") {
  growing_rows rows;
  for (std::size_t n = 0; n < 33'000; ++n) rows.add("p", "{\"doc\":" + std::to_string(n / 2) + "}");
  const auto accept = *parse_filter(R"({"must":[{"key":"day","range":{"gt":1}},{"key":"doc","match":{"value":9}}]})");
  const auto selected = rows.index.select(accept, collecting::all);
  REQUIRE(selected->is_list());
  CHECK(std::ranges::equal(selected->list(), std::array{18U, 19U}));
  CHECK_FALSE(selected->exact);
}

TEST_CASE("growing index: a huge key is not kept, and a paused column is charged") {
  growing_rows rows;
  for (std::size_t n = 0; n < 600; ++n) rows.add("p", R"({"k":")" + std::to_string(n) + std::string(2000, 'x') + "\"}");
  CHECK_FALSE(rows.index.columns(*payload_path::parse(std::string(5000, 'k'), "key"), 600, collecting::all));
  CHECK(rows.index.bytes() == 0);
  CHECK_FALSE(rows.index.select(*parse_filter(R"({"must":{"key":"k","match":{"except":["a"]}}})"), collecting::all));
  CHECK(rows.index.bytes() > value_column::asked_text_max);
}

TEST_CASE("growing index: the work limit stops between large payloads and inside a merge") {
  constexpr std::uint32_t rows = 10, values = 5000;
  std::string text = R"({"k":[0)";
  for (std::uint32_t n = 1; n < values; ++n) text += "," + std::to_string(n);
  text += "]}" + std::string(json_parser::padding, ' ');
  std::atomic<bool> stop{false};
  const payload_of_row payload = [&](std::uint32_t row) {
    if (row == 3) stop = true;
    return std::string_view(text).substr(0, text.size() - json_parser::padding);
  };
  constexpr auto never = work_limit::time_point::max();
  constexpr std::size_t room = 1 << 30;
  const auto path = *payload_path::parse("k", "key");
  value_collector first(path, nullptr, rows, payload, room), merged(path, nullptr, rows + 1, payload, room);
  {
    const work_limit limit(never, stop);
    CHECK_THROWS_AS(first.go_on(never, room), work_stopped);
  }
  first.go_on(never, room);
  const auto earlier = first.take();
  merged.start_at(rows);
  {
    const work_limit limit(never, stop);
    CHECK_THROWS_AS(merged.add_column(earlier), work_stopped);
  }
  merged.add_column(earlier);
  merged.go_on(never, room);
  const auto column = merged.take();
  CHECK(column.values() == values);
  CHECK(column.numbers().rows.all().size() == std::size_t{rows + 1} * values);
}

TEST_CASE("row sets: lists and bits combine like ordered sets") {
  constexpr std::uint32_t universe = 10'000;
  std::mt19937 random(1);  // NOLINT(bugprone-random-generator-seed): reproducible
  for (int round = 0; round < 600; ++round) {
    std::array<std::set<std::uint32_t>, 2> model;
    std::array sets{row_collector(universe), row_collector(universe)};
    for (std::size_t side = 0; side < 2; ++side)
      for (auto n = random() % 40; n > 0; --n) {
        const auto row = static_cast<std::uint32_t>(random() % 100 * 101);
        model[side].insert(row);
        sets[side].add(std::span(&row, 1));
      }
    if (round % 3 == 0) {
      sets[0].add(sets[1]);
      model[0].merge(model[1]);
    } else {
      round % 3 == 1 ? sets[0].retain(sets[1]) : sets[0].remove(sets[1]);
      std::erase_if(model[0], [&](auto row) { return model[1].contains(row) == (round % 3 == 2); });
    }
    const auto end = static_cast<std::uint32_t>(universe - random() % 300);
    sets[0].resize(end);
    model[0].erase(model[0].lower_bound(end), model[0].end());
    const selected_rows selected(sets[0], true);
    std::vector<std::uint32_t> listed;
    selected.for_each([&listed](std::uint32_t row) { listed.push_back(row); });
    REQUIRE(std::ranges::equal(listed, model[0]));
    CHECK(selected.count == listed.size());
    CHECK(count_bits(selected.bits()) == listed.size());
  }
}

}  // namespace
}  // namespace waggle::test
