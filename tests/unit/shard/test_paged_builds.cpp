// What the build of a paged segment stores, and how it writes an encrypted one (ADR 0122).
#include <doctest/doctest.h>

#include <cstdlib>
#include <limits>
#include <random>

#include "base/crypto.hpp"
#include "paged_world.hpp"
#include "storage/payload/stored_column.hpp"
#include "storage/seal/sealed_file.hpp"
#include "storage/text/analyzer.hpp"

namespace waggle::test {
namespace {

std::string content_of(const std::string& path) { return std::string(mapped_file::open(path).value().bytes()); }

std::vector<declared_index> sample_indexes() { return {{"n"}, {"even"}, {"content", &word_tokens}}; }

std::uint64_t lookups_of(const disk_world& world) { return world.cache->hits + world.cache->misses; }

/// Each value of a key, with its rows.
std::map<std::string, std::vector<std::uint32_t>> postings_of(const segment& file, const declared_index& index) {
  const auto path = payload_path::parse(index.key, "key").value();
  const auto blocks = file.values().columns(path, file.rows(), collecting::all, index.words);
  REQUIRE(blocks != nullptr);
  const auto& column = *blocks->at(0).values;
  std::map<std::string, std::vector<std::uint32_t>> all;
  std::vector<std::uint32_t> buffer;
  for (std::uint32_t value = 0; value < column.values(); ++value) {
    const auto rows = column.postings(value, buffer);
    all[std::string(column.text(value))].assign(rows.begin(), rows.end());
  }
  return all;
}

TEST_CASE("an encrypted build gives the bytes of a plain one") {
  for (const auto& [measure, codes] : {std::pair{metric::cosine, encoding::binary},
                                       {metric::dot, encoding::sq8},
                                       {metric::euclidean, encoding::pq},
                                       {metric::euclidean, encoding::none},
                                       {metric::manhattan, encoding::none}}) {
    CAPTURE(measure);
    // Enough rows to be partitioned.
    paged_sample sample(measure, 48, codes == encoding::binary ? 9000 : 1200, codes);
    sample.plan.checkpoint_rows = 512;
    for (const bool paged : {true, false}) {
      if (!paged) sample.plan.paged_as.reset();
      const disk_world plain, encrypted(true);
      sample.write(plain.path);
      sample.write(encrypted.path);
      CHECK((content_of(encrypted.path) == read_file(plain.path)));
      CHECK(read_file(encrypted.path).find("id-1001") == std::string::npos);
    }
  }
}

TEST_CASE("an encrypted file has what was appended and overwritten") {
  std::mt19937 random(1);  // NOLINT(bugprone-random-generator-seed): the test repeats itself
  const auto piece = sealed_file::in_pages.piece_bytes;
  for (const std::size_t size : {std::size_t{0}, piece - 1, piece, piece + 1, 3 * piece, std::size_t{5'000'000}}) {
    CAPTURE(size);
    const disk_world world(true);
    const auto wanted = random_bytes(size);
    durable_file file(world.path);
    std::vector<std::pair<std::size_t, std::size_t>> reserved;
    while (file.size() < size) {
      const auto part = std::string_view(wanted).substr(file.size(), 1 + random() % (2 * piece));
      if (random() % 4 != 0) {
        file.append(part);
        continue;
      }
      reserved.emplace_back(file.size(), part.size());
      file.reserve(part.size());
    }
    for (const auto& [at, bytes] : reserved) file.overwrite(at, std::string_view(wanted).substr(at, bytes));
    REQUIRE(file.flush().has_value());
    std::string read(size - size / 3, '\0');
    REQUIRE(file.read(size / 3, read).has_value());
    CHECK((read == wanted.substr(size / 3)));
    REQUIRE(file.commit().has_value());
    CHECK((content_of(world.path) == wanted));
    CHECK(read_file(world.path).starts_with(sealed_file::in_pages.magic));
  }
}

TEST_CASE("a piece is never encrypted twice") {
  const disk_world world(true);
  durable_file file(world.path);
  file.append(std::string(100'000, 'a'));
  file.overwrite(5000, "b");
  CHECK(file.commit().error().code == ec::io_error);
}

TEST_CASE("a paged file is not written with a vector that is not finite") {
  const disk_world world;
  paged_sample sample(metric::euclidean, 16, 10, encoding::binary);
  mutable_segment other(metric::euclidean, 16, 1);
  auto made = row_source_of_chance(1, 16).make(11, "last");
  made.data.vector[3] = std::numeric_limits<float>::infinity();
  other.append(std::move(made));
  sample.picks.push_back({&other, 0});
  sample.plan.range.last = seq_no(11);
  sample.plan.graph.reset();
  CHECK(write_segment(world.path, sample.plan, sample.picks, not_cancelled).error().code == ec::corrupt_data);
}

TEST_CASE("declared payload indexes are stored, and load without a payload being read") {
  const auto indexes = sample_indexes();
  for (const bool encrypted : {false, true}) {
    const disk_world world(encrypted);
    paged_sample sample(metric::euclidean, 16, 1000, encoding::binary);
    sample.plan.payload_indexes = indexes;
    sample.write(world.path);
    const auto paged = sample.open(world.path, world.cache).value(), mapped = sample.open(world.path, nullptr).value();
    const auto opened = lookups_of(world);
    REQUIRE(paged->values().declare(indexes, not_cancelled));
    for (const auto& index : indexes) {
      CHECK(postings_of(*paged, index).size() >= 2);
      CHECK(postings_of(*paged, index) == postings_of(*mapped, index));
    }
    CHECK(lookups_of(world) == opened);
    // The same key with another tokenizer is another index.
    CHECK(postings_of(*paged, {"content"}) == postings_of(*mapped, {"content"}));
    CHECK(lookups_of(world) > opened);
  }
}

TEST_CASE("the golden file with payload indexes gives their rows") {
  const disk_world world;
  const auto indexes = sample_indexes();
  paged_sample sample(metric::euclidean, 16, 48, encoding::binary);
  sample.plan.payload_indexes = indexes;
  const auto golden = std::string(WAGGLE_GOLDEN) + "/segment_v3_payload_indexes.bin";
  if (std::getenv("WAGGLE_GOLDEN_WRITE") != nullptr) sample.write(golden);
  const auto paged = sample.open(golden, world.cache).value(), mapped = sample.open(golden, nullptr).value();
  const auto opened = lookups_of(world);
  for (const auto& index : indexes) CHECK(postings_of(*paged, index) == postings_of(*mapped, index));
  CHECK(lookups_of(world) == opened);
}

TEST_CASE("a stored column that is malformed is refused or makes a sound column") {
  const paged_sample sample(metric::euclidean, 16, 70, encoding::binary);
  const payload_of_row payload = [&sample](std::uint32_t row) { return sample.run.row(row).payload; };
  const auto path = payload_path::parse("n", "key").value();
  value_collector original(path, nullptr, 70, payload, mib);
  REQUIRE(original.go_on(std::chrono::steady_clock::time_point::max(), mib) == value_collector::state::complete);
  const auto stored = original.stored();
  for (std::size_t at = 0; at < stored.size(); ++at) {
    CHECK_FALSE(value_collector(path, nullptr, 70, payload, mib).restore(stored.substr(0, at)));
    for (const char byte : {'\0', '{', '\x7f', '\xff'}) {
      value_collector changed(path, nullptr, 70, payload, mib);
      if (!changed.restore(std::string(stored).replace(at, 1, 1, byte))) continue;
      const auto column = changed.take();
      std::vector<std::uint32_t> buffer;
      for (std::uint32_t value = 0; value < column.values(); ++value) CHECK(column.postings(value, buffer).back() < 70);
    }
  }
}

}  // namespace
}  // namespace waggle::test
