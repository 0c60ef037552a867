// An encrypted store refers to the vectors in its tenants' encrypted files (ADR 0084).
#include <doctest/doctest.h>
#include <fcntl.h>
#include <unistd.h>

#include <fstream>
#include <map>

#include "base/crypto.hpp"
#include "child_process.hpp"
#include "kv_support.hpp"
#include "storage/kv/linked_files.hpp"
#include "storage/kv/value_sharing.hpp"
#include "storage/seal/guard.hpp"
#include "storage/segment/file_io.hpp"
#include "storage/segment/sealed_writer.hpp"

namespace waggle::test {
namespace {

constexpr std::size_t linked_rows = 1200, linked_row_bytes = 1000;

/// A value is its row's number and that row of the file.
struct linking_store {
  explicit linking_store(bool database_per_tenant = false) {
    const auto master = []() -> result<secret_key> { return secret_key(std::string(secret_key::size, 'k')); };
    guard_data(dir.path(), key_ring::open(dir.path(), master).value());
    options.directory = dir.path() / "_node" / "kv";
    if (database_per_tenant) options.tenants_root = dir.path();
    kv = kv_store::open(options).value();
    kv_batch batch;
    for (std::size_t i = 0; i < linked_rows; ++i) {
      const auto number = padded(static_cast<int>(i));
      const auto key = shard + "P" + number;
      batch.put(kv_family::points, key, expected[key] = number + rows.substr(i * linked_row_bytes, linked_row_bytes));
    }
    REQUIRE(kv->write(batch, kv_sync::yes).has_value());
    write_file();
  }
  ~linking_store() {
    kv.reset();
    leave_open(dir.path());
  }

  void write_file() const {
    durable_file out(file);
    out.append(rows);
    REQUIRE(out.commit().has_value());
  }
  void share(bool with_file = true) {
    const auto locate = [with_file](std::string_view value) {
      const auto offset = std::stoul(std::string(value.substr(0, 8))) * linked_row_bytes;
      return with_file ? value_sharing::location{0, {{offset, linked_row_bytes}}} : value_sharing::location();
    };
    std::atomic<bool> stop{false};
    const value_sharing::paths files(&file, with_file ? 1 : 0);
    REQUIRE(value_sharing(*kv).share(shard, files, locate, stop).has_value());
    REQUIRE(value_sharing(*kv).release(shard, files).has_value());
  }
  void damage(std::size_t offset, std::size_t size) const {
    std::fstream(file).seekp(static_cast<std::streamoff>(offset)) << std::string(size, 'x') << std::flush;
  }
  bool is_whole(const kv_snapshot* at = nullptr) const {
    std::map<std::string, std::string> all;
    const auto keep = [&all](std::string_view key, std::string_view value) { return all.emplace(key, value).second; };
    return kv->scan(kv_family::points, shard, shard + "Q", keep, at) && all == expected;
  }
  std::uint64_t own_bytes() const { return kv->stats().family_bytes[static_cast<std::size_t>(kv_family::points)]; }

  temp_dir dir;
  kv_store::options options;
  std::unique_ptr<kv_store> kv;
  const std::filesystem::path file = dir.path() / to_string(tenant(1)) / "segment";
  const std::string shard = test::key_of(tenant(1), std::string(12, '\0'));
  const std::string rows = random_bytes(linked_rows * linked_row_bytes);
  std::map<std::string, std::string> expected;
};

TEST_CASE("encrypted links: values take little room, and get their vectors back") {
  for (const bool database_per_tenant : {false, true}) {
    linking_store store(database_per_tenant);
    REQUIRE(value_sharing::can_be_shared(store.file));
    store.share();
    CHECK(store.own_bytes() < store.rows.size() / 10);
    std::filesystem::remove(store.file);
    store.kv.reset();
    store.kv = kv_store::open(store.options).value();
    CHECK(store.is_whole());
    store.share(false);
    CHECK(value_sharing(*store.kv).shards_with_links().empty());
    CHECK(store.is_whole());
  }
}

TEST_CASE("encrypted links: a file in the large pieces of release 0.2.0 is not shared") {
  const linking_store store;
  const auto guard = guard_of(store.file);
  const int fd = ::open(store.file.c_str(), O_RDWR | O_TRUNC | O_CLOEXEC);
  sealed_writer old(fd, guard->keys->key_of(guard->owner).value(), sealed_file::in_large_pieces);
  REQUIRE(old.append(store.rows) == 0);
  REQUIRE(old.finish() == 0);
  ::close(fd);
  CHECK_FALSE(value_sharing::can_be_shared(store.file));
}

TEST_CASE("encrypted links: parity restores the head, the middle and the end") {
  for (const int quarter : {0, 2, 4}) {
    CAPTURE(quarter);
    linking_store store;
    store.share();
    constexpr std::size_t damaged = 20'000;
    store.damage((std::filesystem::file_size(store.file) - damaged) * static_cast<std::size_t>(quarter) / 4, damaged);
    CHECK(store.is_whole());
  }
}

TEST_CASE("encrypted links: lost vectors fail their reads until a replica's copy replaces them") {
  linking_store store;
  store.share();
  store.damage(100'000, 600'000);
  CHECK_FALSE(store.is_whole());
  value_sharing sharing(*store.kv);
  const auto keys = sharing.damaged_keys(store.shard, "").value();
  REQUIRE(keys.size() > 500);
  CHECK_FALSE(sharing.repair(keys[0], store.expected[keys[1]]).value());
  for (const auto& key : keys) CHECK(sharing.repair(key, store.expected[key]).value());
  CHECK(store.is_whole());
}

TEST_CASE("encrypted links: a snapshot still reads what a destroyed key has encrypted") {
  linking_store store;
  store.share();
  const auto snapshot = store.kv->snapshot();
  REQUIRE(store.kv->shred(tenant(1)).has_value());
  CHECK(store.is_whole(snapshot.get()));
  CHECK_FALSE(store.is_whole());
}

}  // namespace
}  // namespace waggle::test
