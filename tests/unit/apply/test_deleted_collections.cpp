// Deleted collections that can be restored (ADR 0140).
#include <fstream>
#include <sstream>

#include "storage/apply/deleted_collection.hpp"
#include "storage/apply/history.hpp"
#include "tests/unit/apply/machine_world.hpp"

using namespace apply_test;

namespace {

struct deletion_world : machine_world {
  using machine_world::machine_world;
  const tenant_id tenant = owner(1);
  quota_limits limits;

  log_entry limited(collection_id id, operation op) const {
    auto made = entry(tenant, id, std::move(op));
    made.limits = limits;
    return made;
  }
  collection_id filled(const std::string& name, int points) {
    const auto id = make(*this, tenant, name);
    std::vector<point> all;
    all.reserve(points);
    for (int i = 0; i < points; ++i) all.push_back(make_point(std::to_string(i), 1));
    one(entry(tenant, id, upsert(all)));
    return id;
  }
  log_entry deletion(collection_id id) const { return limited(id, delete_collection_op{.keep_ms = 5000}); }
  log_entry restoration(const std::string& name, const std::string& as, collection_id id = {}) const {
    return limited({}, deleted_collection_op{deleted_collection_op::action::restore, name, id, as});
  }
  write_outcome purge(const std::string& name) {
    return one(limited({}, deleted_collection_op{deleted_collection_op::action::purge, name}));
  }
  std::vector<collection_id> deleted() {
    std::vector<collection_id> ids;
    const auto all = deleted_collections_of(write_overlay(kv()), tenant);
    for (const auto& each : *all) ids.push_back(each.record.id);
    return ids;
  }
  std::size_t point_keys(collection_id id) {
    std::size_t count = 0;
    const auto [begin, end] = tenant_keyspace::of_verified_owner(tenant).range(id, {}, 'P');
    REQUIRE(write_overlay(kv()).scan(kv_family::points, begin, end, [&count](auto, auto) { ++count; }).has_value());
    return count;
  }
  holding billed() {
    const auto now = account(*this, tenant).now;
    const auto counted = recount_points(write_overlay(kv()), tenant);
    CHECK(std::tie(now.collections, now.points, now.bytes) ==
          std::tie(counted->collections, counted->points, counted->bytes));
    CHECK(machine().totals().points == now.points);
    return {now.points, now.bytes};
  }
};

}  // namespace

TEST_CASE("deleted collections: unbilled, then restored whole, in either layout") {
  for (const bool apart : {false, true}) {
    deletion_world w(apart);
    const auto docs = w.filled("docs", 3);
    const auto before = w.billed();
    w.one(entry(w.tenant, docs, create_snapshot_op{"s"}));  // which its caller archives
    auto with_request_id = w.deletion(docs);
    with_request_id.request.bytes[0] = 1;
    CHECK(w.one(with_request_id).deleted == 3);
    CHECK(w.billed() == holding{});
    CHECK(w.one(entry(w.tenant, docs, upsert({make_point("x", 1)}))).code == ec::collection_not_found);
    CHECK(w.one(entry(owner(2), {}, w.restoration("docs", "docs").parts[0].ops[0])).code == ec::collection_not_found);
    w.reopen();
    w.apply_again();
    CHECK(w.one(w.restoration("docs", "docs")).collection->id == docs);
    CHECK((w.billed() == before && w.point_keys(docs) == 3 && w.deleted().empty()));
    CHECK(w.one(w.restoration("docs", "again")).code == ec::collection_not_found);
  }
}

TEST_CASE("deleted collections: a write, the deletion and the restore in one batch") {
  deletion_world w;
  const auto docs = w.filled("docs", 1);
  const auto write = [&](const std::string& id) { return entry(w.tenant, docs, upsert({make_point(id, 1)})); };
  const auto done =
      w.apply({write("a"), w.deletion(docs), write("refused"), w.restoration("docs", "docs"), write("b")});
  CHECK(done.outcomes[3].inserted == 2);
  CHECK((w.billed().points == 3 && w.counters(w.tenant, docs).points == 3));
}

TEST_CASE("deleted collections: a restore that is refused leaves it restorable") {
  deletion_world w;
  const auto first = w.filled("docs", 3);
  w.one(w.deletion(first));
  const auto second = w.filled("docs", 2);
  CHECK(w.one(w.restoration("docs", "docs")).code == ec::collection_already_exists);
  w.limits.points = 4;
  CHECK(w.one(w.restoration("docs", "old")).code == ec::quota_exceeded);
  CHECK(w.one(entry(w.tenant, first, upsert({make_point("x", 1)}))).code == ec::collection_not_found);
  w.one(w.deletion(second));
  CHECK(w.deleted() == std::vector{first, second});
  CHECK(w.one(w.restoration("docs", "old", first)).inserted == 3);
  CHECK(w.billed().points == 3);
}

TEST_CASE("deleted collections: aliases return with the name, if they are free") {
  deletion_world w;
  const auto docs = w.filled("docs", 1), other = w.filled("other", 1);
  w.one(entry(w.tenant, docs, change_aliases_op{{{"free", "docs"}, {"taken", "docs"}}}));
  w.one(w.deletion(docs));
  w.one(entry(w.tenant, other, change_aliases_op{{{"taken", "other"}}}));
  CHECK(w.one(w.restoration("docs", "docs")).collection->aliases == std::vector<std::string>{"free"});
  w.one(w.deletion(docs));
  CHECK(w.one(w.restoration("docs", "aside")).collection->aliases.empty());
}

TEST_CASE("deleted collections: a purge and an erasure remove the keys, and change no bill") {
  deletion_world w;
  const auto first = w.filled("docs", 3);
  w.one(w.deletion(first));
  const auto second = w.filled("docs", 2), other = w.filled("other", 1);
  w.apply({w.deletion(second), w.deletion(other)});
  const auto live = w.filled("docs", 4);
  const auto before = account(w, w.tenant).now.total;
  CHECK(w.purge("docs").items.size() == 2);
  CHECK((w.point_keys(first) + w.point_keys(second) == 0 && w.point_keys(live) == 4 && w.point_keys(other) == 1));
  CHECK(account(w, w.tenant).now.total == before);
  const auto erased = w.apply({entry(w.tenant, {}, erase_tenant_op{})});
  CHECK((erased.outcomes[0].deleted == 4 && erased.catalog.size() == 2));
  CHECK((w.deleted().empty() && w.point_keys(other) == 0));
}

TEST_CASE("deleted collections: the storage quota ends the oldest, and their number the smallest") {
  deletion_world w;
  const auto a = w.filled("a", 4), b = w.filled("b", 4), c = w.filled("c", 4);
  w.limits.bytes = w.billed().bytes * 2 / 3;
  w.apply({w.deletion(a), w.deletion(b), w.deletion(c)});
  CHECK((w.deleted() == std::vector{b, c} && w.point_keys(a) == 0));
  w.limits = {};
  for (std::size_t i = 0; i < deleted_collections_max; ++i) w.one(w.deletion(w.filled("scratch", 1)));
  const auto kept = w.deleted();
  CHECK((kept.size() == deleted_collections_max && kept[0] == b && kept[1] == c));
}

TEST_CASE("deleted collections: the end of a history spares them, and a purge leaves the points to it") {
  deletion_world w;
  const auto forget_until = [&w](std::int64_t time_ms) {
    auto step = entry(w.tenant, {}, set_policy({.window_ms = 10, .extended = true}));
    step.time_ms = time_ms;
    REQUIRE(w.one(std::move(step)).code == ec::ok);
  };
  const auto docs = w.filled("docs", 3);
  forget_until(0);
  w.one(w.deletion(docs));
  forget_until(2000);
  CHECK(w.one(w.restoration("docs", "docs")).inserted == 3);
  w.one(w.deletion(docs));
  w.purge("docs");
  CHECK(w.point_keys(docs) == 3);
  forget_until(3000);
  CHECK(w.point_keys(docs) == 0);
  const auto kept = load_history(write_overlay(w.kv()), w.tenant);
  CHECK((kept->bytes == 0 && kept->freed == 0));
}

TEST_CASE("deleted collections: the golden bytes") {
  deletion_world w;
  const auto docs = w.filled("docs", 3);
  w.one(w.deletion(docs));
  const auto record = **write_overlay(w.kv()).get(kv_family::meta, deleted_collection_key(w.tenant, docs));
  const auto bytes = record + encode_entry(w.deletion(docs)) + encode_entry(w.restoration("docs", "old", docs));
  const auto* const file = WAGGLE_GOLDEN_DIR "/deleted_collection_v1.bin";
  if (std::getenv("WAGGLE_GOLDEN_WRITE") != nullptr) std::ofstream(file, std::ios::binary) << bytes;
  std::ostringstream kept;
  kept << std::ifstream(file, std::ios::binary).rdbuf();
  CHECK(bytes == kept.str());
  CHECK(decode_deleted_collection(record)->purge_ms == 6000);
  for (std::size_t size = 0; size < record.size(); ++size) CHECK(!decode_deleted_collection(record.substr(0, size)));
}
