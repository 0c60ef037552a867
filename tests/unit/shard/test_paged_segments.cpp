// Paged segments: the same rows and answers as mapped ones, from a file that is verified block by block (ADR 0122).
#include <doctest/doctest.h>

#include <cstdlib>
#include <filesystem>

#include "base/work_limit.hpp"
#include "base/work_refused.hpp"
#include "paged_world.hpp"
#include "storage/index/checked_graph.hpp"
#include "storage/seal/sealed_file.hpp"
#include "storage/segment/segment_trailer.hpp"
#include "storage/segment/segment_verify.hpp"
#include "storage/segment/vector_locations.hpp"
#include "storage/shard/stored_vectors.hpp"

namespace waggle::test {
namespace {

std::vector<std::uint32_t> nearest_rows(const segment& file, std::span<const float> vector) {
  search_scratch scratch;
  std::vector<neighbor> found;
  walk_bounds bounds(40);
  bounds.wanted = 10;
  file.checked()->search(prepared_query(file.header().measure, vector), bounds, true, {}, 10, found, scratch);
  std::vector<std::uint32_t> rows(found.size());
  std::ranges::transform(found, rows.begin(), &neighbor::row);
  return rows;
}

void check_same_index(const paged_sample& sample, const segment& paged, const segment& mapped) {
  CHECK(paged.vectors_as() == mapped.vectors_as());
  REQUIRE((paged.vectors().codes != nullptr) == (mapped.vectors().codes != nullptr));
  CHECK(paged.checked()->duplicates().groups() == mapped.checked()->duplicates().groups());
  CHECK(paged.checked()->calibrated().like_rows.ef == mapped.checked()->calibrated().like_rows.ef);
  for (std::uint32_t row = 0; row < sample.picks.size(); row += 32) {
    const auto found = nearest_rows(paged, sample.run.row(row).vector);
    CHECK(found.size() >= 10);
    CHECK(found == nearest_rows(mapped, sample.run.row(row).vector));
  }
}

/// A shard on disk, and the model of its rows.
struct disk_shard {
  static constexpr std::uint32_t dimension = 96;

  explicit disk_shard(const disk_world& world) : core(config_in(world)) {}
  static shard_config config_in(const disk_world& world) {
    shard_config config{key_of(1), metric::euclidean, dimension, {8, 40, 40}, encoding::binary, world.directory, {}};
    config.bounds.seal_rows = config.bounds.graph_rows_min = 300;
    config.bounds.segment_rows_max = 900;
    config.blocks = world.cache;
    return config;
  }

  /// Of `ids` different points. A point that is written again keeps its vector, so its links are reused.
  void write(std::size_t count, std::size_t ids) {
    for (std::size_t i = 0; i < count; ++i) {
      auto made = chance.make(++seq, "id-" + std::to_string(chance.below(ids)));
      made.data.vector = chance.smooth_vector();
      const auto id = made.data.id.str();
      if (const auto before = truth.rows.find(id); before != truth.rows.end()) {
        made.data.vector = before->second.data.vector;
        for (auto* shard : {&core, &in_memory}) REQUIRE(shard->erase(before->second.seq, made.seq).has_value());
      }
      truth.rows[id] = made;
      REQUIRE(in_memory.insert(row(made)).has_value());
      REQUIRE(core.insert(std::move(made)).has_value());
    }
    core.freeze();
    settle();
  }
  std::size_t settle() {
    const auto builds = build_all(core);
    sweep(core);
    return builds;
  }

  std::size_t files_where(bool paged) const {
    const auto files = core.open_files();
    return static_cast<std::size_t>(
        std::ranges::count_if(files, [paged](const auto& file) { return (file.second->paged() != nullptr) == paged; }));
  }

  void check_answers() {
    const auto view = core.publish();
    const auto even = filter_of(R"({"must":[{"key":"even","match":{"value":true}}]})");
    for (const filter* accept : {static_cast<const filter*>(nullptr), &even}) {
      const auto query = chance.smooth_vector();
      auto found =
          view->search({.vector = query, .limit = 20, .accept = accept, .exact = true, .vectors = false}).value();
      CHECK(answers_of(found) == truth.search(query, 20, accept));
      read_vectors(found.hits);
      for (const auto& hit : found.hits) {
        const auto& stored = truth.rows.at(std::string(hit.row.id)).data;
        CHECK((hit.row.payload == stored.payload && std::ranges::equal(hit.row.vector, stored.vector)));
      }
    }
    for (const std::string_view text : {"sting pollen", "dr* hive", "\"bee hive\" s*"}) {
      const text_query words{.text = text, .limit = 15, .threshold = std::nullopt};
      const auto found = answers_of(view->search_text(words));
      CHECK(found.size() == 15);
      CHECK(found == answers_of(in_memory.publish()->search_text(words)));
    }
    CHECK(view->count(&even) == truth.count(even));
    const auto& [id, known] =
        *std::next(truth.rows.begin(), static_cast<std::ptrdiff_t>(chance.below(truth.rows.size())));
    CHECK(view->search({.vector = known.data.vector, .limit = 1}).value().hits.at(0).row.id == id);
    for (const auto& [name, file] : core.open_files()) CHECK_FALSE(file->damaged());
  }

  shard_core core;
  shard_core in_memory{{key_of(1), metric::euclidean, dimension, {}, encoding::none, "", {}}};
  model truth{metric::euclidean};
  row_source_of_chance chance{9, dimension};
  std::uint64_t seq = 0;
};

TEST_CASE("a paged segment has the rows and the index of a mapped one") {
  for (const bool encrypted : {false, true}) {
    for (const auto& [measure, codes] : {std::pair{metric::cosine, encoding::binary},
                                         {metric::dot, encoding::sq8},
                                         {metric::euclidean, encoding::pq},
                                         {metric::manhattan, encoding::none}}) {
      CAPTURE(encrypted);
      CAPTURE(measure);
      const disk_world world(encrypted);
      const paged_sample sample(measure, 128, 640, codes);
      sample.write(world.path);
      const auto paged = sample.open(world.path, world.cache).value(),
                 mapped = sample.open(world.path, nullptr).value();
      REQUIRE(paged->paged() != nullptr);
      CHECK(mapped->paged() == nullptr);
      CHECK(world.cache->read_bytes < paged->mapping().bytes().size() / 10);
      CHECK(paged->bytes().vectors + paged->bytes().payload == 0);
      CHECK(paged->checked()->duplicates().rows() == 80);
      check_same_index(sample, *paged, *mapped);
      CHECK(sample.has_rows_of(*paged));
      CHECK(sample.has_rows_of(*mapped));
      CHECK_FALSE(paged->damaged());
      CHECK(read_file(world.path).starts_with(encrypted ? sealed_file::in_pages.magic : segment_magic));
      CHECK(vector_locations::read(world.path, sample.plan.key).value().of(seq_no(3)).size() == 1);
    }
  }
}

TEST_CASE("the golden file of version 3 opens paged, and its stored codes still mean its rows") {
  // Codes depend on the CPU's rounding, so the bytes are not compared.
  for (const auto& [name, codes] :
       {std::pair{"segment_v3_binary.bin", encoding::binary}, {"segment_v3_sq8.bin", encoding::sq8}}) {
    const disk_world world;
    const paged_sample sample(metric::euclidean, 128, 48, codes);
    const auto golden = std::string(WAGGLE_GOLDEN) + "/" + name;
    if (std::getenv("WAGGLE_GOLDEN_WRITE") != nullptr) sample.write(golden);
    const auto file = sample.open(golden, world.cache).value();
    CHECK(sample.has_rows_of(*file));
    const auto* stored = file->vectors().codes;
    CHECK(stored != nullptr);
    if (stored == nullptr) continue;
    CHECK(stored->reach() == (codes == encoding::binary ? 2 : 1));
    for (std::uint32_t row = 0; row < 7; ++row) {
      const std::array<std::uint32_t, 2> rows{row, row + 8};
      std::array<float, 2> distances{};
      const prepared_query query(metric::euclidean, sample.run.row(row).vector);
      stored->distances_from(query)->distances_to(rows.data(), 2, distances.data());
      CHECK(distances[0] < distances[1]);
      CHECK(nearest_rows(*file, sample.run.row(row).vector).at(0) == row);
    }
  }
}

TEST_CASE("the golden file that is encrypted in pages opens with its key") {
  using namespace sealed_file;
  const auto path = std::string(WAGGLE_GOLDEN) + "/sealed_file_v2.bin";
  const secret_key key(std::string(secret_key::size, 'k'));
  const std::string text(in_pages.piece_bytes + 5, 't');
  constexpr std::size_t page = 4096;
  if (std::getenv("WAGGLE_GOLDEN_WRITE") != nullptr) {
    auto bytes = new_head(in_pages);
    const auto cipher = cipher_of(key, bytes, in_pages).value();
    bytes.resize(2 * page + 5 + piece_cipher::tag_size);
    REQUIRE(cipher.seal(0, false, text.substr(5), &bytes[page]));
    REQUIRE(cipher.seal(1, true, text.substr(0, 5), &bytes[2 * page]));
    write_file(path, bytes);
  }
  const auto bytes = read_file(path);
  REQUIRE(text_bytes_of(bytes.size(), in_pages) == text.size());
  const auto cipher = cipher_of(key, bytes.substr(0, page), in_pages).value();
  std::string opened(text.size(), '\0');
  CHECK(cipher.open(0, false, bytes.substr(page, page), opened.data()));
  CHECK(cipher.open(1, true, bytes.substr(2 * page), &opened[in_pages.piece_bytes]));
  CHECK(opened == text);
}

TEST_CASE("damage to a paged file is never read as a row, and a verification finds all of it") {
  for (const bool encrypted : {false, true}) {
    const disk_world world(encrypted);
    const paged_sample sample(metric::cosine, 256, 24, encoding::binary);
    sample.write(world.path);
    const auto sound = read_file(world.path);
    std::size_t refused = 0, marked = 0;
    for (std::size_t at = 0; at < sound.size(); at += 61) {
      auto bytes = sound;
      bytes[at] = static_cast<char>(bytes[at] ^ 0x10);
      write_file(world.path, bytes);
      REQUIRE(verify_segment_file(world.path, sample.plan.key, [](std::uint64_t) { return true; }).has_error());
      REQUIRE(sample.open(world.path, nullptr).has_error());
      if (const auto file = sample.open(world.path, world.cache)) {
        const bool is_right = sample.has_rows_of(**file);
        REQUIRE(is_right != (*file)->damaged());
        marked += (*file)->damaged() ? 1 : 0;
      } else {
        ++refused;
      }
      world.cache->suspect(world.path);
      REQUIRE(sample.open(world.path, world.cache).has_error());
      world.cache->clear_suspicion(world.path);
      write_file(world.path, sound.substr(0, at));
      REQUIRE(sample.open(world.path, world.cache).has_error());
    }
    CHECK(refused > 0);
    CHECK(marked > 0);
  }
}

TEST_CASE("a paged file that is truncated is marked, and one that is deleted or replaced stays readable") {
  for (const bool encrypted : {false, true}) {
    const disk_world world(encrypted);
    const paged_sample sample(metric::dot, 64, 200, encoding::sq8);
    sample.write(world.path);
    const auto replaced = sample.open(world.path, world.cache).value(),
               deleted = sample.open(world.path, world.cache).value();
    paged_sample(metric::dot, 64, 100, encoding::sq8).write(world.path);
    CHECK(sample.has_rows_of(*replaced));
    std::filesystem::remove(world.path);
    {
      const work_limit on_a_worker(work_limit::time_point::max(), not_cancelled, false);
      CHECK(deleted->keys(0).id == "id-0");
      CHECK(replaced->row(0).id == "id-0");
      CHECK_THROWS_AS(deleted->row(0), work_stopped);
    }
    CHECK(sample.has_rows_of(*deleted));

    sample.write(world.path);
    const auto truncated = sample.open(world.path, world.cache).value();
    std::filesystem::resize_file(world.path, 3 * segment_block_bytes);
    CHECK_FALSE(sample.has_rows_of(*truncated));
    CHECK(truncated->damaged());
  }
}

TEST_CASE("cached blocks are bounded, charged to the budget and their tenant, and go with their file") {
  const disk_world world(false, 8 * mib);
  paged_sample sample(metric::euclidean, 512, 1000, encoding::binary);
  sample.plan.graph.reset();
  sample.write(world.path);
  auto file = sample.open(world.path, world.cache).value();
  CHECK(sample.has_rows_of(*file));
  const auto cached = world.cache->bytes();
  CHECK((cached > mib / 4 && cached <= mib / 2));
  CHECK(world.budget->used(memory_use::indexes) == cached);
  CHECK(world.cache->bytes_of(key_of(1).owner) == cached);
  CHECK(world.cache->bytes_of(key_of(2).owner) == 0);

  const std::uint64_t read = world.cache->read_bytes;
  {
    const auto last = file->row(999);
    CHECK(world.budget->used(memory_use::responses) == last.payload.size() + last.vector.size_bytes());
  }
  CHECK(world.cache->read_bytes == read);
  file.reset();
  CHECK(world.budget->used() == 0);
  CHECK(world.cache->open_files == 0);
}

TEST_CASE("a shard on disk answers like its model through updates and merges") {
  for (const bool encrypted : {false, true}) {
    const disk_world world(encrypted);
    disk_shard shard(world);
    for (int round = 0; round < 8; ++round) {
      shard.write(350, 1500);
      CHECK(shard.files_where(false) == 0);
      shard.check_answers();
    }
    CHECK(shard.files_where(true) > 1);
  }
}

TEST_CASE("a shard moves to disk and back") {
  const disk_world world;
  disk_shard shard(world);
  shard.core.set_block_cache(nullptr);
  shard.write(1000, 5000);
  CHECK(shard.files_where(true) == 0);
  for (const auto& [name, file] : shard.core.open_files()) CHECK_FALSE(file->header().has_trailer);

  shard.core.set_block_cache(world.cache);
  CHECK(shard.settle() > 0);
  CHECK(shard.files_where(false) == 0);
  shard.check_answers();

  shard.core.set_encoding(encoding::sq8);
  shard.settle();
  for (const auto& [name, file] : shard.core.open_files()) CHECK(file->vectors_as() == encoding::sq8);
  const auto files = shard.core.manifest().segments;
  for (const auto& cache : {std::shared_ptr<block_cache>(), world.cache}) {
    shard.core.set_block_cache(cache);
    shard.settle();
    CHECK(shard.files_where(cache == nullptr) == 0);
    CHECK(shard.core.manifest().segments == files);
    shard.check_answers();
  }
}

TEST_CASE("a list of rows from disk is refused when the budget has no room for their copies") {
  const disk_world world(false, mib);
  disk_shard shard(world);
  shard.write(4000, 1'000'000);
  const auto view = shard.core.publish();
  CHECK(view->matching(nullptr, 1000).size() == 1000);
  CHECK_THROWS_AS(view->matching(nullptr, 4000), work_refused);
  CHECK(world.budget->used(memory_use::responses) == 0);
  CHECK(shard_view::matching({&view, 1}, nullptr, 4000, {}, false).size() == shard.truth.rows.size());
}

}  // namespace
}  // namespace waggle::test
