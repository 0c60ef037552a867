// A stream's journal, its marks, and its way into another store (ADR 0144).
#include <map>
#include <random>

#include "storage/apply/group_scan.hpp"
#include "storage/apply/scratch_tenant.hpp"
#include "storage/archive/stream_snapshot.hpp"
#include "tests/unit/apply/machine_world.hpp"

using namespace apply_test;

namespace {

using step_kind = archive_step::kind;
using stream_contents = std::map<std::pair<kv_family, std::string>, std::string>;

struct archived_world : machine_world {
  using machine_world::machine_world;
  const archive_stream stream{owner(1)};

  ec step(const archive_step& what) { return one(entry(stream.owner, {}, encode_archive_step(what))).code; }
  stream_snapshot snapshot() { return *stream_snapshot::take(kv(), stream, {}, machine().applied(), system_clock()); }
  archive_mark mark() { return snapshot().mark().value_or(archive_mark()); }
  std::uint64_t journal_bytes() {
    auto taken = snapshot();
    REQUIRE(taken.select_changes().has_value());
    return taken.journal_bytes();
  }
  stream_contents contents() {
    stream_contents all;
    for (const auto& range : ranges_of(stream))
      REQUIRE(kv().scan(range.family, range.begin, range.end,
                        [&](std::string_view key, std::string_view value) {
                          if (stream_of_key(range.family, key) == stream) all[{range.family, std::string(key)}] = value;
                          return true;
                        })
                  .has_value());
    return all;
  }
  /// Gives the step that moves the mark to what was sent.
  archive_step send_to(kv_store& copy) {
    auto taken = snapshot();
    auto next = mark();
    REQUIRE(taken.select_changes().has_value());
    if (next.sequence == 0) taken.select_all();
    while (!taken.done()) REQUIRE(apply_chunk(copy, stream.owner, *taken.next_chunk(2000)).has_value());
    next.index = taken.index();
    ++next.sequence;
    return {step_kind::advance, false, next};
  }
};

log_entry random_write(std::mt19937& chance, const tenant_id& who) {
  const collection_id collection(1 + chance() % 6);
  const auto id = std::to_string(chance() % 20);
  collection_config config;
  config.name = "c" + std::to_string(chance() % 3);
  config.dimension = 2;
  switch (chance() % 16) {
    case 0: return entry(who, {}, create_collection_op{config});
    case 1: return entry(who, collection, chance() % 4 == 0 ? operation(delete_collection_op{}) : set_ttl_op{9});
    case 2: return entry(who, collection, create_snapshot_op{"s" + std::to_string(chance() % 2)});
    case 3: return entry(who, collection, restore_snapshot_op{"s" + std::to_string(chance() % 2)});
    case 4: return entry(who, collection, delete_snapshot_op{"s" + std::to_string(chance() % 2)});
    case 5:
    case 6: return entry(who, collection, delete_points_op{{id}, {}});
    default:
      return entry(who, collection, upsert({make_point(id, static_cast<float>(chance()), R"({"parent_id":"d"})")}));
  }
}

}  // namespace

TEST_CASE("archive: a base and the journal's changes give the stream's keys") {
  for (const bool apart : {false, true}) {
    archived_world w(apart), copy;
    std::mt19937 chance(apart ? 1 : 2);
    make(w, w.stream.owner, "first");
    REQUIRE(w.step({step_kind::begin, false, {7}}) == ec::ok);
    for (int round = 0; round < 60; ++round) {
      const auto write = [&] {
        std::vector<log_entry> entries;
        for (auto n = chance() % 12; n > 0; --n) entries.push_back(random_write(chance, owner(1 + (n % 5 == 0))));
        w.apply(std::move(entries));
      };
      write();
      const auto advance = w.send_to(copy.kv());
      REQUIRE(copy.contents() == w.contents());
      write();
      if (round % 10 == 9) w.reopen(), w.apply_again();
      // A leader may be deposed before its mark moves. The next one then sends these changes again.
      if (round == 0 || chance() % 3 != 0) REQUIRE(w.step(advance) == ec::ok);
    }
    REQUIRE(w.step(w.send_to(copy.kv())) == ec::ok);
    CHECK(w.journal_bytes() == 0);
    CHECK(w.contents().size() > 50);
  }
}

TEST_CASE("archive: a journal that is read in slices loses no change") {
  archived_world w, copy;
  const auto docs = make(w, w.stream.owner, "docs");
  w.step({step_kind::begin, false, {7}});
  w.step(w.send_to(copy.kv()));
  for (int batch = 0; batch < 12; ++batch) {
    std::vector<point> points;
    points.reserve(2000);
    for (int n = 0; n < 2000; ++n)
      points.push_back(make_point(std::string(200, 'i') + std::to_string(batch % 9 * 2000 + n), 1));
    w.one(entry(w.stream.owner, docs, upsert(std::move(points))));
  }
  CHECK(w.journal_bytes() > 5'000'000);
  w.send_to(copy.kv());
  CHECK(copy.contents() == w.contents());
}

TEST_CASE("archive: replicas that cut their batches differently have one digest") {
  archived_world a, b;
  std::mt19937 chance(3);  // NOLINT(bugprone-random-generator-seed): the test is repeatable
  std::vector<log_entry> entries{entry(a.stream.owner, {}, encode_archive_step({step_kind::begin, false, {7}}))};
  for (int n = 0; n < 100; ++n) entries.push_back(random_write(chance, a.stream.owner));
  for (const auto& each : entries) a.one(each);
  b.apply(entries);
  CHECK(a.journal_bytes() > b.journal_bytes());
  const auto digest = [](archived_world& w) { return *digest_of_group(w.kv(), nullptr, {}, {}, [] { return false; }); };
  CHECK(digest(a) == digest(b));
}

TEST_CASE("archive: a late step moves no mark, and an erasure leaves no journal") {
  archived_world w, copy;
  const auto docs = make(w, w.stream.owner, "docs");
  CHECK(w.journal_bytes() == 0);
  w.step({step_kind::begin, false, {7}});
  const auto late = w.send_to(copy.kv());
  w.one(entry(w.stream.owner, docs, upsert({make_point("a", 1)})));
  w.step({step_kind::begin, false, {7}});
  CHECK(w.step(late) == ec::conflict);
  CHECK(w.mark().sequence == 0);
  w.one(entry(w.stream.owner, docs, upsert({make_point("b", 1)})));
  w.one(entry(w.stream.owner, {}, erase_tenant_op{}));
  const auto journal = journal_range(w.stream);
  bool has_record = false;
  REQUIRE(w.kv()
              .scan(journal.family, journal.begin, journal.end, [&](auto, auto) { return has_record = true; })
              .has_value());
  CHECK_FALSE(has_record);
  CHECK_FALSE(w.snapshot().mark().has_value());
}

TEST_CASE("archive: a restored tenant appears at once, and only by its last attempt") {
  archived_world source, target;
  const auto who = source.stream.owner;
  source.one(entry(who, make(source, who, "docs"), upsert({make_point("a", 1), make_point("b", 2)})));
  auto expected = source.contents();
  const auto catalog = *take_catalog(source.kv(), who, 0, 1000);
  auto rest = source.snapshot();
  rest.select_all();
  const auto keys = *rest.next_chunk(1 << 20);
  const archive_mark first{7, 0, 1}, second{7, 0, 3};
  CHECK(target.step({step_kind::begin_restore, false, first}) == ec::ok);
  CHECK(target.step({step_kind::begin_restore, false, second}) == ec::ok);
  CHECK(target.step({step_kind::put_keys, false, first, keys}) == ec::conflict);
  change_list own_mark;
  own_mark.add(kv_batch::op::put, kv_family::meta, archive_mark_key(source.stream), "x");
  CHECK(target.step({step_kind::put_keys, false, second, own_mark.bytes()}) == ec::invalid_backup);
  CHECK(target.step({step_kind::put_keys, false, second, keys}) == ec::ok);
  CHECK_FALSE(account(target, who).now.has_data());
  CHECK(target.step({step_kind::finish_restore, false, second, catalog}) == ec::ok);
  CHECK(target.step({step_kind::begin_restore, false, first}) == ec::collection_already_exists);
  CHECK(target.machine().totals().points == 2);
  CHECK(account(target, who).reported.position == account(target, who).now.position);
  auto restored = target.contents();
  for (auto* all : {&expected, &restored})
    all->erase({kv_family::meta, tenant_keyspace::of_verified_owner(who).tenant_record()});
  CHECK(restored == expected);
}
