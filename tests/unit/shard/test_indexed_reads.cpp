// Filtered reads of mutable and sealed segments: their answers, and how many payloads and rows they read.
#include <doctest/doctest.h>

#include <thread>

#include "shard_world.hpp"
#include "storage/payload/read_counters.hpp"
#include "storage/text/row_set.hpp"

namespace waggle::test {
namespace {

/// Point n is in document n / 20 and in group n % 50.
struct chunk_shard {
  explicit chunk_shard(std::size_t points, std::vector<declared_index> declared = {}) {
    core.set_indexes(std::move(declared));
    for (std::size_t n = 0; n < points; ++n) put(n);
  }
  void put(std::size_t n) {
    const auto id = "p" + std::to_string(n);
    auto next = chance.make(++seq, id);
    next.data.sparse = chance.sparse();
    next.data.payload = "{\"doc\":" + std::to_string(n / 20) + ",\"group\":" + std::to_string(n % 50) +
                        R"(,"content":")" + chance.words(1 + chance.below(9)) + "\"}";
    if (truth.rows.contains(id)) REQUIRE(core.erase(truth.rows.at(id).seq, next.seq).has_value());
    truth.rows[id] = next;
    REQUIRE(core.insert(std::move(next)).has_value());
  }
  void seal() {
    core.freeze();
    build_all(core);
  }
  /// The live points in a new shard, which has no deleted row and no cache.
  shard_view::view_ptr rebuilt() const {
    std::map<seq_no, row> by_seq;
    for (const auto& [id, one] : truth.rows) by_seq.emplace(one.seq, one);
    shard_core fresh(config);
    for (auto& [at, one] : by_seq) REQUIRE(fresh.insert(std::move(one)).has_value());
    return fresh.publish();
  }

  scratch_directory directory;
  shard_config config{key_of(1), metric::dot, 4, hnsw_params{}, encoding::none, directory.path()};
  shard_core core{config};
  row_source_of_chance chance{7, 4};
  model truth{metric::dot};
  std::uint64_t seq = 0;
};

filter key_is(const std::string& key, std::size_t value) {
  return filter_of(R"({"must":{"key":")" + key + R"(","match":{"value":)" + std::to_string(value) + "}}}");
}

std::vector<std::string> page_ids(const shard_view& view, const filter& accept, std::size_t limit,
                                  const std::string& after) {
  std::vector<std::string> ids;
  for (const auto& found : view.matching(&accept, limit, after)) ids.emplace_back(found.row.id);
  return ids;
}

void read_in_every_way(const shard_view& view, const filter& accept) {
  const std::vector<float> dense{1, 0, 1, 0};
  CHECK(view.count(&accept) == 20);
  CHECK(view.matching(&accept, 100).size() == 20);
  CHECK(view.search({.vector = dense, .limit = 3, .accept = &accept})->hits.size() == 3);
  CHECK(view.search_text({.text = "bee hive", .limit = 3, .accept = &accept}).hits.size() == 3);
  CHECK(view.search_sparse({{1, 2, 3, 4}, {1, 1, 1, 1}}, 3, &accept).hits.size() == 3);
}

TEST_CASE("indexed reads: only new payloads are parsed, and only matches are visited") {
  for (const bool declared : {true, false})
    for (const bool sealed : {false, true}) {
      std::vector<declared_index> indexes;
      if (declared) indexes.push_back({"doc"});
      chunk_shard shard(3000, indexes);
      if (sealed) shard.seal();
      for (std::size_t n = 3000; n < 3500; ++n) shard.put(n);
      auto parsed = payloads_parsed();
      read_in_every_way(*shard.core.publish(), key_is("doc", 0));
      CHECK(payloads_parsed() - parsed <= (declared ? 128 : 3500));
      for (std::size_t doc = 1; doc < 140; ++doc) {
        shard.put(20 * doc);
        parsed = payloads_parsed();
        const auto visited = rows_read();
        read_in_every_way(*shard.core.publish(), key_is("doc", doc));
        REQUIRE(payloads_parsed() - parsed <= 1);
        REQUIRE(rows_read() - visited == 3 * 21);  // the page, text and sparse search; one row is deleted
      }
    }
}

TEST_CASE("indexed reads: first pages and listed ids cost by their answer") {
  chunk_shard shard(2000);
  shard.seal();
  for (std::size_t n = 2000; n < 4000; ++n) shard.put(n);
  // Pages with a cursor have the time to sort.
  shard.core.publish()->matching(nullptr, 10, "p");
  const auto parsed = payloads_parsed();
  for (std::size_t n = 0; n < 20; ++n) {
    shard.put(n);
    const auto view = shard.core.publish();
    const auto listed = filter_of(R"({"must":{"has_id":["absent","p3000","p)" + std::to_string(n) + "\"]}}");
    const auto visited = rows_read();
    CHECK(view->count(&listed) == 2);
    CHECK(page_ids(*view, filter(), 10, "") == shard.truth.matching(filter(), 10, ""));
    if (n != 0) CHECK(rows_read() - visited < 30);
  }
  CHECK(payloads_parsed() == parsed);
}

TEST_CASE("indexed reads: a tiny shard has a small index, and only after a filter") {
  chunk_shard shard(20, {{"doc"}});
  const auto view = shard.core.publish();
  const auto& run = *view->parts().front().rows;
  CHECK(run.shared_index_bytes() == 0);
  read_in_every_way(*view, key_is("doc", 0));
  CHECK(run.shared_index_bytes() < 2048);
}

TEST_CASE("indexed reads: answers stay exact while points are replaced") {
  chunk_shard shard(2000, {{"group"}});
  shard.seal();
  for (std::size_t n = 2000; n < 3000; ++n) shard.put(n);
  auto& chance = shard.chance;
  const auto wide = filter_of(R"({"must":{"key":"group","range":{"lt":30}},"must_not":{"has_id":["p1","p2001"]}})");
  const auto inexact = filter_of(
      R"({"must":[{"key":"group","match":{"value":4}},{"key":"content","match":{"phrase":"bee bee"}},{"has_vector":""}]})");
  for (std::size_t round = 0; round < 12; ++round) {
    for (std::size_t n = 0; n <= round * round; ++n) shard.put(chance.below(3000));
    const auto view = shard.core.publish(), plain = shard.rebuilt();
    for (const auto& accept : {key_is("doc", chance.below(150)), key_is("group", round), wide, inexact}) {
      CHECK(view->count(&accept) == shard.truth.count(accept));
      const auto after = "p" + std::to_string(chance.below(300));
      CHECK(page_ids(*view, accept, 7, after) == shard.truth.matching(accept, 7, after));
      const auto dense = chance.coarse_vector();
      CHECK(answers_of(view->search({.vector = dense, .limit = 5, .accept = &accept, .exact = true})) ==
            shard.truth.search(dense, 5, &accept));
      const auto sparse = chance.sparse();
      CHECK(answers_of(view->search_sparse(sparse, 5, &accept)) == shard.truth.search_sparse(sparse, 5, &accept));
      for (const auto& text :
           {chance.words(1), chance.words(5), "\"bee hive\" " + chance.words(2), "d* " + chance.words(1)}) {
        auto expected = plain->search_text({.text = text, .limit = 3000});
        std::erase_if(expected.hits,
                      [&](const search_hit& hit) { return !accept.matches(hit.row.id, hit.row.payload, false); });
        expected.hits.resize(std::min<std::size_t>(expected.hits.size(), 5));
        CHECK(answers_of(view->search_text({.text = text, .limit = 5, .accept = &accept})) == answers_of(expected));
      }
    }
  }
}

TEST_CASE("indexed reads: readers of old and new views agree with their view beside a writer") {
  chunk_shard shard(1000, {{"group"}});
  std::mutex mutex;
  auto latest = shard.core.publish();
  const auto accept = filter_of(R"({"must":[{"key":"group","match":{"value":0}},{"key":"doc","range":{"gte":0}}]})");
  std::atomic<std::size_t> reads{0}, wrong{0};
  const auto agrees = [&accept](const shard_view& view) {
    const auto expected = (view.live_count() + 49) / 50;
    return view.count(&accept) == expected && view.matching(&accept, 1000).size() == expected &&
           view.search_text(
                   {.text = "bee hive d* honey nectar queen comb wax s* pollen", .limit = 1000, .accept = &accept})
                   .hits.size() == expected &&
           page_ids(view, filter(), 3, "") == std::vector<std::string>{"p0", "p1", "p10"};
  };
  const auto read = [&](const std::stop_token& stop) {
    for (shard_view::view_ptr previous; !stop.stop_requested(); ++reads) {
      std::unique_lock hold(mutex);
      auto view = latest;
      hold.unlock();
      if (!agrees(*view) || (previous && !agrees(*previous))) ++wrong;
      previous = std::move(view);
    }
  };
  {
    const std::array readers{std::jthread(read), std::jthread(read), std::jthread(read)};
    for (std::size_t n = 1000; n < 3000; ++n) {
      shard.put(n);
      shard.put(n % 60);
      while (reads < (n - 1000) / 4) std::this_thread::yield();
      const std::lock_guard hold(mutex);
      latest = shard.core.publish();
    }
  }
  CHECK(wrong == 0);
}

TEST_CASE("indexed reads: after a delete, term statistics look up only the deleted row") {
  row_set dead(10'000);
  for (std::uint32_t n = 0; n < 3000; ++n) dead.insert(n);
  std::size_t looked_up = 0;
  const auto all = [&looked_up] { return looked_up += 3000; };
  const auto among = [&looked_up](std::span<const std::uint32_t> rows) {
    looked_up += rows.size();
    return rows.size();
  };
  CHECK(dead.in_list(1, 10'000, all, among) == 3000);
  row_set later(dead, 10'000);
  later.insert(5000);
  CHECK(later.in_list(1, 10'000, all, among) == 3001);
  CHECK(dead.in_list(1, 10'000, all, among) == 3000);
  CHECK(looked_up == 3001);
}

}  // namespace
}  // namespace waggle::test
