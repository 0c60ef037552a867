// Collections that are built aside: nobody's until they take their place, then all at once; and what backups take of the storage.
#include "machine_world.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/group_scan.hpp"

using namespace waggle;
using namespace apply_test;

namespace {

collection_record build(machine_world& w, const tenant_id& who, std::uint32_t points) {
  collection_config config;
  config.dimension = 2;
  const auto made = w.one(entry(who, {}, build_aside_op{config}));
  REQUIRE(made.collection);
  std::vector<point> all;
  for (std::uint32_t i = 0; i < points; ++i) all.push_back(make_point("p" + std::to_string(i), static_cast<float>(i)));
  const auto filled = w.one(entry(who, made.collection->id, upsert(std::move(all))));
  CHECK(filled.code == ec::ok);
  CHECK(filled.items.size() == points);
  return *made.collection;
}

void check_no_drift(machine_world& w, const tenant_id& who) {
  const auto counted = recount_points(write_overlay(w.kv()), who);
  REQUIRE(counted.has_value());
  const auto now = account(w, who).now;
  CHECK(now.collections == counted->collections);
  CHECK(now.points == counted->points);
  CHECK(now.bytes == counted->bytes);
}

std::vector<std::string> names(machine_world& w, const tenant_id& who) {
  std::vector<std::string> out;
  for (const auto& one : collections_of(write_overlay(w.kv()), tenant_keyspace::of_verified_owner(who)).value()) out.push_back(one.config.name);
  return out;
}

}  // namespace

TEST_CASE("aside: it counts for nothing until it takes its place") {
  machine_world w;
  const auto aside = build(w, owner(1), 3);
  CHECK(aside.aside());
  CHECK(names(w, owner(1)).empty());
  CHECK(account(w, owner(1)).now.points == 0);
  check_no_drift(w, owner(1));
  const auto taken = w.one(entry(owner(1), aside.id, take_place_op{"docs", false}));
  CHECK(taken.inserted == 3);
  CHECK(taken.collection->config.name == "docs");
  CHECK(names(w, owner(1)) == std::vector<std::string>{"docs"});
  CHECK(account(w, owner(1)).now.points == 3);
  check_no_drift(w, owner(1));
  CHECK(w.one(entry(owner(1), aside.id, take_place_op{"other", false})).code == ec::conflict);
}

TEST_CASE("aside: it replaces whoever has the name, with the id that others know, or is refused") {
  machine_world w;
  const auto who = owner(1);
  const auto old = make(w, who, "docs");
  CHECK(w.one(entry(who, old, upsert({make_point("x", 1), make_point("y", 1)}))).inserted == 2);
  const auto uuid = collections_of(write_overlay(w.kv()), tenant_keyspace::of_verified_owner(who)).value().front().uuid;
  const auto aside = build(w, who, 3);
  CHECK(w.one(entry(who, aside.id, take_place_op{"docs", false})).code == ec::collection_already_exists);
  auto limited = entry(who, aside.id, take_place_op{"docs", true});
  limited.limits.points = 2;
  const auto refused = w.one(limited);
  CHECK(refused.code == ec::quota_exceeded);
  CHECK(refused.quota->requested == 1);
  CHECK(account(w, who).now.points == 2);
  check_no_drift(w, who);
  limited.limits.points = 3;
  limited.limits.collections = 1;
  const auto taken = w.one(limited);
  CHECK(taken.code == ec::ok);
  CHECK(taken.inserted == 3);
  CHECK(taken.deleted == 2);
  CHECK(taken.collection->uuid == uuid);
  CHECK(names(w, who) == std::vector<std::string>{"docs"});
  CHECK(w.one(entry(who, old, upsert({make_point("x", 1)}))).code == ec::collection_not_found);
  check_no_drift(w, who);
}

TEST_CASE("aside: one that is refused its place keeps what the same batch wrote before") {
  machine_world w;
  const auto who = owner(1);
  make(w, who, "docs");
  const auto aside = build(w, who, 2);
  std::vector<log_entry> batch;
  batch.push_back(entry(who, aside.id, upsert({make_point("later", 7)})));
  batch.push_back(entry(who, aside.id, take_place_op{"docs", false}));
  const auto done = w.apply(std::move(batch));
  CHECK(done.outcomes[0].code == ec::ok);
  CHECK(done.outcomes[1].code == ec::collection_already_exists);
  CHECK(w.counters(who, aside.id).points == 3);
  CHECK(w.one(entry(who, aside.id, take_place_op{"docs", true})).inserted == 3);
  check_no_drift(w, who);
}

TEST_CASE("aside: who takes a place takes no name from others") {
  machine_world w;
  const auto who = owner(1);
  const auto papers = make(w, who, "papers");
  change_aliases_op mine;
  mine.changes.push_back({"now", "papers"});
  CHECK(w.one(entry(who, papers, mine)).code == ec::ok);
  const auto aside = build(w, who, 1);
  change_aliases_op wished;
  for (const auto* alias : {"now", "papers", "free"}) wished.changes.push_back({alias, "docs"});
  auto taking = entry(who, aside.id, take_place_op{"docs", false});
  taking.parts.front().ops.emplace_back(std::move(wished));
  CHECK(w.one(taking).code == ec::ok);
  for (const auto& one : collections_of(write_overlay(w.kv()), tenant_keyspace::of_verified_owner(who)).value())
    CHECK(one.aliases == std::vector<std::string>{one.config.name == "papers" ? "now" : "free"});
}

TEST_CASE("aside: further names stay with what takes the place, and are no places themselves") {
  machine_world w;
  const auto who = owner(1);
  const auto old = make(w, who, "docs");
  change_aliases_op names;
  names.changes.push_back({"latest", "docs"});
  CHECK(w.one(entry(who, old, std::move(names))).code == ec::ok);
  const auto aside = build(w, who, 1);
  CHECK(w.one(entry(who, aside.id, take_place_op{"latest", true})).code == ec::collection_already_exists);
  CHECK(w.one(entry(who, aside.id, take_place_op{"docs", true})).collection->aliases == std::vector<std::string>{"latest"});
  const auto keys = tenant_keyspace::of_verified_owner(who);
  const auto leads_to = write_overlay(w.kv()).get(kv_family::meta, keys.name_record("latest"));
  CHECK(leads_to.value() == tenant_keyspace::be64(aside.id.value));
}

TEST_CASE("aside: dropped or erased with its tenant it leaves nothing") {
  machine_world w;
  const auto who = owner(1);
  const auto a = build(w, who, 2), b = build(w, who, 2);
  CHECK(w.one(entry(who, a.id, delete_collection_op{})).code == ec::ok);
  CHECK(w.one(entry(who, a.id, take_place_op{"docs", false})).code == ec::collection_not_found);
  CHECK(w.one(entry(who, {}, erase_tenant_op{})).code == ec::ok);
  CHECK(w.one(entry(who, b.id, upsert({make_point("x", 1)}))).code == ec::collection_not_found);
  const auto [begin, end] = tenant_keyspace::of_verified_owner(who).owner_range();
  std::size_t left = 0;
  REQUIRE(w.kv().scan(kv_family::points, begin, end, [&left](auto, auto) { return ++left > 0; }).has_value());
  CHECK(left == 0);
}

TEST_CASE("backups take of the storage, by their sum, and outlive the tenant's collections") {
  machine_world w;
  const auto who = owner(1);
  const auto hold = [&](std::uint64_t bytes) {
    auto e = entry(who, {}, hold_backups_op{bytes});
    e.limits.bytes = 1000;
    return w.one(e);
  };
  CHECK(hold(600).code == ec::ok);
  CHECK(hold(600).bytes_added == 0);
  CHECK(hold(1001).code == ec::quota_exceeded);
  CHECK(account(w, who).now.bytes == 600);
  CHECK(hold(1000).code == ec::ok);
  make(w, who, "docs");
  CHECK(w.one(entry(who, {}, erase_tenant_op{})).code == ec::ok);
  CHECK(account(w, who).now.bytes == 1000);
  check_no_drift(w, who);
  CHECK(hold(0).bytes_freed == 1000);
  CHECK(account(w, who).now.bytes == 0);
}

TEST_CASE("aside: it alone takes a graph, and replicas are alike with it and without") {
  machine_world w;
  const auto aside = build(w, owner(1), 3);
  CHECK(w.one(entry(owner(2), aside.id, carry_graph_op{0, "another's"})).code == ec::collection_not_found);
  CHECK(w.one(entry(owner(1), aside.id, carry_graph_op{0, "links"})).code == ec::ok);
  w.one(entry(owner(1), aside.id, take_place_op{"docs", false}));
  CHECK(w.one(entry(owner(1), aside.id, carry_graph_op{0, "late"})).code == ec::conflict);
  check_no_drift(w, owner(1));
  const auto key = tenant_keyspace::of_verified_owner(owner(1)).graph_piece(aside.id, {}, 0);
  CHECK(write_overlay(w.kv()).get(kv_family::points, key).value() == "links");
  const auto digest = [&w] { return digest_of_group(w.kv(), nullptr, {}, 1, [] { return false; }).value(); };
  const auto with = digest();
  kv_batch used;
  used.erase(kv_family::points, key);
  REQUIRE(w.kv().write(used, kv_sync::no).has_value());
  CHECK(digest() == with);
}

TEST_CASE("an erasure that is late spares a tenant that has come back, or is being restored") {
  machine_world w;
  const auto erasure = entry(owner(1), collection_id(build(w, owner(1), 3).id.value + 1), erase_tenant_op{});
  CHECK(w.one(erasure).code == ec::ok);
  CHECK(w.one(erasure).code == ec::ok);
  const auto later = build(w, owner(1), 2);
  CHECK(w.one(erasure).code == ec::conflict);
  CHECK(w.one(entry(owner(1), later.id, take_place_op{"docs", false})).inserted == 2);
}
