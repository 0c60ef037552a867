// Facets and `order_by`: their answers against a plain sort of a model, and how many rows they read.
#include <doctest/doctest.h>

#include <random>
#include <set>
#include <thread>

#include "storage/payload/read_counters.hpp"
#include "storage/payload/value_index.hpp"
#include "storage/shard/facets.hpp"
#include "storage/shard/ordered_rows.hpp"
#include "vector_shard.hpp"

namespace waggle::test {
namespace {

struct sample_value {
  std::string json;
  std::optional<long double> key;
  bool in_facet = true;
};

/// Those of facets stand in the order of their ties.
const std::vector<sample_value>& sample_values() {
  static const auto all = [] {
    std::vector<sample_value> out = {{R"("")", {}},
                                     {R"("1970-01-01T00:00:00.000007Z")", 7},
                                     {R"("1970-01-01T01:00:00.0000079+01:00")", 7},
                                     {R"("1970-01-02")", 86'400e6L},
                                     {R"("a")", {}},
                                     {R"("a\n")", {}},
                                     {R"("a b")", {}},
                                     {R"("a\"")", {}},
                                     {R"("aA")", {}},
                                     {R"("é")", {}},
                                     {"-9223372036854775808", -0x1p63L}};
    for (int n = -120; n <= 120; ++n) out.push_back({std::to_string(n), n});
    out.insert(out.end(), {{"4611686018427387904", 0x1p62L},
                           {"4611686018427387905", 0x1p62L + 1},
                           {"18446744073709551615", 0x1p64L - 1},
                           {"false", {}},
                           {"true", {}},
                           {"7.0", 7, false},
                           {"-0.0", 0, false},
                           {"7.5", 7.5, false},
                           {"1e300", 1e300, false},
                           {"null", {}, false},
                           {R"({"v":1})", {}, false}});
    return out;
  }();
  return all;
}

filter filter_from(const std::string& json) {
  json_parser parser;
  const tokenizer no_words = +[](std::string_view) { return std::vector<std::string>(); };
  return filter::parse(parser.parse(json).value(), no_words).value();
}
filter requiring(const std::string& key, const std::string& test) {
  return filter_from(R"({"must":[{"key":")" + key + "\"," + test + "}]}");
}
payload_path path_from(const std::string& key) { return payload_path::parse(key, "key").value(); }

struct modelled_point {
  std::string id, payload;
  bool integer_id = true;
  std::set<std::size_t> values;  ///< of `sample_values`, under the key `v`
};
struct modelled_view {
  shard_view::view_ptr view;
  std::map<std::uint64_t, modelled_point> points;  ///< by seq
};

struct modelled_shard {
  void insert(std::string payload, std::set<std::size_t> values = {}) {
    row next;
    next.seq = seq_no(++seq);
    const auto& one =
        points[seq] = {std::to_string(seq * 7919 % 100'003), std::move(payload), seq % 3 != 0, std::move(values)};
    next.data.id = point_id::trusted(one.id, one.integer_id);
    next.data.vector = {1, 2};
    next.data.payload = one.payload;
    REQUIRE(core.insert(std::move(next)).has_value());
  }
  void insert_random(std::size_t count, bool arrays) {
    const auto& all = sample_values();
    for (; count != 0; --count) {
      std::set<std::size_t> values;
      const auto pick = [&] {
        const std::size_t frequent[] = {1, 10, all.size() - 3};
        return all[*values.insert(random() % 2 == 0 ? frequent[random() % 3] : random() % all.size()).first].json;
      };
      std::string json = "[[3]";
      if (arrays && random() % 2 == 0) {
        for (auto n = random() % 8; n != 0; --n) json.append(",").append(pick());
        json += ']';
      } else {
        json = random() % 20 == 0 ? "[]" : pick();
      }
      insert("{\"v\":" + json + ",\"n\":" + std::to_string(seq) + ",\"g\":" + std::to_string(random() % 40) + "}",
             values);
    }
    insert("");
  }
  void erase_random(std::size_t count) {
    for (; count != 0; --count) {
      const auto victim = std::next(points.begin(), static_cast<std::ptrdiff_t>(random() % points.size()));
      REQUIRE(core.erase(seq_no(victim->first), seq_no(++seq)).has_value());
      points.erase(victim);
    }
  }
  void seal() {
    core.freeze();
    build_all(core);
  }
  modelled_view publish() { return {core.publish(), points}; }

  scratch_directory directory;
  shard_core core{shard_config{key_of(1), metric::dot, 2, hnsw_params{}, encoding::none, directory.path()}};
  std::map<std::uint64_t, modelled_point> points;
  std::uint64_t seq = 0;
  std::mt19937 random{1};  // NOLINT(bugprone-random-generator-seed): reproducible
};

using matching_points = std::vector<const modelled_point*>;

void check_facet(const shard_view::view_ptr& view, const filter& accept, const matching_points& matches) {
  std::map<std::size_t, std::uint64_t> counts;
  for (const auto* one : matches)
    for (const auto value : one->values)
      if (sample_values()[value].in_facet) ++counts[value];
  std::vector<std::pair<std::size_t, std::uint64_t>> expected(counts.begin(), counts.end());
  std::ranges::stable_sort(expected, [](const auto& a, const auto& b) { return a.second > b.second; });
  const auto counted = count_facet({&view, 1}, path_from("v"), accept);
  for (const std::size_t limit : {1000U, 7U}) {
    expected.resize(std::min(limit, expected.size()));
    const bool same_facet = std::ranges::equal(
        most_frequent(counted.values, limit), expected,
        [](const auto& a, const auto& b) { return a.value == sample_values()[b.first].json && a.points == b.second; });
    CHECK(same_facet);
  }
}

void check_order(const shard_view::view_ptr& view, order_query query, const matching_points& matches) {
  const int sign = query.descending ? -1 : 1;
  std::vector<std::pair<long double, id_place>> expected;
  for (const auto* one : matches) {
    std::set<long double> ranks;
    for (const auto value : one->values)
      if (const auto key = sample_values()[value].key;
          key && (!query.start_from || sign * *key >= sign * *query.start_from))
        ranks.insert(sign * *key);
    for (const auto rank : ranks)
      if (query.every_value || rank == *ranks.begin()) expected.emplace_back(rank, id_place{one->id, one->integer_id});
  }
  std::sort(expected.begin(), expected.end());
  for (const std::size_t limit : {1U, 40U, 1500U}) {
    query.limit = limit;
    const auto first = std::span(expected).first(std::min(limit, expected.size()));
    const bool same_order = std::ranges::equal(
        ordered_rows({&view, 1}, query), first,
        [&](const auto& a, const auto& b) { return sign * a.value == b.first && a.row.id == b.second.id; });
    CHECK(same_order);
  }
}

void check_answers(const modelled_view& at) {
  const auto key = path_from("v");
  for (const auto& accept :
       {filter(), requiring("g", R"("match":{"value":3})"), requiring("g", R"("range":{"lt":30})"),
        requiring("n", R"("match":{"any":[5,900,2500,3400]})"), requiring("v", R"("range":{"gt":3,"lte":9})"),
        requiring("v", R"("range":{"lt":"1970-01-02"})"), requiring("v", R"("match":{"any":[50,51]})"),
        filter_from(R"({"must":[{"slice":{"total":9,"index":1}}]})"),
        filter_from(R"({"must":[{"slice":{"total":2,"index":1}},{"key":"g","range":{"lt":9}}]})")}) {
    INFO(std::string(accept.text()));
    matching_points matches;
    for (const auto& [seq, one] : at.points)
      if (accept.matches_all() || accept.matches(one.id, one.payload, false)) matches.push_back(&one);
    check_facet(at.view, accept, matches);
    for (const auto& start : {std::optional<long double>(), std::optional(7.0L), std::optional(0x1p62L + 1)})
      for (const int mode : {0, 1, 2, 3})
        check_order(at.view, {key, accept, 0, mode % 2 == 0, start, mode < 2}, matches);
  }
}

TEST_CASE("value reads: answers equal a plain sort, also of older views and beside a writer") {
  modelled_shard shard;
  shard.insert_random(2200, false);
  shard.seal();
  shard.insert_random(1000, true);
  shard.seal();
  shard.insert_random(300, true);
  shard.erase_random(200);
  const auto older = shard.publish();
  {
    const std::jthread reader([&] { check_answers(older); });
    for (int round = 0; round < 40; ++round) {
      shard.insert_random(9, round % 2 == 0);
      shard.erase_random(7);
      const auto view = shard.core.publish();
      matching_points all;
      for (const auto& [seq, one] : shard.points) all.push_back(&one);
      check_facet(view, filter(), all);
    }
  }
  check_answers(shard.publish());
  check_answers(older);
}

TEST_CASE("value reads: a segment without room for the key gives the same answers") {
  modelled_shard shard;
  shard.insert_random(300, true);
  shard.seal();
  shard.erase_random(30);
  const auto at = shard.publish();
  const auto parsed_for = [&](const std::string& key) {
    const auto before = payloads_parsed();
    count_facet({&at.view, 1}, path_from(key), filter());
    return payloads_parsed() - before;
  };
  for (int n = 0; n < 100; ++n) parsed_for("other" + std::to_string(n));
  check_answers(at);
  CHECK(parsed_for("v") > 200);
}

TEST_CASE("value reads: facet values with equal counts ascend") {
  modelled_shard shard;
  matching_points all;
  for (auto value = sample_values().size(); value-- != 0;) {
    shard.insert("{\"v\":" + sample_values()[value].json + "}", {value});
    all.push_back(&shard.points[shard.seq]);
  }
  check_facet(shard.core.publish(), filter(), all);
}

TEST_CASE("value reads: a leap second sorts by its microseconds") {
  modelled_shard shard;
  for (const std::string time : {"1970-01-01T23:59:60.5Z", "1970-01-02T00:00:00.1Z", "1970-01-02T00:00:00.2Z"})
    shard.insert(R"({"v":")" + time + "\"}");
  const auto view = shard.core.publish();
  const auto last = ordered_rows({&view, 1}, {path_from("v"), filter(), 1, true, std::nullopt});
  CHECK(last.at(0).row.seq.value == 1);
}

TEST_CASE("value reads: a request takes a column over from the background build") {
  constexpr std::uint32_t rows = 10'000'000;  // empty ones, which allow a long wait
  const auto request = std::this_thread::get_id();
  std::atomic<bool> started{false}, cancel{false};
  const auto payload_of = [&](std::uint32_t) {
    if (std::this_thread::get_id() != request) {
      started = true;
      std::this_thread::sleep_for(std::chrono::microseconds(100));
    }
    return std::string_view();
  };
  const value_index index(rows, payload_of, 1U << 20);
  const std::jthread background([&] { index.declare({{"v"}}, cancel); });
  while (!started) std::this_thread::yield();
  const bool has_column = index.columns(path_from("v"), rows, collecting::all) != nullptr;
  CHECK(has_column);
  cancel = true;
}

TEST_CASE("value reads: rows read do not grow with ties, dead rows or the collection") {
  modelled_shard shard;
  const auto insert = [&](int count) {
    for (; count != 0; --count)
      shard.insert("{\"n\":" + std::to_string(shard.seq) + ",\"g\":" + std::to_string(shard.seq % 7) + ",\"same\":1}");
  };
  insert(6000);
  shard.seal();
  insert(3000);
  shard.erase_random(1000);
  const auto all = filter(), group = requiring("g", R"("match":{"value":3})");
  const auto early = requiring("n", R"("range":{"lt":2000})"), few = requiring("n", R"("match":{"any":[1,2,3,7000]})");
  const auto most_rows_read = [&] {
    const auto view = shard.core.publish();
    std::uint64_t most = 0, before = rows_read();
    const auto note = [&] {
      most = std::max(most, rows_read() - before);
      before = rows_read();
    };
    for (const auto* accept : {&all, &few}) {
      CHECK(!count_facet({&view, 1}, path_from("g"), *accept).values.empty());
      note();
    }
    for (const auto* key : {"n", "same"})
      for (const auto* accept : {&all, &group, &early, &few}) {
        CHECK(!ordered_rows({&view, 1}, {path_from(key), *accept, 10, true, std::nullopt}).empty());
        note();
      }
    return most;
  };
  CHECK(most_rows_read() >= 9000);
  for (int round = 0; round < 10; ++round) {
    insert(2);
    shard.erase_random(2);
    const auto parsed = payloads_parsed();
    CHECK(most_rows_read() < 900);
    CHECK(payloads_parsed() - parsed <= 6);  // each new row, once per key
  }
}

}  // namespace
}  // namespace waggle::test
