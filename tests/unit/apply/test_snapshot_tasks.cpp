// Snapshots, restores and writes by filter in steps, and the deletion of snapshots.
#include <fstream>
#include <map>
#include <sstream>

#include "machine_world.hpp"
#include "storage/apply/history_reader.hpp"
#include "storage/apply/snapshot_task.hpp"

using namespace apply_test;

namespace {
using task_action = snapshot_task_op::action;
using write_action = filter_write_op::action;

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
  /// The next 2100 points, with the versions that the constructor gave them, for attempt 7.
  write_outcome stage(std::uint64_t round, const char* patch) {
    filter_write_op op{write_action::stage, 7, round, patch};
    for (auto n = 2100 * round; n < 2100 * (round + 1); ++n) {
      op.ids.push_back(std::to_string(10000 + n));
      op.only_versions.emplace_back(n + 1);
    }
    return run(std::move(op));
  }
  bool has_task_keys() {
    bool any = false;
    const auto range = keys.range(c, shard_id{}, 'B');
    const auto note = [&any](std::string_view, std::string_view) {
      any = true;
      return false;
    };
    REQUIRE(w.kv().scan(kv_family::points, range.first, range.second, note).has_value());
    return any;
  }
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
  record->task = snapshot_task{task_kind::restore, "s", 1000, 5, {seq_no(9)}};
  auto logged =
      entry(owner(1), collection_id(7), snapshot_task_op{task_action::restore, 3, "s", 4, 5, {restored_size{6, 7, 8}}});
  logged.parts.front().ops.emplace_back(delete_snapshot_op{"s"});
  const snapshot_progress progress{task_kind::restore, 3, shard_id(2), std::string("a") + '\0'};
  const auto check = [](const char* name, const auto& value, auto encode, auto decode) {
    const auto bytes = task_golden(name);
    CHECK(encode(value) == bytes);
    const auto back = decode(bytes);
    REQUIRE(back.has_value());
    CHECK(encode(*back) == bytes);
    for (std::size_t n = 0; n < bytes.size(); ++n) CHECK(decode(bytes.substr(0, n)).has_error());
  };
  check("collection_v5.bin", *record, encode_collection, decode_collection);
  CHECK(encode_entry(decode_entry(task_golden("log_entry_v4_snapshot_tasks.bin")).value()) == encode_entry(logged));
  check("snapshot_progress_v1.bin", progress, encode_snapshot_progress, decode_snapshot_progress);
  snapshot_progress patching{task_kind::patching, 3};
  patching.staged = staged_write{7, 1000, 1, 2, 3, 4, 5, 6};
  patching.staged.shards.push_back({9, restored_size{6, 7, 8}});
  check("snapshot_progress_v1_staged.bin", patching, encode_snapshot_progress, decode_snapshot_progress);
  const filter_write_op staging{write_action::stage, 7, 3, "{}", {"a"}, {seq_no(9)}};
  CHECK(encode_entry(decode_entry(task_golden("log_entry_v4_filter_write.bin")).value()) ==
        encode_entry(entry(owner(1), collection_id(7), staging)));
  check("staged_chunk_v1.bin", staged_chunk{shard_id(2), "{}", {"a"}}, encode_staged_chunk, decode_staged_chunk);
  check("commit_receipt_v1.bin", commit_receipt{7, 3, 1, 2}, encode_commit_receipt, decode_commit_receipt);
}

TEST_CASE("write by filter: nothing changes before its commit, and a restart does not stop the rest") {
  for (const char* patch : {"", R"({"a":1})"}) {
    task_world t;
    const bool deletes = *patch == '\0';
    t.fill(10001, 10002, 2);
    t.erase(10002, 10003);
    const auto before = t.stored();
    const auto first = t.stage(0, patch);
    CHECK(first.items.at(0).code == ec::ok);
    CHECK(first.items.at(1).code == ec::precondition_failed);
    CHECK(first.items.at(2).code == ec::vector_not_found);
    CHECK(t.fill(1, 2, 1) == ec::not_ready);
    CHECK(t.stage(0, patch).code == ec::not_ready);
    CHECK(t.run(filter_write_op{write_action::lock, 8}).code == ec::not_ready);
    CHECK(t.stage(1, patch).code == ec::ok);
    CHECK_FALSE(t.step(1).created);
    CHECK((t.stored() == before));
    CHECK(t.w.counters(t.who, t.c).points == 4999);
    const auto committed = t.run(filter_write_op{write_action::commit, 7, 2});
    CHECK((deletes ? committed.deleted : committed.updated) == 4198);
    CHECK(t.step(1).seq.value == 2);
    CHECK(check_not_restoring(t.w.kv(), nullptr, t.keys, t.c).has_error());
    t.run(filter_write_op{write_action::abort, 7});
    t.w.reopen();
    CHECK(t.step(2).created);
    CHECK_FALSE(t.has_task_keys());
    CHECK(t.stored().size() == (deletes ? 801u : 4999u));
    CHECK(t.w.counters(t.who, t.c).payload_bytes == (deletes ? 0u : 7u * 4198u));
    t.check_account();
    CHECK(t.fill(1, 2, 1) == ec::ok);
  }
}

TEST_CASE("write by filter: refused by the quota, then aborted or abandoned, it leaves nothing") {
  for (const bool abandoned : {false, true}) {
    task_world t;
    t.stage(0, R"({"a":1})");
    auto commit = entry(t.who, t.c, filter_write_op{write_action::commit, 7, 1});
    commit.limits.bytes = account(t.w, t.who).now.bytes + 7 * 2100 - 1;
    CHECK(t.w.one(commit).code == ec::quota_exceeded);
    CHECK(t.has_task_keys());
    auto late = entry(t.who, t.c, snapshot_task_op{.step = 1});
    late.time_ms += 10'001;
    if (abandoned)
      t.w.one(late);
    else
      t.run(filter_write_op{write_action::abort, 7});
    CHECK(t.stage(1, "").code == ec::not_ready);
    CHECK(t.w.one(commit).code == ec::not_ready);
    CHECK_FALSE(t.has_task_keys());
    CHECK(t.w.counters(t.who, t.c).last_seq.value == 5000);
    t.check_account();
    CHECK(t.fill(1, 2, 1) == ec::ok);
  }
}
