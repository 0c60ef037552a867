#include <doctest/doctest.h>

#include "storage/kv/kv_store.hpp"
#include "storage/kv/write_journal.hpp"
#include "tests/unit/kv/child_process.hpp"

using namespace waggle;

TEST_CASE("write journal: a page shares a commit's sync, and is stored for as long as it is held") {
  const test::temp_dir directory;
  const auto opened = kv_store::open({.directory = directory.path()});
  auto& store = *opened.value();
  auto& journal = store.journal();
  const auto commit = [&](std::uint64_t life) {
    kv_batch batch;
    batch.put(kv_family::meta, "key", "value");
    return journal.commit(store, batch, life).has_value();
  };
  const auto stored = [&store] {
    const auto pages = std::make_shared<write_journal>()->load(store);
    std::string bytes;
    for (const auto& page : pages.value()) bytes.append(page->bytes()).append(";");
    return bytes;
  };

  auto first = journal.add("a");
  CHECK(journal.add("b") == first);
  CHECK_FALSE(first->durable());
  const auto syncs = store.stats().wal_syncs_total;
  REQUIRE(commit(store.life()));
  CHECK(store.stats().wal_syncs_total == syncs + 1);
  CHECK(first->durable());
  const auto second = journal.add("c");
  REQUIRE(commit(store.life()));
  CHECK(stored() == "ab;c;");

  first.reset();
  SUBCASE("a failed commit leaves the deletion to the next") {
    const auto lost = journal.add("d");
    REQUIRE_FALSE(commit(store.life() + 1));
    REQUIRE(commit(store.life()));
    CHECK_FALSE(lost->durable());
  }
  SUBCASE("draining") { REQUIRE(journal.drain(store, {}).has_value()); }
  CHECK(stored() == "c;");
}
