// Usage reports in a tenant's account: one at a time, frozen when it begins, and what each collection held then.
#include <array>
#include <filesystem>
#include <map>

#include "machine_world.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/reported.hpp"

using namespace waggle;
using namespace apply_test;

namespace {
reported_collections reported(machine_world& w, const tenant_id& who, bool on_its_way) {
  const auto known = account(w, who);
  if (on_its_way && !known.reporting) return {};
  const auto position = on_its_way ? known.reporting->position : known.reported.position;
  auto list = reported_at(write_overlay(w.kv()), who, position);
  REQUIRE(list.has_value());
  return std::move(*list);
}

/// As the node begins one now.
begin_report_op frozen(machine_world& w, const tenant_id& who) {
  const auto news = freeze_usage(w.kv(), who);
  REQUIRE((news && *news));
  return {encode_mark((*news)->mark), encode_reported((*news)->held)};
}
}  // namespace

TEST_CASE("usage: one report at a time, frozen when it begins") {
  machine_world w;
  const auto who = owner(1);
  const auto c = make(w, who, "docs");
  const auto begin = [&] { CHECK(w.one(entry(who, {}, begin_report_op{})).code == ec::ok); };
  const auto end = [&](std::uint64_t at) { CHECK(w.one(entry(who, {}, end_report_op{at})).code == ec::ok); };
  begin();
  auto now = account(w, who);
  REQUIRE(now.reporting);
  CHECK(now.reporting->position == 1);
  CHECK(now.reporting->total.collections_created == 1);
  w.one(entry(who, c, upsert({make_point("a", 1)})));
  begin();
  CHECK(account(w, who).reporting->position == 1);
  w.reopen();
  end(2);  // of another report
  CHECK(account(w, who).reporting);
  end(1);
  CHECK(!account(w, who).reporting);
  CHECK(account(w, who).reported.position == 1);
  end(1);
  begin();
  CHECK(account(w, who).reporting->position == 2);
  CHECK(account(w, who).reporting->total.vectors_inserted == 1);
  end(2);
  begin();
  CHECK(!account(w, who).reporting);  // nothing new
}

TEST_CASE("usage: a report says what each collection held when it began, and keeps that of the one before") {
  machine_world w;
  const auto who = owner(1);
  const auto c = make(w, who, "docs");
  const auto held = [&](bool on_its_way) { return reported(w, who, on_its_way); };
  // The points and the report in one batch: their counters are not in the store yet.
  w.apply({entry(who, c, upsert({make_point("a", 1, "xx")})), entry(who, {}, begin_report_op{})});
  w.one(entry(who, c, create_snapshot_op{"s"}));
  REQUIRE(held(true).size() == 1);
  const auto first = held(true).front();
  CHECK(first.name == "docs");
  CHECK(first.uuid == collection_uuid(who, "docs"));
  CHECK(first.points == 1);
  CHECK(first.bytes == 11);
  w.one(entry(who, {}, begin_report_op{}));  // it has begun: nothing changes
  CHECK(held(true).front() == first);
  w.one(entry(who, {}, end_report_op{account(w, who).reporting->position}));
  CHECK(held(true).empty());
  CHECK(held(false).front() == first);
  w.one(entry(who, c, rename_collection_op{"other"}));
  w.one(entry(who, {}, begin_report_op{}));
  CHECK(held(true).front().uuid == first.uuid);
  CHECK(held(true).front().name == "other");
  CHECK(held(true).front().bytes == account(w, who).now.bytes);  // with the snapshot
  CHECK(held(true).front().bytes > first.bytes);
}

TEST_CASE("usage: collections under one id are one in a report") {
  machine_world w;
  const auto who = owner(1);
  const auto c = make(w, who, "docs");
  w.one(entry(who, c, upsert({make_point("a", 1)})));
  w.one(entry(who, c, rename_collection_op{"old"}));
  w.one(entry(who, make(w, who, "other"), upsert({make_point("a", 1)})));
  w.one(entry(who, make(w, who, "docs"), upsert({make_point("a", 1), make_point("b", 1)})));
  w.one(entry(who, {}, begin_report_op{}));
  const auto held = reported(w, who, true);
  REQUIRE(held.size() == 2);
  std::map<std::array<std::uint8_t, 16>, std::uint64_t> points;
  for (const auto& one : held) points[one.uuid] = one.points;
  CHECK(points[collection_uuid(who, "docs")] == 3);
  CHECK(points[collection_uuid(who, "other")] == 1);
  CHECK(held[0].bytes + held[1].bytes == account(w, who).now.bytes);
}

TEST_CASE("usage: what a report in flight says of collections outlives their tenant, without their names") {
  machine_world w;
  const auto who = owner(1);
  const auto c = make(w, who, "docs");
  w.one(entry(who, c, upsert({make_point("a", 1)})));
  w.one(entry(who, {}, begin_report_op{}));
  const auto before = reported(w, who, true);
  w.one(entry(who, {}, erase_tenant_op{}));
  const auto after = reported(w, who, true);
  REQUIRE(after.size() == 1);
  CHECK(after[0].name.empty());
  CHECK(after[0].uuid == before[0].uuid);
  CHECK(after[0].points == 1);
  // The next one says that nothing is left.
  w.one(entry(who, {}, end_report_op{account(w, who).reporting->position}));
  w.one(entry(who, {}, begin_report_op{}));
  CHECK(reported(w, who, false) == after);
  CHECK(reported(w, who, true).empty());
  CHECK(account(w, who).reporting->collections == 0);
}

TEST_CASE("usage: a report ends where it was frozen, whatever is written before it begins") {
  machine_world w;
  const auto who = owner(1);
  const auto c = make(w, who, "docs");
  w.one(entry(who, c, upsert({make_point("a", 1)})));
  const auto begin = frozen(w, who);
  w.one(entry(who, c, upsert({make_point("b", 1)})));
  w.one(entry(who, {}, begin));
  REQUIRE(account(w, who).reporting);
  CHECK(account(w, who).reporting->position == 2);
  CHECK(account(w, who).reporting->points == 1);
  CHECK(reported(w, who, true).front().points == 1);
  const auto again = freeze_usage(w.kv(), who);  // one is on its way
  REQUIRE(again.has_value());
  CHECK_FALSE(*again);
  w.one(entry(who, {}, end_report_op{2}));
  CHECK(reported(w, who, false).front().points == 1);
  w.one(entry(who, {}, begin));  // comes late: it was reported
  CHECK_FALSE(account(w, who).reporting);
  w.one(entry(who, {}, frozen(w, who)));
  CHECK(reported(w, who, true).front().points == 2);
  CHECK(reported(w, who, false).front().points == 1);
  w.one(entry(who, {}, end_report_op{3}));
  const auto old = reported_at(write_overlay(w.kv()), who, 2);
  REQUIRE(old.has_value());
  CHECK(old->empty());
}

TEST_CASE("usage: a list that was frozen before a collection was deleted begins no report") {
  machine_world w;
  const auto who = owner(1);
  make(w, who, "secret");
  const auto begin = frozen(w, who);
  w.one(entry(who, {}, erase_tenant_op{}));
  w.one(entry(who, {}, begin));
  CHECK_FALSE(account(w, who).reporting);
  w.one(entry(who, {}, frozen(w, who)));
  CHECK(account(w, who).reporting->collections == 0);
  CHECK(reported(w, who, true).empty());
}

TEST_CASE("usage: HiveHub hears that a tenant without points was erased") {
  machine_world w;
  const auto who = owner(1);
  make(w, who, "empty");
  w.one(entry(who, {}, frozen(w, who)));
  w.one(entry(who, {}, end_report_op{account(w, who).reporting->position}));
  w.one(entry(who, {}, erase_tenant_op{}));
  w.one(entry(who, {}, frozen(w, who)));
  REQUIRE(account(w, who).reporting);
  CHECK(account(w, who).reporting->collections == 0);
}

TEST_CASE("usage: lists outlive a tenant's own database, and are there again whatever a crash kept") {
  namespace fs = std::filesystem;
  machine_world w(true);
  const auto who = owner(1);
  const auto c = make(w, who, "docs");
  w.one(entry(who, c, upsert({make_point("a", 1)})));
  w.one(entry(who, {}, frozen(w, who)));
  w.one(entry(who, {}, end_report_op{account(w, who).reporting->position}));
  const auto told = reported(w, who, false);
  REQUIRE(told.size() == 1);
  CHECK(told[0].points == 1);

  w.close();
  const auto shared = w.directory() / "_node" / "kv", kept = w.directory() / "kept";
  fs::copy(shared, kept, fs::copy_options::recursive);
  w.open();
  w.apply_again();
  w.one(entry(who, c, upsert({make_point("b", 1)})));
  w.one(entry(who, {}, frozen(w, who)));
  const auto erased = w.one(entry(who, {}, erase_tenant_op{}));
  CHECK(erased.deleted == 2);
  w.close();
  fs::remove_all(shared);  // the tenant's database has all of it, the shared one nothing
  fs::rename(kept, shared);
  w.open();
  w.apply_again();
  REQUIRE(w.kv().drop_tenant(who, erased.index).has_value());
  for (const bool on_its_way : {false, true}) {
    const auto list = reported(w, who, on_its_way);
    REQUIRE(list.size() == 1);
    CHECK(list[0].uuid == told[0].uuid);
    CHECK(list[0].name.empty());
    CHECK(list[0].points == (on_its_way ? 2 : 1));
  }
}

TEST_CASE("usage: what was reported is read without opening a tenant's database") {
  machine_world w(true);
  const auto who = owner(1);
  make(w, who, "docs");
  w.one(entry(who, {}, frozen(w, who)));
  w.one(entry(who, {}, end_report_op{1}));
  w.reopen();
  const auto list = reported_at(write_overlay(w.kv()), who, 1);
  REQUIRE(list.has_value());
  REQUIRE(list->size() == 1);
  CHECK(list->front().name == "docs");
  CHECK(w.kv().stats().tenants_open == 0);
}

TEST_CASE("usage: what the batch counted is what accounts grew by") {
  machine_world w;
  const auto who = owner(1);
  const auto c = make(w, who, "docs");
  count_reads_op reads;
  reads.lines.push_back({who, 3, 5});
  const auto done = w.apply({entry(who, c, upsert({make_point("a", 1), make_point("b", 1)})),
                             entry(who, c, delete_points_op{{"a"}, {}}), entry(tenant_id{}, {}, reads),
                             entry(who, collection_id(99), upsert({make_point("a", 1)}))});
  CHECK(done.counted.vectors_inserted == 2);
  CHECK(done.counted.vectors_deleted == 1);
  CHECK(done.counted.search_count == 3);
  CHECK(done.counted.api_requests == 5);
  CHECK(done.counted.collections_created == 0);
}

TEST_CASE("usage: drift is what an account is off, by points or by shards") {
  machine_world w;
  const auto who = owner(1);
  const auto c = make(w, who, "docs");
  w.one(entry(who, c, upsert({make_point("a", 1), make_point("b", 1)})));
  const auto drift = [&](std::uint64_t points_max) {
    const auto found = find_drift(w.kv(), who, points_max);
    REQUIRE((found && *found));
    return std::array{(*found)->collections, (*found)->points, (*found)->bytes};
  };
  using off = std::array<std::uint64_t, 3>;
  CHECK(drift(100) == off{0, 0, 0});
  CHECK(drift(1) == off{0, 0, 0});
  auto wrong = account(w, who);
  wrong.now.points = 5;
  wrong.now.bytes -= 1;
  wrong.now.collections = 0;
  kv_batch batch;
  batch.put(kv_family::meta, tenant_keyspace::of_verified_owner(who).tenant_record(), encode_tenant(wrong));
  REQUIRE(w.kv().write(batch, kv_sync::no).has_value());
  CHECK(drift(100) == off{1, 3, 1});
  CHECK(drift(1) == off{1, 3, 1});
  const auto nobody = find_drift(w.kv(), owner(9), 100);
  REQUIRE(nobody.has_value());
  CHECK_FALSE(*nobody);
}

TEST_CASE("a collection takes HiveHub's id, and keeps it when it is renamed") {
  machine_world w;
  const auto who = owner(1);
  const auto c = make(w, who, "docs");
  adopt_collection_uuid_op adopt;
  adopt.uuid.fill(0xc7);
  w.one(entry(who, c, adopt));
  const auto position = account(w, who).now.position;
  w.one(entry(who, c, adopt));
  CHECK(account(w, who).now.position == position);
  w.one(entry(who, c, rename_collection_op{"other"}));
  w.reopen();
  const auto list = collections_of(write_overlay(w.kv()), tenant_keyspace::of_verified_owner(who));
  REQUIRE(list.has_value());
  CHECK(list->front().config.name == "other");
  CHECK(list->front().uuid == adopt.uuid);
  CHECK(w.one(entry(who, collection_id(9), adopt)).code == ec::collection_not_found);
}
