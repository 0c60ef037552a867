// Payload files, and the rows that they update (ADR 0143).
#include <doctest/doctest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "paged_world.hpp"
#include "storage/apply/records.hpp"
#include "storage/segment/segment_file.hpp"
#include "storage/shard/updated_run.hpp"
#include "storage/shard/view_damage.hpp"

namespace waggle::test {
namespace {

constexpr auto any_version = [](seq_no /*version*/) { return true; };

/// A sealed shard, loaded again after two updates of its payloads with some new rows in and between them.
struct updated_shard {
  static constexpr std::uint64_t sealed_rows = 900;

  /// With a `merged_rows_max` below its size, each reserved range gets a segment of its own.
  explicit updated_shard(const disk_world& world, bool cold = false, std::size_t merged_rows_max = 10'000)
      : core(config_in(world)) {
    for (std::uint64_t n = 0; n < sealed_rows; ++n) REQUIRE(core.insert(fresh()).has_value());
    core.freeze();
    build_all(core);
    core.install(core.next_save_job().value().run(not_cancelled).value());
    const auto manifest = core.manifest().segments;
    path = world.directory + "/" + manifest.at(0).file;
    const auto file = cold ? open_cold_segment_file(path, world.cache) : open_segment_file(path, nullptr);
    const std::shared_ptr<const segment> base =
        open_segment(file.value(), key_of(1), metric::euclidean, 16, encoding::none, {}).value();

    payload_file_writer writer(*core.open_files().begin()->second);
    payload_updates updates;
    std::vector<row> between;
    for (const std::uint64_t first : {sealed_rows, sealed_rows - 1}) {
      auto& range = updates.ranges.emplace_back();
      range.versions.first = seq_no(seq + 1);
      for (auto was = first; was > 2; was -= 3) {
        auto& one = expected.rows.at(std::to_string(was));
        one.seq = range.versions.last = seq_no(++seq);
        one.data.payload = R"({"n":)" + std::to_string(seq % 50) + "}";
        writer.add(one.seq, seq_no(was), one.data.payload);
        if (was % 100 == 50) range.others.push_back(fresh());
      }
      if (between.empty()) between.push_back(fresh());
    }
    REQUIRE(writer.commit().has_value());
    updates.files[manifest[0].file] = payload_file::open(*base, key_of(1), any_version).value();
    const auto opener = [&base](const segment_ref&) { return result<std::shared_ptr<const segment>>(base); };
    auto config = core.config();
    config.bounds.segment_rows_max = merged_rows_max;
    core = shard_core::open(config, manifest, opener).core;
    REQUIRE(core.lay_over(std::move(updates)).has_value());
    const auto at = between.front().seq;
    REQUIRE(core.restore_rows({at, at}, std::move(between)).has_value());
  }

  static shard_config config_in(const disk_world& world) {
    shard_config config{key_of(1), metric::euclidean, 16, hnsw_params{8, 40, 40}, encoding::none, world.directory};
    config.bounds.graph_rows_min = 500;
    config.indexes = {{"n"}};
    return config;
  }
  row fresh() {
    const auto id = std::to_string(++seq);
    auto made = chance.make(seq, id);
    made.data.payload = R"({"n":)" + std::to_string(100 + seq % 50) + "}";
    return expected.rows[id] = made;
  }
  void erase(std::uint64_t id) {
    const auto gone = expected.rows.extract(std::to_string(id));
    REQUIRE(core.erase(gone.mapped().seq, seq_no(++seq)).has_value());
  }
  void check(const shard_view& view, const model& rows) {
    std::uint64_t bytes = 0;
    for (const auto& found : view.matching(nullptr, 2 * sealed_rows)) {
      const auto& wanted = rows.rows.at(std::string(found.row.id));
      CHECK((found.row.seq == wanted.seq && found.row.payload == wanted.data.payload));
      bytes += logical_bytes(wanted.data);
    }
    CHECK((view.live().rows == rows.rows.size() && view.live().bytes == bytes));
    const auto updated = filter_of(R"({"must":[{"key":"n","range":{"lt":25}}]})");
    CHECK(view.count(&updated) == rows.count(updated));
    CHECK(view.count(nullptr) == rows.rows.size());
  }
  void check() { check(*core.publish(), expected); }

  row_source_of_chance chance{1, 16};
  model expected{metric::euclidean};
  std::uint64_t seq = 0;
  shard_core core;
  std::string path;
};

}  // namespace

TEST_CASE("updated rows have their new versions, and no job rewrites their segment") {
  for (const bool cold : {false, true}) {
    const disk_world world(cold);
    updated_shard shard(world, cold);
    CHECK_FALSE(shard.core.tombstone(seq_no(updated_shard::sealed_rows), seq_no(shard.seq)));
    shard.check();
    shard.erase(300);
    if (auto warming = shard.core.next_warm_job()) shard.core.install(warming->run(not_cancelled).value());
    build_all(shard.core);
    sweep(shard.core);
    shard.erase(600);
    shard.check();
    CHECK((std::filesystem::exists(shard.path) && std::filesystem::exists(payload_file_of(shard.path))));
  }
}

TEST_CASE("a rewrite of updated rows keeps earlier views and the deletes of its time") {
  for (const std::size_t merged_rows_max : {10'000, 500}) {
    const disk_world world;
    updated_shard shard(world, false, merged_rows_max);
    shard.erase(3);
    shard.core.rewrite_updates();
    std::vector<std::pair<std::shared_ptr<const shard_view>, model>> views;
    for (std::uint64_t round = 1; auto job = shard.core.next_job(); ++round) {
      shard.erase(30 * round);
      auto built = job->run(not_cancelled).value();
      for (const std::uint64_t offset : {1, 2, 3}) shard.erase(30 * round + offset);
      views.emplace_back(shard.core.publish(), shard.expected);
      shard.core.install(std::move(built));
      shard.check();
    }
    CHECK((views.size() == 1) == (merged_rows_max > updated_shard::sealed_rows));
    for (const auto& [view, rows] : views) shard.check(*view, rows);
    sweep(shard.core);
    CHECK_FALSE(std::filesystem::exists(shard.path));
  }
}

TEST_CASE("a merge of updated rows links only the new ones") {
  const disk_world world;
  updated_shard shard(world);
  shard.core.rewrite_updates();
  const auto built = shard.core.next_job().value().run(not_cancelled).value();
  CHECK(built.rows_linked == shard.expected.rows.size() - updated_shard::sealed_rows);
}

TEST_CASE("a payload that is damaged while it is mapped is not returned unnoticed") {
  const disk_world world;
  updated_shard shard(world);
  const auto view = shard.core.publish();
  std::fstream(payload_file_of(shard.path)).seekp(2) << 'm' << std::flush;
  view->matching(nullptr, 2 * updated_shard::sealed_rows);
  CHECK(damaged_files(*view) == std::vector{payload_file_of(shard.path)});
}

TEST_CASE("the golden payload file opens, and with no flipped byte that is read") {
  const disk_world world;
  const auto golden = std::string(WAGGLE_GOLDEN) + "/payload_file_v1.bin", path = payload_file_of(world.path);
  write_file(world.path, read_file(std::string(WAGGLE_GOLDEN) + "/segment_v3_payload_indexes.bin"));
  const auto base = open_segment(world.path, key_of(1), metric::euclidean, 16).value();
  payload_file_writer writer(*base);
  writer.add(seq_no(70'000), base->row(40).seq, R"({"n":1})");
  writer.add(seq_no(70'002), base->row(7).seq, "");
  REQUIRE(writer.commit().has_value());
  if (std::getenv("WAGGLE_GOLDEN_WRITE") != nullptr) write_file(golden, read_file(path));
  const auto bytes = read_file(golden);
  CHECK(read_file(path) == bytes);
  {
    const auto opened = payload_file::open(*base, key_of(1), [](seq_no one) { return one.value == 70'000; }).value();
    CHECK((opened->payload(*opened->at(40)) == R"({"n":1})" && opened->at(7) == nullptr));
  }
  CHECK(last_updated_version(world.path) == seq_no(70'002));
  constexpr std::size_t payload_bytes = 7;
  for (std::size_t at = 0; at < bytes.size(); at += at + 1 == payload_bytes ? segment_payload_padding + 1 : 1) {
    auto flipped = bytes;
    flipped[at] ^= 1;
    write_file(path, flipped);
    CHECK(payload_file::open(*base, key_of(1), any_version).error().code == ec::corrupt_data);
  }
}

}  // namespace waggle::test
