// Writes wait for a manual memtable switch however late it comes, and for nothing after it.
#include <doctest/doctest.h>

#include <chrono>
#include <future>
#include <memory>
#include <string>
#include <string_view>

#include "child_process.hpp"
#include "storage/kv/rocks_database.hpp"
#include "storage/kv/wal_gate.hpp"

TEST_CASE("a write waits for a manual flush that is descheduled before its switch") {
  waggle::wal_gate gate;
  std::future<rocksdb::Status> write;
  const auto flush = [&] {
    write = std::async(std::launch::async, [&] { return gate.write([] { return rocksdb::Status::IOError("full"); }); });
    CHECK(write.wait_for(std::chrono::milliseconds(200)) == std::future_status::timeout);
    gate.listener()->OnMemTableSealed({});
    CHECK(write.wait_for(std::chrono::seconds(60)) == std::future_status::ready);
    return rocksdb::Status::OK();
  };
  CHECK(gate.switching(flush, [] { return false; }).ok());
  CHECK(gate.switching([] { return rocksdb::Status::OK(); }, [] { return false; }).IsIOError());
}

TEST_CASE("writes go on during a manual compaction that needs no switch") {
  using namespace waggle;
  const test::temp_dir dir;
  rocks_database::shared_parts parts;
  parts.watch = std::make_shared<error_watch>();
  const auto store = rocks_database::open({.directory = dir.path()}, parts, rocks_database::mode::read_write).value();
  const auto put = [&] {
    return store->gate.write([&] { return store->db->Put({}, store->of(kv_family::points), "key", "value"); });
  };
  REQUIRE(put().ok());
  REQUIRE(store->flush().ok());
  std::future<rocksdb::Status> write;
  bool written = false;
  const value_rewrite meanwhile = [&](std::string_view, std::string_view, std::string&) {
    if (write.valid()) return false;
    write = std::async(std::launch::async, put);
    written = write.wait_for(std::chrono::seconds(30)) == std::future_status::ready;
    return false;
  };
  CHECK(store->compact(kv_family::points, "a", "z", nullptr, &meanwhile).ok());
  CHECK(written);
}
