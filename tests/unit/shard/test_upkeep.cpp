// Index files, cold segments and packed rows (ADR 0141).
#include <doctest/doctest.h>

#include <cstdlib>
#include <filesystem>

#include "paged_world.hpp"
#include "storage/segment/index_file.hpp"
#include "storage/segment/segment_file.hpp"
#include "storage/text/analyzer.hpp"

namespace waggle::test {
namespace {

std::vector<declared_index> declared() { return {{"n"}, {"even"}, {"content", &word_tokens}}; }

/// A shard, and the naive model of its rows. Each text has words of its own, so that word lists are large.
struct kept_shard {
  explicit kept_shard(const disk_world& world) : core(config_in(world)) { core.set_indexes(declared()); }

  static shard_config config_in(const disk_world& world) {
    shard_config config{key_of(1), metric::euclidean, 16, hnsw_params{8, 40, 40}, encoding::none, world.directory};
    config.bounds.graph_rows_min = 500;
    return config;
  }
  void add(std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) {
      const auto id = std::to_string(++seq);
      auto made = chance.make(seq, id);
      for (auto& value : made.data.vector) value = static_cast<float>(chance.below(201)) - 100;
      std::string text = chance.words(4);
      for (int word = 0; word < 20; ++word) text += " w" + std::to_string(chance.below(20'000));
      if (seq % 9 != 0) made.data.payload = R"({"n":)" + std::to_string(seq % 50) + R"(,"content":")" + text + "\"}";
      expected.rows[id] = made;
      REQUIRE(core.insert(std::move(made)).has_value());
    }
  }
  void erase(std::uint64_t row) {
    REQUIRE(core.erase(seq_no(row), seq_no(++seq)).has_value());
    expected.rows.erase(std::to_string(row));
  }
  void run(std::optional<build_job> job) {
    REQUIRE(job.has_value());
    if (job) core.install(job->run(not_cancelled).value());
  }
  void seal_and_save() {
    core.freeze();
    build_all(core);
    run(core.next_save_job());
    sweep(core);
  }
  std::string path() const { return core.config().directory + "/" + core.manifest().segments.at(0).file; }
  result<std::shared_ptr<segment>> open_cold(const disk_world& world) const {
    const auto file = open_cold_segment_file(path(), world.cache);
    return file ? open_segment(*file, key_of(1), metric::euclidean, 16, encoding::none, {}) : file.error();
  }
  void reload_cold(const disk_world& world) {
    const std::shared_ptr<const segment> file = open_cold(world).value();
    const auto opener = [&file](const segment_ref&) { return result<std::shared_ptr<const segment>>(file); };
    core = shard_core::open(core.config(), core.manifest().segments, opener).core;
  }
  void check_answers() {
    const auto view = core.publish();
    CHECK(view->live_count() == expected.rows.size());
    const auto query = expected.rows.begin()->second.data.vector;
    CHECK((answers_of(view->search({.vector = query, .limit = 5, .ef = 200})) == expected.search(query, 5, nullptr)));
    const sparse_vector sparse{{1, 5}, {1, 2}};
    CHECK((answers_of(view->search_sparse(sparse, 5)) == expected.search_sparse(sparse, 5, nullptr)));
    for (const auto* condition :
         {R"({"key":"n","match":{"any":[0,7,49,50]}})", R"({"key":"n","range":{"lt":10}})",
          R"({"key":"content","match":{"text":"bee hive"}})", R"({"key":"content","match":{"phrase":"bee bee"}})",
          R"({"key":"content","match":{"text_any":"a w1 w777 w9999 wax zz"}})"}) {
      CAPTURE(condition);
      const auto accept = filter_of(std::string(R"({"must":[)") + condition + "]}");
      CHECK((answers_of(view->search({.vector = query, .limit = 5, .accept = &accept, .exact = true})) ==
             expected.search(query, 5, &accept)));
      CHECK(view->count(&accept) == expected.count(accept));
    }
  }
  std::vector<model::answer> text_hits() {
    return answers_of(core.publish()->search_text({.text = "wax w12* \"bee hive\"", .limit = 20}));
  }

  shard_core core;
  model expected{metric::euclidean};
  row_source_of_chance chance{3, 16};
  std::uint64_t seq = 0;
};

void flip_byte(const std::string& path, std::size_t at) {
  auto bytes = read_file(path);
  bytes.at(at) ^= 1;
  write_file(path, bytes);
}

TEST_CASE("a cold segment answers like a warm one, and is warmed without a new file") {
  for (const bool encrypted : {false, true}) {
    const disk_world world(encrypted);
    kept_shard shard(world);
    shard.add(3000);
    const auto hits = shard.text_hits();
    const auto bytes = shard.core.live_bytes();
    shard.seal_and_save();
    CHECK_FALSE(shard.core.next_save_job().has_value());
    const auto files = shard.core.manifest().segments;

    shard.reload_cold(world);
    CHECK(shard.core.live_bytes() == bytes);
    shard.check_answers();
    CHECK((shard.text_hits() == hits));
    auto warming = shard.core.next_warm_job();
    shard.erase(2);
    shard.run(std::move(warming));
    CHECK_FALSE(shard.core.open_files().begin()->second->is_cold());
    CHECK((shard.core.manifest().segments == files));
    CHECK(shard.core.manifest().obsolete.empty());
    CHECK(build_all(shard.core) == 0);
    CHECK_FALSE(shard.core.next_save_job().has_value());
    shard.check_answers();
  }
}

TEST_CASE("saved payload indexes need no payload, and one that is declared later is saved too") {
  const disk_world world;
  kept_shard shard(world);
  shard.core.set_indexes({{"n"}});
  shard.add(3000);
  shard.seal_and_save();
  shard.core.set_indexes(declared());
  shard.seal_and_save();
  const auto cold = shard.open_cold(world).value();
  const auto lookups = world.cache->hits + world.cache->misses;
  const auto words = filter_of(R"({"must":[{"key":"content","match":{"text":"wax"}}]})");
  CHECK(cold->values().select(words)->count == shard.expected.count(words));
  CHECK(cold->values().built_columns(payload_path::parse("content", "key").value()) == nullptr);
  REQUIRE(cold->values().declare(declared(), not_cancelled));
  CHECK(world.cache->hits + world.cache->misses == lookups);
}

TEST_CASE("damage to an index file changes no answer") {
  const disk_world world;
  kept_shard shard(world);
  shard.add(3000);
  shard.seal_and_save();
  const auto path = index_file_of(shard.path()), sound = read_file(path);
  constexpr std::size_t places = 24;
  std::size_t refused = 0;
  for (std::size_t i = 0; i <= places; ++i) {
    write_file(path, sound);
    flip_byte(path, (sound.size() - 1) * i / places);
    if (!shard.open_cold(world)) {
      ++refused;
      continue;
    }
    shard.reload_cold(world);
    shard.check_answers();
    shard.run(shard.core.next_warm_job());
    shard.check_answers();
    CHECK_FALSE(std::filesystem::exists(path));
    shard.run(shard.core.next_save_job());
    CHECK((read_file(path) == sound));
  }
  CHECK(refused > 0);
  CHECK(refused < places);
}

TEST_CASE("the index file of another segment is not used") {
  const disk_world world, elsewhere;
  kept_shard shard(world), other(elsewhere);
  other.chance.below(2);
  for (auto* one : {&shard, &other}) {
    one->add(600);
    one->seal_and_save();
  }
  write_file(index_file_of(shard.path()), read_file(index_file_of(other.path())));
  CHECK(shard.open_cold(world).error().code == ec::not_found);
}

TEST_CASE("a cold segment notices damage in what it reads, and warming in the rest") {
  for (const bool reads : {true, false}) {
    const disk_world world;
    kept_shard shard(world);
    shard.add(3000);
    shard.seal_and_save();
    const auto& payload = shard.expected.rows.at("1501").data.payload;
    flip_byte(shard.path(), read_file(shard.path()).find(payload) + 3);
    shard.reload_cold(world);
    const auto file = shard.core.open_files().begin()->second;
    CHECK(file->row(0).payload == shard.expected.rows.at("1").data.payload);
    CHECK_FALSE(file->damaged());
    if (reads)
      file->row(1500);
    else if (const auto job = shard.core.next_warm_job())
      CHECK(job->run(not_cancelled).error().code == ec::corrupt_data);
    CHECK(file->damaged());
  }
}

TEST_CASE("the golden index file opens its segment cold") {
  const disk_world world;
  const auto golden = std::string(WAGGLE_GOLDEN) + "/index_file_v1.bin";
  write_file(world.path, read_file(std::string(WAGGLE_GOLDEN) + "/segment_v3_payload_indexes.bin"));
  const auto mapped = open_segment(world.path, key_of(1), metric::euclidean, 16).value();
  if (std::getenv("WAGGLE_GOLDEN_WRITE") != nullptr) {
    REQUIRE(write_index_file(*mapped, declared(), not_cancelled).has_value());
    write_file(golden, read_file(index_file_of(world.path)));
  }
  write_file(index_file_of(world.path), read_file(golden));
  const auto file = open_cold_segment_file(world.path, world.cache).value();
  const auto cold = open_segment(file, key_of(1), metric::euclidean, 16, encoding::none, {}).value();
  CHECK(cold->saved_indexes() == signature_of(declared()));
  const auto words = filter_of(R"({"must":[{"key":"content","match":{"text":"bee"}}]})");
  CHECK(cold->values().select(words)->count == mapped->values().select(words)->count);
  CHECK(cold->row(40).payload == mapped->row(40).payload);
  CHECK(std::filesystem::exists(index_file_of(world.path)));
}

TEST_CASE("packed rows take less memory, answer the same, and need no file until they are enough") {
  const disk_world world;
  kept_shard shard(world);
  shard.add(2);
  CHECK_FALSE(shard.core.is_worth_packing());
  shard.add(98);
  const auto hits = shard.text_hits();
  const auto growing = shard.core.memory().total();
  shard.run(shard.core.next_pack_job());
  CHECK(2 * shard.core.memory().total() < growing);
  CHECK((shard.text_hits() == hits));
  shard.add(1);
  CHECK_FALSE(shard.core.is_worth_packing());

  for (std::uint64_t round = 1; round <= 3; ++round) {
    shard.add(100);
    auto packing = shard.core.next_pack_job();
    REQUIRE(packing.has_value());
    shard.erase(round);
    auto packed = packing ? packing->run(not_cancelled).value() : built_segment();
    shard.erase(10 + round);
    shard.add(1);
    shard.core.install(std::move(packed));
    shard.check_answers();
    CHECK(shard.core.publish()->parts().size() == 2);
    CHECK_FALSE(shard.core.has_build_at(write_pace::idle));
  }
  CHECK(std::filesystem::is_empty(world.directory));

  SUBCASE("they count towards a file") {
    shard.add(120);
    shard.run(shard.core.next_job(true, write_pace::idle));
  }
  SUBCASE("they are sealed on request") {
    shard.core.freeze();
    CHECK(build_all(shard.core) == 1);
  }
  CHECK(shard.core.publish()->parts().size() == 1);
  CHECK(shard.core.manifest().segments.size() == 1);
  CHECK(shard.core.manifest().obsolete.empty());
  shard.check_answers();
}

}  // namespace
}  // namespace waggle::test
