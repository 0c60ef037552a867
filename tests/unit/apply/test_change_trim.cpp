// Trimming the change index drops old delete records and nothing else.
#include <fstream>
#include <iterator>

#include "machine_world.hpp"
#include "storage/apply/change_trim.hpp"

using namespace waggle;
using namespace apply_test;

TEST_CASE("change index: a trim keeps live rows and the newest deletes, and records how far it went") {
  machine_world w;
  const auto who = owner(1);
  const auto c = make(w, who, "docs");
  upsert_points_op points;
  delete_points_op deletes;
  for (int i = 0; i < 8000; ++i) {
    points.points.push_back(make_point(std::to_string(i), 1));
    if (i >= 1000) deletes.ids.push_back(std::to_string(i));
  }
  REQUIRE(w.one(entry(who, c, points)).code == ec::ok);
  REQUIRE(w.one(entry(who, c, deletes)).deleted == 7000);
  const auto keys = tenant_keyspace::of_verified_owner(who);
  const auto index = keys.range(c, shard_id{}, 'S');
  const auto records = [&](char kind) {
    int found = 0;
    const auto count = [&](std::string_view, std::string_view change) {
      found += change.starts_with(kind) ? 1 : 0;
      return true;
    };
    REQUIRE(w.kv().scan(kv_family::points, index.first, index.second, count).has_value());
    return found;
  };
  const collection_record local{};
  const collection_store store(w.kv(), nullptr, local);
  CHECK(trimmed_through(store, keys, c, shard_id{}).value().value == 0);
  CHECK_FALSE(shard_with_points_at(index.first).has_value());
  const auto shard = shard_with_points_at(keys.point(c, shard_id{}, "")).value();
  const auto position = account(w, who).now.position;

  const auto steps = plan_change_trim(w.kv(), shard).value();
  REQUIRE(steps.size() == 2);
  CHECK(w.one(entry(owner(2), c, steps[0])).code == ec::collection_not_found);
  CHECK(records('-') == 7000);
  // The floor never goes back, and a range of live rows loses nothing.
  const trim_changes_op live_rows{1, 8000};
  for (const auto& step : {steps[1], steps[0], live_rows}) REQUIRE(w.one(entry(who, c, step)).code == ec::ok);
  CHECK(records('+') == 1000);
  CHECK(records('-') == 1500);
  CHECK(trimmed_through(store, keys, c, shard_id{}).value().value == 13500);
  CHECK(account(w, who).now.position == position);
  CHECK(plan_change_trim(w.kv(), shard).value().empty());

  std::ifstream file(WAGGLE_GOLDEN_DIR "/change_floor_v1.bin", std::ios::binary);
  const std::string golden(std::istreambuf_iterator<char>(file), {});
  CHECK(store.get(keys.change_floor(c, shard_id{})).value().value() == golden);
}
