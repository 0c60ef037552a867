// A snapshot from a replica that has lost a vector must not destroy the receiver's copy of it.
#include <doctest/doctest.h>

#include <optional>
#include <string>

#include "base/checksum.hpp"
#include "child_process.hpp"
#include "kv_support.hpp"
#include "storage/kv/lost_record_transfer.hpp"
#include "storage/kv/value_reference.hpp"

using namespace waggle;
using namespace waggle::test;

TEST_CASE("a received snapshot takes lost vectors from the store that it replaces") {
  const std::string whole = "v2 VECTOR payload";
  const auto salvaged = [&whole](const std::optional<std::string>& own) {
    const temp_dir dir;
    const auto replaced = open_at(dir.path() / "replaced"), snapshot = open_at(dir.path() / "snapshot");
    const auto key = std::string(shard_prefix_bytes, '\1') + point_key_kind + "id";
    const auto at_sender = value_reference::encode(7, {{3, 6, 100, crc32c("VECTOR")}}, whole);
    std::string buffer, value;
    kv_batch received, kept;
    quarantined_shards lost;
    received.put(kv_family::points, key, portable_value(kv_family::points, key, at_sender, buffer));
    lost.note(kv_family::points, key, buffer);
    lost.mark(received);
    REQUIRE(snapshot->write(received, kv_sync::no).has_value());
    if (own) kept.put(kv_family::points, key, *own);
    REQUIRE(replaced->write(kept, kv_sync::no).has_value());
    REQUIRE(salvage_vectors(*replaced, *snapshot).has_value());
    return snapshot->get(kv_family::points, key, value).has_value() ? value : "still lost";
  };
  CHECK(salvaged(whole) == whole);
  CHECK(salvaged("v1 VECTOR an earlier payload") == whole);
  CHECK(salvaged("v1 BEFORE payload") == "still lost");
  CHECK(salvaged("v1") == "still lost");
  CHECK(salvaged(std::nullopt) == "still lost");
}
