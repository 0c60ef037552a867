// Pages in the order of ids: what they hold, and how often they evaluate their filter.
#include <doctest/doctest.h>

#include "base/work_limit.hpp"
#include "storage/shard/id_order.hpp"
#include "storage/shard/row_run.hpp"
#include "vector_shard.hpp"

namespace waggle::test {
namespace {

/// Two sealed segments and unsealed rows. Their ids interleave, and every third is no integer.
struct listed_shard {
  static constexpr std::uint64_t points = 3900;

  listed_shard() {
    for (std::uint64_t n = 1; n <= points; ++n) {
      row next;
      next.seq = seq_no(n);
      next.data.id = point_id::trusted(std::to_string(n * 7919 % 10007), n % 3 != 0);
      next.data.vector = {1, 2};
      next.data.sparse.indices.push_back(7);
      next.data.sparse.values.push_back(1);
      next.data.payload = "{\"n\":" + std::to_string(n) + R"(,"parts":[{"w":")" + (n % 4 == 0 ? "a" : "b") + "\"}]}";
      live.emplace(n, next.data);
      REQUIRE(core.insert(std::move(next)).has_value());
      if (n != 2600 && n != 3800) continue;
      core.freeze();
      build_all(core);
    }
    view = core.publish();
  }
  void erase_some() {
    for (std::uint64_t n = 5; n <= points; n += 5) {
      REQUIRE(core.erase(seq_no(n), seq_no(points + n)).has_value());
      live.erase(n);
    }
    view = core.publish();
  }
  std::vector<std::string_view> expected(const filter& accept, id_collation by) const {
    std::vector<id_place> keys;
    for (const auto& [seq, one] : live)
      if (accept.matches(one.id.str(), one.payload, false))
        keys.push_back({one.id.str(), by == id_collation::integers_first && one.id.integer()});
    std::sort(keys.begin(), keys.end());
    std::vector<std::string_view> ids(keys.size());
    std::ranges::transform(keys, ids.begin(), &id_place::id);
    return ids;
  }
  std::vector<std::string_view> scrolled(const filter& accept, id_collation by) const {
    constexpr std::size_t page_rows = 97;
    std::vector<std::string_view> ids;
    listing_query query{&accept, page_rows + 1, by, std::nullopt};
    while (true) {
      const auto page = shard_view::list({&view, 1}, query);
      for (std::size_t i = 0; i < std::min(page_rows, page.size()); ++i) ids.push_back(page[i].row.id);
      if (page.size() <= page_rows) return ids;
      query.from = sort_key(page.back().row, by);
    }
  }

  scratch_directory directory;
  shard_core core{shard_config{key_of(1), metric::dot, 2, hnsw_params{}, encoding::none, directory.path()}};
  std::map<std::uint64_t, point> live;
  shard_view::view_ptr view;
};

// No payload index narrows a nested `should`.
constexpr const char* nested_words =
    R"({"must":[{"nested":{"key":"parts","filter":{"should":[{"key":"w","match":{"text":"a"}}]}}}]})";

std::size_t texts_split = 0;

/// Its tokenizer counts its calls in `texts_split`.
filter counting_filter(std::string_view json) {
  const tokenizer::function split = [](std::string_view text) {
    ++texts_split;
    return std::vector<std::string>(1, std::string(text));
  };
  json_parser parser;
  const auto parsed = filter::parse(*parser.parse(json), tokenizer(split));
  REQUIRE(parsed.has_value());
  texts_split = 0;
  return *parsed;
}

TEST_CASE("listing: pages and counts agree with a sorted list, before and after deletes") {
  listed_shard shard;
  REQUIRE(shard.view->parts().size() == 3);
  for (const bool erased : {false, true}) {
    if (erased) shard.erase_some();
    for (const char* json : {"{}", R"({"must":[{"key":"n","range":{"gt":2597}}]})", nested_words}) {
      const auto accept = counting_filter(json);
      for (const auto by : {id_collation::bytes, id_collation::integers_first}) {
        const auto expected = shard.expected(accept, by);
        CHECK(std::ranges::equal(shard.scrolled(accept, by), expected));
        CHECK(shard.view->count(&accept) == expected.size());
      }
    }
  }
}

TEST_CASE("listing: later pages do not evaluate the filter on earlier or counted rows") {
  listed_shard shard;
  const auto accept = counting_filter(nested_words);
  CHECK(shard.scrolled(accept, id_collation::bytes).size() == listed_shard::points / 4);
  CHECK(texts_split < 2 * listed_shard::points);
  const auto before = shard.view;
  CHECK(before->count(&accept) == 975);
  shard.erase_some();
  texts_split = 0;
  CHECK(shard.view->count(&accept) == 780);
  CHECK(texts_split == 80);  // the live rows that are not sealed
  CHECK(before->count(&accept) == 975);
}

TEST_CASE("listing: an interrupted sort continues") {
  const listed_shard shard;
  const auto& part = shard.view->parts().front();
  id_order order(*part.rows, part.count, id_collation::bytes);
  const std::atomic<bool> stop{true};
  order.build({});
  {
    const work_limit limit(work_limit::time_point::max(), stop);
    CHECK_THROWS_AS(order.build(work_limit::time_point::max()), work_stopped);
  }
  CHECK(order.rows().empty());
  for (int step = 0; step < 10; ++step) order.build({});
  const auto sorted = order.rows();
  REQUIRE(sorted.size() == part.count);
  const auto misplaced = [&](std::uint32_t a, std::uint32_t b) { return part.rows->row(a).id >= part.rows->row(b).id; };
  const bool ascending = std::ranges::adjacent_find(sorted, misplaced) == sorted.end();
  CHECK(ascending);
}

TEST_CASE("a build makes the sparse postings before any search") {
  const listed_shard shard;
  CHECK(shard.view->parts().front().rows->file()->sparse()->bytes() > 0);
}

TEST_CASE("listing: many text conditions split each string of a row once") {
  std::string json = R"({"should":[)";
  for (int n = 0; n < 50; ++n) json += R"({"key":"t","match":{"text":"w)" + std::to_string(n) + "\"}},";
  json.back() = ']';
  const auto accept = counting_filter(json + "}");
  CHECK(accept.matches("1", R"({"t":["x","w49"]})", false));
  CHECK(!accept.matches("2", R"({"t":["x","w50"]})", false));
  CHECK(texts_split == 4);
}

}  // namespace
}  // namespace waggle::test
