// A copied state takes the place of the old one, unless the old one's log has gone on behind it meanwhile.
#include <doctest/doctest.h>

#include <fstream>

#include "cluster/control/copied_state.hpp"
#include "cluster/control/peer_card.hpp"
#include "cluster/raft/log_codec.hpp"
#include "cluster/raft/offline_log.hpp"
#include "cluster/raft/rocks_raft_storage.hpp"
#include "storage/apply/group_keys.hpp"
#include "storage/apply/home_group.hpp"
#include "tests/unit/kv/child_process.hpp"

using namespace waggle;
namespace codec = raft_log_codec;

namespace {

struct nobody final : raft_storage_listener {
  void on_append_done(std::uint64_t, result<void> done) override { CHECK(done.has_value()); }
  void on_snapshot_done(std::uint64_t, result<void>) override {}
};

std::unique_ptr<kv_store> open(const std::filesystem::path& directory) {
  auto opened = kv_store::open({.directory = directory});
  REQUIRE(opened.has_value());
  return std::move(*opened);
}

/// A node whose log has `entries` of term 1, and a whole copy of the state after entry 5 of `term` beside it.
void prepare(const std::filesystem::path& node, std::uint64_t entries, std::uint64_t term, bool anew = false) {
  std::filesystem::create_directories(node);
  {
    const auto kv = open(node / "kv");
    nobody listener;
    rocks_raft_storage log(*kv, group_id{}, [](auto work, auto done) { done(work()); });
    log.attach(&listener);
    REQUIRE(log.load().has_value());
    REQUIRE(log.bootstrap({1, 1}, {1, raft_record_type::command, "1"}).has_value());
    for (std::uint64_t i = 2; i <= entries; ++i) {
      const raft_record_view entry{1, raft_record_type::command, "more"};
      log.append(i, i, {&entry, 1});
    }
    log.attach(nullptr);
  }
  const auto copy = open(node / "kv.incoming");
  const auto key = codec::key(group_id{}, codec::kind::snapshot);
  kv_batch batch;
  batch.put(kv_family::raft_log, key, codec::encode(key, raft_snapshot_descriptor{5, term, 6, 5, 1, {{1, "a"}}}));
  REQUIRE(copy->write(batch, kv_sync::yes).has_value());
  REQUIRE(mark_copied(node, group_id{}, anew).has_value());
}

raft_loaded_state adopted(std::uint64_t entries, std::uint64_t term, bool anew = false) {
  const test::temp_dir data;
  const auto node = data.path() / "_node";
  prepare(node, entries, term, anew);
  REQUIRE(adopt_copied_state(data.path()).has_value());
  CHECK_FALSE(std::filesystem::exists(node / "kv.incoming"));
  CHECK_FALSE(std::filesystem::exists(node / "kv.incoming.whole"));
  const auto kv = open(node / "kv");
  auto state = rocks_raft_storage(*kv, group_id{}, {}).load();
  REQUIRE(state.has_value());
  CHECK(state->hard == raft_hard_state{1, 1});  // the vote stays
  return std::move(*state);
}

}  // namespace

TEST_CASE("state copy: takes the place of a log that ends before it") {
  for (const auto& state : {adopted(4, 1), adopted(9, 2)}) {
    CHECK(state.entries.empty());
    REQUIRE(state.snapshot.has_value());
    CHECK(state.snapshot->index == 5);
  }
}

TEST_CASE("state copy: in the place of a wrong state, the log that goes on behind it stays") {
  const auto state = adopted(7, 1, true);
  CHECK(state.entries.size() == 7);
  CHECK(state.first_index == 1);
  REQUIRE(state.snapshot.has_value());
  CHECK(state.snapshot->index == 5);  // what the state is now
}

TEST_CASE("state copy: what was acknowledged while it was copied stays") {
  const auto state = adopted(7, 1);
  CHECK(state.entries.size() == 7);
  CHECK_FALSE(state.snapshot.has_value());
}

TEST_CASE("state copy: of the only original group, it leaves added groups alone") {
  const test::temp_dir data;
  const auto node = data.path() / "_node";
  std::filesystem::create_directories(node);
  const group_id control, added(1);
  kv_batch own, copy;
  own.put(kv_family::raft_log, vote_key(added), codec::encode(vote_key(added), raft_hard_state{1, 1}));
  own.put(kv_family::meta, group_keys::totals(added), "kept");
  const auto log = codec::key(control, codec::kind::snapshot);
  copy.put(kv_family::raft_log, log, codec::encode(log, raft_snapshot_descriptor{5, 1, 6, 5, 1, {{1, "a"}}}));
  copy.put(kv_family::raft_log, vote_key(control), codec::encode(vote_key(control), raft_hard_state{1, 1}));
  copy.put(kv_family::meta, group_keys::totals(control), "copied");
  REQUIRE(open(node / "kv")->write(own, kv_sync::yes).has_value());
  REQUIRE(open(node / "kv.incoming")->write(copy, kv_sync::yes).has_value());
  std::ofstream(node / "kv.incoming.whole") << "whole\n";
  REQUIRE(adopt_copied_state(data.path()).has_value());
  const auto kv = open(node / "kv");
  std::string value;
  for (const auto group : {control, added}) CHECK(kv->get(kv_family::meta, group_keys::totals(group), value).value());
}

TEST_CASE("state copy: of one group of several, it leaves the others alone") {
  constexpr std::uint32_t groups = 4;
  const group_id copied(2);
  const test::temp_dir data;
  const auto node = data.path() / "_node";
  std::filesystem::create_directories(node);
  auto card = first_card();
  REQUIRE(card.has_value());
  card->groups = groups;
  REQUIRE(save_card(node, *card).has_value());
  std::vector<tenant_id> tenants(40);
  for (std::size_t n = 0; n < tenants.size(); ++n) tenants[n].bytes[15] = static_cast<std::uint8_t>(n + 1);
  const auto key_of = [](const tenant_id& tenant, std::string_view rest) {
    return tenant_keyspace::of_verified_owner(tenant).owner_range().first.append(rest);
  };
  const auto write = [&](const std::filesystem::path& store, std::string_view word, auto chosen) {
    const auto kv = open(store);
    kv_batch batch;
    for (std::uint32_t n = 0; n < groups; ++n)
      if (chosen(group_id(n))) batch.put(kv_family::meta, group_keys::totals(group_id(n)), word);
    for (const auto& tenant : tenants)
      if (chosen(home_group(tenant, groups)))
        for (const auto family : {kv_family::points, kv_family::meta}) batch.put(family, key_of(tenant, word), word);
    const auto log = codec::key(copied, codec::kind::snapshot);
    if (word == "old") batch.put(kv_family::raft_log, vote_key(copied), codec::encode(vote_key(copied), raft_hard_state{1, 1}));
    if (word == "new") batch.put(kv_family::raft_log, log, codec::encode(log, raft_snapshot_descriptor{5, 1, 6, 5, 1, {{1, "a"}}}));
    REQUIRE(kv->write(batch, kv_sync::yes).has_value());
  };
  write(node / "kv", "old", [](group_id) { return true; });
  write(node / "kv.incoming.2", "new", [&](group_id group) { return group == copied; });
  std::ofstream(node / "kv.incoming.2.whole") << "whole\n";
  REQUIRE(adopt_copied_state(data.path()).has_value());
  const auto kv = open(node / "kv");
  for (const auto& tenant : tenants) {
    const bool renewed = home_group(tenant, groups) == copied;
    for (const auto family : {kv_family::points, kv_family::meta}) {
      std::string value;
      CHECK(kv->get(family, key_of(tenant, "new"), value).value() == renewed);
      CHECK(kv->get(family, key_of(tenant, "old"), value).value() == !renewed);
    }
  }
  for (std::uint32_t n = 0; n < groups; ++n) {
    std::string value;
    REQUIRE(kv->get(kv_family::meta, group_keys::totals(group_id(n)), value).value());
    CHECK(value == (group_id(n) == copied ? "new" : "old"));
  }
  CHECK(end_of_log(*kv, copied)->index == 5);
}

namespace {
/// What a tenant's one point is after a copy of its first home has been adopted. `own`, `copied`: what each knows of its move.
std::string point_after_copy(std::optional<residence> own, std::optional<residence> copied) {
  constexpr std::uint32_t groups = 4;
  tenant_id tenant;
  while (home_group(tenant, groups) != group_id(2)) ++tenant.bytes[15];
  const auto group = home_group(tenant, groups);
  const test::temp_dir data;
  const auto node = data.path() / "_node";
  std::filesystem::create_directories(node);
  const auto point = tenant_keyspace::of_verified_owner(tenant).point(collection_id(1), shard_id{}, "a");
  const auto kv = open(node / "kv");
  kv_batch mine, theirs;
  mine.put(kv_family::points, point, "own");
  mine.put(kv_family::raft_log, vote_key(group), codec::encode(vote_key(group), raft_hard_state{1, 1}));
  if (own) mine.put(kv_family::meta, group_keys::residence(group, tenant), encode_residence(*own));
  REQUIRE(kv->write(mine, kv_sync::yes).has_value());
  const auto log = codec::key(group, codec::kind::snapshot);
  theirs.put(kv_family::raft_log, log, codec::encode(log, raft_snapshot_descriptor{5, 1, 6, 5, 1, {{1, "a"}}}));
  if (!copied || copied->now != residence::stage::gone) theirs.put(kv_family::points, point, "copied");
  if (copied) theirs.put(kv_family::meta, group_keys::residence(group, tenant), encode_residence(*copied));
  REQUIRE(open(incoming_state(node, group))->write(theirs, kv_sync::yes).has_value());
  REQUIRE(mark_copied(node, group, false).has_value());
  REQUIRE(adopt_copied_group(*kv, data.path(), group, groups, [] { return false; }).has_value());
  std::string value;
  return kv->get(kv_family::points, point, value).value() ? value : "nothing";
}
}  // namespace

TEST_CASE("state copy: it leaves a tenant alone that may be another group's by now") {
  using stage = residence::stage;
  const residence released{1, stage::released}, back{1, stage::here}, gone{1, stage::gone}, released_again{2, stage::released};
  CHECK(point_after_copy({}, {}) == "copied");
  CHECK(point_after_copy({}, gone) == "own");  // a new replica, on a node that has the tenant's new group
  CHECK(point_after_copy(released, gone) == "own");
  CHECK(point_after_copy(released, released) == "own");
  // This node has not said yes to these, so no other group has written.
  CHECK(point_after_copy({}, released) == "copied");
  CHECK(point_after_copy(released, back) == "copied");
  CHECK(point_after_copy(released, released_again) == "copied");
  // Copies from before a step are not taken.
  CHECK(point_after_copy(gone, {}) == "own");
  CHECK(point_after_copy(gone, released) == "own");
}
