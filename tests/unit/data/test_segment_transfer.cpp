// A segment transfer between two stores, and loads that spill.
#include <fstream>
#include <iterator>

#include "actors/data/segment_transfer.hpp"
#include "base/codec.hpp"
#include "storage/shard/spill.hpp"
#include "tests/unit/apply/machine_world.hpp"
#include "tests/unit/data/load_shard.hpp"

using namespace waggle;
using namespace apply_test;

namespace {
const std::atomic<bool> never_cancelled{false};

struct test_replica {
  test_replica() {
    config.key = {owner(1), make(world, owner(1), "docs"), shard_id{}};
    config.measure = collection_config().measure;
    config.dimension = 2;
    config.directory = (world.directory() / "tenant" / "collection" / "shard").string();
  }
  shard_replica shard() {
    return {world.kv(), registry, tenant_keyspace::of_verified_owner(config.key.owner), config.key, config.directory};
  }
  /// One point for each letter.
  void put(std::string_view letters, float x = 1) {
    for (const char id : letters)
      world.one(entry(owner(1), config.key.collection, upsert({make_point(std::string(1, id), x)})));
  }
  void erase(std::string_view letters) {
    delete_points_op gone;
    for (const char id : letters) gone.ids.emplace_back(1, id);
    world.one(entry(owner(1), config.key.collection, gone));
  }
  std::unique_ptr<shard_core> load() {
    auto loaded = load_shard(world.kv(), config);
    REQUIRE(loaded.status.has_value());
    CHECK(loaded.rejected == 0);
    return std::move(loaded.core);
  }
  /// Loads the shard and runs one build; false if none is due.
  bool build() {
    const auto core = load();
    core->freeze();
    const auto job = core->next_job();
    if (!job) return false;
    REQUIRE(make_shard_directory(world.kv(), config.key, config.directory).has_value());
    auto built = job->run(never_cancelled);
    REQUIRE(built.has_value());
    manifest_update update{config.key, config.directory, {}, built->ref.range, built->file};
    core->install(std::move(*built));
    update.manifest = core->manifest();
    REQUIRE(record_manifest(world.kv(), update).status.has_value());
    return true;
  }
  std::string ids() {
    const auto view = load()->publish();
    std::string letters;
    for (const auto& found : view->matching(nullptr, 100)) letters += found.row.id;
    return letters;
  }
  std::size_t files(std::string_view ending = "") const {
    std::error_code none;
    std::size_t count = 0;
    for (const auto& file : std::filesystem::directory_iterator(config.directory, none))
      count += file.path().string().ends_with(ending);
    return count;
  }

  machine_world world;
  segment_registry registry;
  shard_config config;
};

struct replica_pair {
  replica_pair() {
    leader.put("abcdefgh");
    follower.put("abcdefgh");
  }
  ec transfer(const std::function<void(std::string&)>& change_chunk = [](std::string&) {}) {
    segment_fetch fetch(follower.shard(), memory);
    for (std::string request;;) {
      auto reply = serve_segments(leader.shard(), request, 1000);
      REQUIRE(reply.has_value());
      if (!request.empty()) change_chunk(*reply);
      auto next = fetch.step(reply, never_cancelled);
      if (!next) return next.error().code;
      if (next->empty()) return ec::ok;
      request = std::move(*next);
    }
  }
  test_replica leader, follower;
  memory_budget memory;
};
constexpr std::string_view fetched_ending = "-f-m16-e200.segment";
}  // namespace

TEST_CASE("a follower fetches a file once, and keeps its newer changes") {
  replica_pair both;
  REQUIRE(both.leader.build());
  both.follower.erase("a");
  both.follower.put("z");
  CHECK(both.transfer() == ec::ok);
  CHECK(both.follower.ids() == "bcdefghz");
  CHECK(both.follower.files(fetched_ending) == 1);
  int chunks = 0;
  const auto again = both.transfer([&chunks](std::string&) { ++chunks; });
  CHECK(again == ec::ok);
  CHECK(chunks == 0);
}

TEST_CASE("a follower takes no file before it has applied what the leader has") {
  replica_pair both;
  both.leader.erase("a");
  REQUIRE(both.leader.build());
  CHECK(both.transfer() == ec::not_ready);
  CHECK(both.follower.ids() == "abcdefgh");
  both.follower.erase("a");
  CHECK(both.transfer() == ec::ok);
}

TEST_CASE("a file that is damaged or differs from the follower's store is refused") {
  replica_pair both;
  bool damage = false;
  SUBCASE("a flipped bit") { damage = true; }
  SUBCASE("another vector") {
    both.leader.put("z", 1);
    both.follower.put("z", 2);
  }
  SUBCASE("a missing row") {
    both.leader.erase("a");
    both.follower.erase("b");
  }
  REQUIRE(both.leader.build());
  const auto outcome = both.transfer([&damage](std::string& chunk) { chunk[segment_header_bytes] ^= damage ? 1 : 0; });
  CHECK(outcome == ec::corrupt_data);
  CHECK(both.follower.files() == 0);
}

TEST_CASE("a transfer that cannot write its file fails instead of asking for the chunk again") {
  replica_pair both;
  REQUIRE(both.leader.build());
  const std::string name = "0000000000000001-0000000000000008-1" + std::string(fetched_ending);
  std::filesystem::create_directories(both.follower.config.directory + "/" + name + ".tmp");
  int chunks = 0;
  const auto outcome = both.transfer([&chunks](std::string&) {
    ++chunks;
    REQUIRE(chunks == 1);
  });
  CHECK(outcome == ec::io_error);
}

TEST_CASE("a transfer without memory fails instead of being postponed") {
  replica_pair both;
  REQUIRE(both.leader.build());
  memory_budget tiny(8);
  const auto offer = serve_segments(both.leader.shard(), "", 0);
  const auto refused = segment_fetch(both.follower.shard(), tiny).step(offer, never_cancelled);
  CHECK(refused.error().code == ec::queue_full);
}

TEST_CASE("a fetched file does not revive a point whose tombstone the follower has dropped") {
  replica_pair both;
  REQUIRE(both.leader.build());
  for (auto* one : {&both.leader, &both.follower}) one->erase("a");
  both.follower.config.hnsw.m = 8;  // so that its own file has another name
  REQUIRE(both.follower.build());
  CHECK(both.transfer() == ec::ok);
  CHECK(both.follower.ids() == "bcdefgh");
  CHECK(both.follower.files(fetched_ending) == 1);
}

TEST_CASE("a follower drops its files when the points are gone, but not because the leader has none yet") {
  replica_pair both;
  REQUIRE(both.follower.build());
  CHECK(both.transfer() == ec::ok);
  CHECK(both.follower.files() == 1);
  for (auto* one : {&both.leader, &both.follower}) one->erase("abcdefgh");
  CHECK(both.transfer() == ec::ok);
  CHECK(both.follower.files() == 0);
  CHECK(both.follower.ids().empty());
}

TEST_CASE("a leader serves only the files in the shard's manifest") {
  replica_pair both;
  REQUIRE(both.leader.build());
  std::ofstream(both.leader.config.directory + "/../other") << "not this shard's";
  std::string request;
  byte_writer w(request);
  w.text("../other");
  w.varint(0);
  CHECK(serve_segments(both.leader.shard(), request, 0).value().empty());
}

TEST_CASE("the golden offer is understood, unless it names a path") {
  std::ifstream file("tests/golden/segment_offer_v12.bin", std::ios::binary);
  std::string offer(std::istreambuf_iterator<char>(file), {});
  REQUIRE(!offer.empty());
  replica_pair both;
  const auto request = segment_fetch(both.follower.shard(), both.memory).step(offer, never_cancelled);
  REQUIRE(request.has_value());
  const std::string name = "0000000000000001-0000000000000008-1-m16-e200.segment";
  CHECK(std::string(byte_reader(*request).text()) == name);
  offer[offer.find(name) + 2] = '/';
  const auto refused = segment_fetch(both.follower.shard(), both.memory).step(offer, never_cancelled);
  CHECK(refused.has_error());
}

TEST_CASE("a large backlog is spilled, and its build continues after each restart") {
  test_replica one;
  one.config.bounds.seal_bytes = 2000;
  one.config.bounds.step_rows = 1;
  const std::string all = "abcdefghijklmnopqrstuvwxyz";
  one.put(all);
  CHECK(one.ids() == all);
  auto spills = one.files(spill_ending);
  REQUIRE(spills >= 3);
  one.erase("a");
  for (; spills > 0; --spills) {
    REQUIRE(one.build());
    CHECK(one.ids() == all.substr(1));
    CHECK(one.files(spill_ending) == spills - 1);
  }
}

TEST_CASE("a backlog that cannot be spilled is loaded into memory") {
  test_replica one;
  one.config.bounds.seal_bytes = 600;
  one.put("abcdefgh");
  std::ofstream(one.world.directory() / "tenant") << "in the directory's place";
  CHECK(one.ids() == "abcdefgh");
}

TEST_CASE("a load in small steps keeps little unsealed, and finds every row in any order of ids") {
  constexpr int count = 2048;
  for (const int stride : {1, 701}) {
    test_replica one;
    std::vector<point> points;
    points.reserve(count);
    for (int n = 0; n < count; ++n) {
      const int number = 10'000 + n * stride % count;
      points.push_back(make_point(std::to_string(number), static_cast<float>(number)));
    }
    one.world.one(entry(owner(1), one.config.key.collection, upsert(points)));
    one.config.bounds.load_bytes = 200'000;
    const auto view = one.load()->publish();
    for (const auto& part : view->parts()) CHECK((part.rows->file() != nullptr || part.live < count / 2));
    const auto all = view->matching(nullptr, count + 1);
    CHECK(all.size() == count);
    for (const auto& found : all) REQUIRE(std::to_string(static_cast<int>(found.row.vector[0])) == found.row.id);
  }
}
