// The store drops its copy of bytes that a file holds too, and still returns what was written.
#include <doctest/doctest.h>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <map>
#include <random>
#include <thread>

#include "child_process.hpp"
#include "kv_support.hpp"
#include "storage/kv/file_parity.hpp"
#include "storage/kv/linked_files.hpp"
#include "storage/kv/value_reference.hpp"
#include "storage/kv/value_sharing.hpp"

using namespace waggle;
using namespace waggle::test;

namespace {
constexpr int shared_rows = 1500;
constexpr std::size_t shared_row_bytes = 1000, shared_bytes = shared_rows * shared_row_bytes;
using key_values = std::map<std::string, std::string>;

/// A value is its row's number, that row of the file, and a payload.
struct sharing_store {
  explicit sharing_store(bool apart = false) {
    options.directory = dir.path() / "_node" / "kv";
    if (apart) options.tenants_root = dir.path();
    database = apart ? dir.path() / to_string(tenant(1)) / "kv" : options.directory;
    reopen();
    std::mt19937 random(1);  // NOLINT(bugprone-random-generator-seed): the test repeats itself
    for (auto& byte : rows) byte = static_cast<char>(random());
    for (int i = 0; i < shared_rows; ++i)
      put(i, padded(i) + rows.substr(i * shared_row_bytes, shared_row_bytes) + "{}");
  }
  void reopen() {
    kv.reset();
    kv = kv_store::open(options).value();
  }
  std::string key(int row) const { return shard + "P" + padded(row); }
  void put(int row, const std::string& value) {
    kv_batch batch;
    batch.put(kv_family::points, key(row), expected[key(row)] = value);
    CHECK(kv->write(batch, kv_sync::no).has_value());
  }
  void erase_all() const {
    kv_batch batch;
    batch.erase_range(kv_family::points, shard, shard + "Q");
    REQUIRE(kv->write(batch, kv_sync::no).has_value());
  }
  /// As a merge does. The rows begin at `offset`.
  void replace_file(std::size_t offset, std::size_t size = shared_bytes) {
    for (const auto& old : files) std::filesystem::remove(old);
    files = {dir.path() / std::to_string(offset)};
    std::ofstream(files[0]) << std::string(first = offset, ' ') << rows.substr(0, size);
  }
  result<void> try_share() {
    const auto locate = [this](std::string_view value) {
      const auto offset = first + std::stoul(std::string(value.substr(0, 8))) * shared_row_bytes;
      return files.empty() ? value_sharing::location() : value_sharing::location{0, {{offset, shared_row_bytes}}};
    };
    return value_sharing(*kv).share(shard, files, locate, stop);
  }
  void share() {
    REQUIRE(try_share().has_value());
    release();
  }
  void release() const { REQUIRE(value_sharing(*kv).release(shard, files).has_value()); }
  void damage(std::size_t offset, std::size_t size) const {
    std::fstream(files[0]).seekp(static_cast<std::streamoff>(offset)) << std::string(size, 'x') << std::flush;
  }
  key_values read(const kv_snapshot* at = nullptr) const {
    key_values all;
    const auto keep = [&all](std::string_view k, std::string_view value) { return all.emplace(k, value).second; };
    CHECK(kv->scan(kv_family::points, shard, shard + "Q", keep, at).has_value());
    return all;
  }
  bool is_whole() const { return read() == expected; }
  std::size_t links() const { return linked_files::list(database).size(); }
  std::uint64_t own_bytes() const { return kv->stats().family_bytes[static_cast<std::size_t>(kv_family::points)]; }

  temp_dir dir;
  kv_store::options options;
  std::filesystem::path database;
  std::unique_ptr<kv_store> kv;
  const std::string shard = key_of(tenant(1), std::string(12, '\0'));
  std::string rows = std::string(shared_bytes, ' ');
  key_values expected;
  std::vector<std::filesystem::path> files;
  std::size_t first = 0;
  std::atomic<bool> stop{false};
};
}  // namespace

TEST_CASE("shared values take little room, and every kind of read returns them whole without the file's name") {
  for (const bool apart : {false, true}) {
    sharing_store s(apart);
    s.replace_file(0);
    s.share();
    CHECK(s.own_bytes() < shared_bytes / 20);
    CHECK(value_sharing(*s.kv).compare(s.shard, s.files)->unshared_bytes == 0);
    std::filesystem::remove(s.files[0]);
    s.reopen();
    CHECK(value_sharing(*s.kv).shards_with_links() == std::set{s.shard});
    s.release();
    CHECK(s.is_whole());
    std::string value;
    CHECK(s.kv->get(kv_family::points, s.key(7), value).value());
    CHECK(value == s.expected[s.key(7)]);
    std::vector<std::optional<std::string>> some;
    REQUIRE(s.kv->multi_get(kv_family::points, std::vector{s.key(7), s.key(9)}, some).has_value());
    CHECK((some[0] == value && some[1] == s.expected[s.key(9)]));
    key_values backwards;
    const auto keep = [&](std::string_view k, std::string_view v) { return backwards.emplace(k, v).second; };
    REQUIRE(s.kv->scan_reverse(kv_family::points, s.shard, s.shard + "Q", keep).has_value());
    CHECK((backwards == s.expected));
  }
}

TEST_CASE("values are shared although an automatic compaction takes their files first") {
  for (int turn = 0; turn < 4; ++turn) {
    sharing_store s;
    // The fourth file of level 0 starts that compaction.
    for (int i = 0; i < 3; ++i) {
      REQUIRE(s.kv->flush_memtables().has_value());
      for (int row = 0; row < shared_rows; ++row) s.put(row, s.expected[s.key(row)]);
    }
    s.replace_file(0);
    s.share();
    CHECK(s.own_bytes() < shared_bytes / 20);
    CHECK(s.is_whole());
  }
}

TEST_CASE("a value that the new file lacks or has otherwise is stored whole") {
  sharing_store s;
  s.replace_file(0);
  s.share();
  s.replace_file(64, shared_bytes / 2);
  s.damage(5000, 3);
  s.share();
  CHECK(s.links() == 1);
  CHECK(s.is_whole());
  s.files.clear();
  s.share();
  CHECK(s.links() == 0);
  CHECK(s.is_whole());
}

TEST_CASE("another tenant's equal value does not refer to the file") {
  sharing_store s;
  const auto other = key_of(tenant(2), s.key(0).substr(16));
  kv_batch batch;
  batch.put(kv_family::points, other, s.expected[s.key(0)]);
  REQUIRE(s.kv->write(batch, kv_sync::no).has_value());
  s.replace_file(0);
  s.share();
  s.erase_all();
  REQUIRE(s.kv->purge(key_of(tenant(1), ""), key_of(tenant(2), "")).has_value());
  CHECK(s.links() == 0);
  std::string value;
  CHECK(s.kv->get(kv_family::points, other, value).value());
  CHECK(value == s.expected[s.key(0)]);
}

TEST_CASE("a snapshot keeps the files of what it sees, also those that were linked after it") {
  sharing_store s;
  auto snapshot = s.kv->snapshot();
  const auto seen = s.expected;
  s.replace_file(0);
  s.share();
  s.put(3, padded(3));
  s.replace_file(64);
  s.share();
  s.erase_all();
  s.files.clear();
  s.release();
  CHECK(value_sharing(*s.kv).compare(s.shard, s.files)->has_retired);
  CHECK((s.read(snapshot.get()) == seen));
  snapshot.reset();
  s.release();
  CHECK(s.links() == 0);
}

TEST_CASE("sharing undoes no concurrent write, and fails no concurrent read") {
  sharing_store s;
  {
    const std::jthread user([&s](const std::stop_token& done) {
      for (int n = 0; !done.stop_requested(); ++n) {
        const int row = n * 7 % shared_rows;
        s.put(row, s.expected[s.key(row)] + "!");
        if (n % 50 == 0) CHECK(s.is_whole());
      }
    });
    for (std::size_t offset = 0; offset < 10; ++offset) {
      s.replace_file(offset);
      s.share();
    }
  }
  s.reopen();
  CHECK(s.is_whole());
}

TEST_CASE("interrupted sharing is still due after a restart") {
  sharing_store s;
  s.replace_file(0);
  s.stop = true;
  CHECK(s.try_share().has_error());
  s.stop = false;
  s.reopen();
  CHECK(value_sharing(*s.kv).compare(s.shard, s.files)->unshared_bytes == shared_bytes);
  s.share();
  CHECK(s.links() == 1);
  CHECK(s.own_bytes() < shared_bytes / 20);
}

TEST_CASE("parity restores a damaged range anywhere in the file") {
  constexpr auto longest = parity_stripe_bytes - 2 * shared_row_bytes;
  sharing_store s;
  s.replace_file(0);
  s.share();
  SUBCASE("the first byte") { s.damage(0, 1); }
  SUBCASE("across two stripes") { s.damage(parity_stripe_bytes - 5000, longest); }
  SUBCASE("a cut end") { std::filesystem::resize_file(s.files[0], shared_bytes - longest); }
  CHECK(s.is_whole());
  CHECK(value_sharing(*s.kv).take_damaged().empty());
  s.replace_file(64);
  s.share();
  CHECK(s.links() == 1);
  CHECK(s.is_whole());
}

TEST_CASE("larger damage is named, and only the right bytes repair it") {
  sharing_store s;
  s.replace_file(0);
  s.share();
  SUBCASE("overwritten") { s.damage(0, shared_bytes); }
  SUBCASE("deleted") {
    for (const auto& file : std::filesystem::directory_iterator(s.database))
      if (file.path().extension() == ".vectors") std::filesystem::remove(file);
  }
  std::string value;
  const auto failed = s.kv->get(kv_family::points, s.key(1), value);
  REQUIRE(failed.has_error());
  CHECK(failed.error().code == ec::corrupt_data);
  CHECK(failed.error().log_text.ends_with(".vectors is damaged at byte 1000"));
  value_sharing sharing(*s.kv);
  CHECK(sharing.take_damaged() == std::set{s.shard});
  CHECK_FALSE(sharing.repair(s.key(1), s.expected[s.key(2)]).value());
  CHECK_FALSE(sharing.repair(s.key(1), "").value());
  for (auto keys = sharing.damaged_keys(s.shard, "").value(); !keys.empty();
       keys = sharing.damaged_keys(s.shard, keys.back()).value())
    for (const auto& key : keys) REQUIRE(sharing.repair(key, s.expected[key] + "a newer payload").value());
  CHECK(s.is_whole());
}

TEST_CASE("the golden reference to vectors") {
  std::ifstream file("tests/golden/vector_reference_v1.bin");
  const std::string golden(std::istreambuf_iterator<char>(file), {});
  CHECK(value_reference::encode(300, {{2, 3, 1000, 0x11223344}, {6, 2, 64, 5}}, "abXXXcYYde") == golden);
  const auto read = value_reference::decode(golden).value();
  CHECK((read.file == 300 && read.extents[0].offset == 1000 && read.extents[0].crc == 0x11223344));
  std::string value;
  read.expand(value);
  std::ranges::replace(value, '\0', '.');
  CHECK(value == "ab...c..de");
  for (std::size_t size = 0; size < golden.size() - 2; ++size) CHECK(!value_reference::decode(golden.substr(0, size)));
}
