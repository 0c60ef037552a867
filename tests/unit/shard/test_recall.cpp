// The beam that a collection leaves to the node, and the searches that are done again to learn it.
#include <doctest/doctest.h>

#include <chrono>
#include <set>
#include <system_error>
#include <thread>

#include "shard_world.hpp"
#include "storage/shard/ef_choice.hpp"
#include "storage/shard/recall_sampler.hpp"

namespace waggle::test {
namespace {

/// Of ten nearest rows, what a search finds that needs steps[enough] for all of them.
ef_choice::counts found_with(std::size_t enough) {
  ef_choice::counts found;
  for (std::size_t i = 0; i < found.size(); ++i) found[i] = i < enough ? 8 : 10;
  return found;
}

}  // namespace

TEST_CASE("the beam is the least one that meets the target") {
  ef_choice choice(0.99);
  CHECK(choice.ef() == ef_choice::steps[ef_choice::begin_with]);
  for (int i = 0; i < 15; ++i) choice.learn(10, found_with(7));
  CHECK(choice.ef() == ef_choice::steps[ef_choice::begin_with]);  // too little is known
  choice.learn(10, found_with(7));
  CHECK(choice.ef() == ef_choice::steps[7]);
  // Data change.
  for (int i = 0; i < 5000; ++i) choice.learn(10, found_with(2));
  CHECK(choice.ef() == ef_choice::steps[2]);
  for (int i = 0; i < 5000; ++i) choice.learn(10, found_with(ef_choice::steps.size()));
  CHECK(choice.ef() == ef_choice::steps.back());
}

TEST_CASE("chance does not send the beam back and forth") {
  ef_choice choice(0.9);
  for (int i = 0; i < 100; ++i) choice.learn(10, found_with(6));
  REQUIRE(choice.ef() == ef_choice::steps[6]);
  // One search in two needs the wider beam: the narrower finds 9 of 10, which is just enough and stays unused.
  for (int i = 0; i < 10'000; ++i) {
    choice.learn(10, found_with(i % 2 == 0 ? 6 : 3));
    REQUIRE(choice.ef() == ef_choice::steps[6]);
  }
}

namespace {

/// A node's sampler whose work waits until it is asked for, and a shard with a graph.
struct sampled_shard {
  explicit sampled_shard(std::uint32_t ef_search, double target = 0.99)
      : sampler({target,
                 [this](std::function<void()> what) {
                   waiting.push_back(std::move(what));
                   return takes_work;
                 },
                 [this](double recall) {
                   if (fails) throw std::system_error(std::make_error_code(std::errc::io_error));
                   recalls.push_back(recall);
                 }, stop}) {
    shard_config config{key_of(1), metric::euclidean, 8, {}, {}, files.path()};
    config.sampler = &sampler;
    config.hnsw.ef_search = ef_search;
    core.emplace(std::move(config));
    for (std::uint64_t n = 1; n <= 5000; ++n) {
      auto r = chance.make(n, "p" + std::to_string(n));
      r.data.vector = chance.smooth_vector();
      REQUIRE(core->insert(std::move(r)).has_value());
    }
    core->freeze();
    build_all(*core);
    views.push_back(core->publish());
  }
  search_hits search(std::size_t ef = 0, bool exact = false) {
    const auto vector = chance.smooth_vector();
    auto hits = shard_view::search(views, {.vector = vector, .limit = 10, .ef = ef, .exact = exact});
    REQUIRE(hits.has_value());
    return *hits;
  }
  void work() {
    for (const auto& what : std::exchange(waiting, {})) what();
  }

  std::atomic<bool> stop{false};
  bool takes_work = true, fails = false;
  std::vector<std::function<void()>> waiting;
  std::vector<double> recalls;
  recall_sampler sampler;
  scratch_directory files;
  row_source_of_chance chance{3, 8};
  std::optional<shard_core> core;
  std::vector<shard_view::view_ptr> views;
};

}  // namespace

TEST_CASE("one search at a time is done again, and then there is a rest") {
  sampled_shard s(100);
  CHECK(s.search(0, true).explain.graphs_walked == 0);
  CHECK(s.waiting.empty());
  for (int i = 0; i < 10; ++i) CHECK(s.search().explain.ef == 100);
  CHECK(s.waiting.size() == 1);
  s.work();
  REQUIRE(s.recalls.size() == 1);
  CHECK(s.recalls.front() >= 0.8);
  CHECK(s.recalls.front() <= 1);
  s.search();
  CHECK(s.waiting.empty());  // it rests
}

TEST_CASE("a search that is not taken, or is stopped, makes room for the next") {
  sampled_shard s(100);
  s.takes_work = false;
  s.search();
  s.waiting.clear();
  s.takes_work = true;
  s.search();
  REQUIRE(s.waiting.size() == 1);
  s.stop = true;
  s.work();
  CHECK(s.recalls.empty());
}

TEST_CASE("after a failure of the disk searches are done again as before") {
  sampled_shard s(100);
  s.fails = true;
  s.search();
  REQUIRE(s.waiting.size() == 1);
  CHECK_NOTHROW(s.work());
  s.fails = false;
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(60);
  while (s.waiting.empty() && std::chrono::steady_clock::now() < until) s.search();
  s.work();
  CHECK(s.recalls.size() == 1);
}

TEST_CASE("not always the first search of a burst is done again") {
  sampled_shard s(100);
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(120);
  std::set<int> places;
  while (places.size() < 3 && std::chrono::steady_clock::now() < until) {
    int place = 0;
    for (s.search(); s.waiting.empty(); s.search()) ++place;
    places.insert(place);
    const auto begun = std::chrono::steady_clock::now();
    s.work();
    std::this_thread::sleep_for(101 * (std::chrono::steady_clock::now() - begun));  // its rest is over before the next burst
  }
  CHECK(places.size() == 3);
}

TEST_CASE("without a target nothing is done again, and the beam stays what it begins with") {
  sampled_shard s(0, 0);
  CHECK(s.search().explain.ef == ef_choice::steps[ef_choice::begin_with]);
  CHECK(s.waiting.empty());
}

TEST_CASE("an automatic beam follows what sampled searches needed; a client's own is left alone") {
  sampled_shard s(0);
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(60);
  while (s.recalls.size() < 20 && std::chrono::steady_clock::now() < until) {
    s.search();
    s.work();
  }
  REQUIRE(s.recalls.size() >= 20);
  CHECK(s.search(77).explain.ef == 77);
  // 5,000 rows of 8 dimensions are easy.
  CHECK(s.search().explain.ef < ef_choice::steps[ef_choice::begin_with]);
  // What was learned outlives the view.
  s.views.assign(1, s.core->publish());
  CHECK(s.search().explain.ef < ef_choice::steps[ef_choice::begin_with]);
}

}  // namespace waggle::test
