// Snapshots and restores in steps, and the deletion of snapshots.
#include <fstream>
#include <map>
#include <sstream>

#include "machine_world.hpp"
#include "storage/apply/history_reader.hpp"
#include "storage/apply/snapshot_task.hpp"

using namespace apply_test;

namespace {
using task_action = snapshot_task_op::action;

/// A collection of three steps, with the ids 10000 to 14999.
struct task_world {
  machine_world w;
  const tenant_id who = owner(1);
  const tenant_keyspace keys = tenant_keyspace::of_verified_owner(who);
  const collection_id c = make(w, who, "docs");

  task_world() { fill(10000, 15000, 1); }

  write_outcome run(operation op) { return w.one(entry(who, c, std::move(op))); }
  ec fill(int first, int end, float x) {
    upsert_points_op op;
    for (int n = first; n < end; ++n) op.points.push_back(make_point(std::to_string(n), x));
    return run(std::move(op)).code;
  }
  void erase(int first, int end) {
    delete_points_op op;
    for (int n = first; n < end; ++n) op.ids.push_back(std::to_string(n));
    CHECK(run(op).deleted == op.ids.size());
  }
  collection_record record() { return collections_of(write_overlay(w.kv()), keys)->front(); }
  snapshot_task_op plan(task_action what) {
    const auto of = record();
    snapshot_planner planner(w.kv(), keys, of, {.what = what, .snapshot = "s", .as_of_ms = 2000});
    while (!planner.done()) REQUIRE(planner.advance().has_value());
    const auto* task = planner.task();
    REQUIRE((task != nullptr));
    return task ? *task : snapshot_task_op{};
  }
  item_outcome step(std::uint64_t number) { return run(snapshot_task_op{.step = number}).items.at(0); }
  /// Each point's first coordinate.
  std::map<std::string, float> stored(char kind = 'P') {
    std::map<std::string, float> found;
    const auto range = keys.range(c, shard_id{}, kind, kind == 'Z' ? std::string("s") + '\0' : std::string());
    const auto add = [&](std::string_view key, std::string_view value) {
      found.emplace(key.substr(range.first.size()), decode_point("id", value)->data.vector.at(0));
      return true;
    };
    REQUIRE(w.kv().scan(kv_family::points, range.first, range.second, add).has_value());
    return found;
  }
  void check_account() {
    const auto counted = recount_points(write_overlay(w.kv()), who);
    REQUIRE(counted.has_value());
    const auto held = account(w, who).now;
    CHECK(held.points == counted->points);
    CHECK(held.bytes == counted->bytes);
  }
};

std::string task_golden(const std::string& name) {
  std::ostringstream text;
  text << std::ifstream(WAGGLE_GOLDEN_DIR "/" + name, std::ios::binary).rdbuf();
  return text.str();
}
}  // namespace

TEST_CASE("snapshot task: writes and a restart between its steps do not change what it saves") {
  task_world t;
  const auto before = t.stored();
  const auto begin = t.plan(task_action::create);
  REQUIRE(t.run(begin).code == ec::ok);
  CHECK(t.run(begin).code == ec::not_ready);
  CHECK(t.step(1).created);
  CHECK_FALSE(t.step(1).created);
  CHECK(t.stored('Z').size() == 2048);
  t.erase(12000, 12200);
  CHECK(t.fill(14900, 15100, 2) == ec::ok);
  CHECK(t.fill(14900, 15100, 3) == ec::ok);
  t.w.reopen();
  CHECK(t.step(2).seq.value == 3);
  CHECK(t.step(3).seq.value == 0);
  CHECK_FALSE(t.record().task.has_value());
  CHECK((t.stored('Z') == before));
  t.check_account();
}

TEST_CASE("snapshot task: it restores a snapshot of one entry, with an exact account at each step") {
  task_world t;
  t.run(set_expiry_op{"10001", 1500});
  t.run(create_snapshot_op{"s"});
  auto expected = t.stored();
  expected.erase("10001");
  t.erase(11000, 13500);
  t.fill(14900, 19000, 2);
  REQUIRE(t.run(t.plan(task_action::restore)).inserted == 4999);
  for (std::uint64_t due = 1; due != 0;) {
    CHECK(t.fill(1, 2, 1) == ec::not_ready);
    CHECK(t.run(delete_snapshot_op{"s"}).code == ec::not_ready);
    CHECK(check_not_restoring(t.w.kv(), nullptr, t.keys, t.c).has_error());
    const auto done = t.w.apply({entry(t.who, t.c, snapshot_task_op{.step = due})});
    due = done.outcomes.at(0).items.at(0).seq.value;
    CHECK(done.shards.at(0).rows.empty());
    CHECK(done.shards.at(0).tombstones.empty());
    CHECK(done.shards.at(0).reload == (due == 0));
    t.check_account();
  }
  CHECK((t.stored() == expected));
  CHECK(t.w.counters(t.who, t.c).documents == 4999);
  CHECK(t.fill(1, 2, 1) == ec::ok);
}

TEST_CASE("snapshot task: the quota refuses it before anything is copied") {
  task_world t;
  t.run(create_snapshot_op{"s"});
  t.erase(10000, 10100);
  const auto before = t.stored();
  for (const auto what : {task_action::create, task_action::restore}) {
    auto op = t.plan(what);
    if (what == task_action::create) op.snapshot = "other";
    auto limited = entry(t.who, t.c, op);
    limited.limits.bytes = account(t.w, t.who).now.bytes + 100;
    CHECK(t.w.one(limited).code == ec::quota_exceeded);
    CHECK_FALSE(t.step(1).created);
    CHECK(t.w.counters(t.who, t.c).points == 4900);
    t.check_account();
  }
  CHECK((t.stored() == before));
}

TEST_CASE("snapshot task: deleting its snapshot ends it and frees the quota") {
  task_world t;
  const auto bytes = account(t.w, t.who).now.bytes;
  t.run(t.plan(task_action::create));
  t.step(1);
  CHECK(t.run(delete_snapshot_op{"s"}).bytes_freed == bytes);
  CHECK_FALSE(t.step(2).created);
  t.erase(14000, 14001);
  CHECK(t.stored('Z').empty());
  t.check_account();
}

TEST_CASE("snapshot task: history shows no partial restore, and deleting the collection frees everything") {
  task_world t;
  t.w.one(entry(t.who, {}, set_policy({60000, 0})));
  t.run(create_snapshot_op{"s"});
  t.erase(10000, 13000);
  const auto last = t.w.counters(t.who, t.c).last_seq;
  t.run(t.plan(task_action::restore));
  t.step(1);
  const auto inside = account(t.w, t.who).now.position;
  REQUIRE(t.run(delete_collection_op{}).code == ec::ok);
  t.check_account();
  const auto then = history_reader::open(t.w.kv(), nullptr, t.who)->collections(inside);
  REQUIRE(then.has_value());
  CHECK(then->at(0).last.at(0).value == last.value);
}

TEST_CASE("snapshot task: golden bytes") {
  auto record = decode_collection(task_golden("collection_v3.bin"));
  REQUIRE(record.has_value());
  record->task = snapshot_task{true, "s", 1000, 5, {seq_no(9)}};
  auto logged =
      entry(owner(1), collection_id(7), snapshot_task_op{task_action::restore, 3, "s", 4, 5, {restored_size{6, 7, 8}}});
  logged.parts.front().ops.emplace_back(delete_snapshot_op{"s"});
  const snapshot_progress progress{true, 3, shard_id(2), std::string("a") + '\0'};
  const auto check = [](const char* name, const auto& value, auto encode, auto decode) {
    const auto bytes = task_golden(name);
    CHECK(encode(value) == bytes);
    const auto back = decode(bytes);
    REQUIRE(back.has_value());
    CHECK(encode(*back) == bytes);
    for (std::size_t n = 0; n < bytes.size(); ++n) CHECK(decode(bytes.substr(0, n)).has_error());
  };
  check("collection_v5.bin", *record, encode_collection, decode_collection);
  check("log_entry_v4_snapshot_tasks.bin", logged, encode_entry, decode_entry);
  check("snapshot_progress_v1.bin", progress, encode_snapshot_progress, decode_snapshot_progress);
}
