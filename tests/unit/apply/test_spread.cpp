// A home and its annexes in one machine: which group has which does not matter to apply.
#include <random>

#include "storage/apply/annex.hpp"
#include "storage/apply/collection_store.hpp"
#include "storage/apply/home_group.hpp"
#include "storage/apply/parents.hpp"
#include "storage/apply/shard_history.hpp"
#include "storage/apply/snapshot_handover.hpp"
#include "storage/apply/spread.hpp"
#include "tests/unit/apply/machine_world.hpp"

using namespace apply_test;

namespace {
using kind = spread_step::kind;
constexpr std::uint32_t shards = 3, groups = 4;
const tenant_id who = owner(1);

struct spread_world : machine_world {
  collection_id docs = make(*this, who, "docs"), first;
  quota_limits limits;

  write_outcome step(const tenant_id& at, const spread_step& what) {
    auto e = entry(at, {}, encode_step(what));
    e.limits = is_annex(at) ? quota_limits{} : limits;
    return one(std::move(e));
  }
  static tenant_id annex(std::uint32_t s) { return annex_of(who, group_id(1 + s), groups); }
  collection_id shard(std::uint32_t s) const { return collection_id(first.value + s); }
  spread_state state() { return **find_spread_state(write_overlay(kv()), who, first); }
  shard_account account_of(std::uint32_t s) {
    return *decode_shard_account(**write_overlay(kv()).get(kv_family::meta, tenant_keyspace::of_verified_owner(annex(s)).shard_account(shard(s))));
  }
  write_outcome found(std::uint32_t s) {
    spread_step what{kind::found, shard(s)};
    what.config.dimension = 2;
    return step(annex(s), what);
  }
  void begin() {
    first = collection_id(step(who, {kind::begin, docs, {group_id(1), group_id(2), group_id(3)}}).items.at(0).seq.value);
    for (std::uint32_t s = 0; s < shards; ++s) REQUIRE(found(s).code == ec::ok);
  }
  write_outcome tell_all(kind what, std::uint64_t seq = 0) {
    spread_step all{what, first, {}, seq};
    for (std::uint32_t s = 0; s < shards; ++s) all.lines.push_back({shard_id(s), account_of(s)});
    return step(who, all);
  }
  log_entry in_shard(std::uint32_t s, const shard_terms& terms, operation op) {
    auto e = entry(annex(s), shard(s), encode_terms(terms));
    e.parts.front().ops.push_back(std::move(op));
    return e;
  }
  std::uint64_t really_held() {
    auto all = counters(who, collection_id(docs.value + shards + 1)).points;
    for (std::uint32_t s = 0; s < shards; ++s) all += counters(annex(s), shard(s)).points;
    return all;
  }
};
}  // namespace

TEST_CASE("an annex is at home in its group, and never changes its id") {
  for (const std::uint32_t count : {2u, 8u, 64u})
    for (std::uint32_t g = 0; g < count; ++g) {
      const auto id = annex_of(who, group_id(g), count);
      CHECK((is_annex(id) && home_group(id, count) == group_id(g) && id != annex_of(owner(2), group_id(g), count)));
    }
  CHECK(to_string(annex_of(who, group_id(3), 8)) == "f17e1f65-733c-fa00-ea03-9b9de7bfa91b");
}

TEST_CASE("parents are counted once over all shards: exactly while they are few or in one shard each, else within 3 %") {
  struct kind_of_data {
    std::size_t parents;
    std::uint32_t in_shards_max;
    double off_by;
  };
  for (const auto [parents, in_shards_max, off_by] : {kind_of_data{5000, shards, 0}, {40'000, 1, 0}, {40'000, shards, 0.03}}) {
    spread_world w;
    w.begin();
    std::vector<point> points[shards];
    for (std::size_t p = 0; p < parents; ++p)
      for (std::size_t child = 0; child <= p * in_shards_max / parents; ++child)
        points[(p + child) % shards].push_back(make_point(std::to_string(p), 1, R"({"parent_id":"doc-)" + std::to_string(p) + "\"}"));
    std::vector<parent_sample> samples;
    std::uint64_t documents = 0;
    for (std::uint32_t s = 0; s < shards; ++s) {
      w.one(w.in_shard(s, {}, upsert(points[s])));
      documents += w.counters(w.annex(s), w.shard(s)).documents;
      samples.push_back(*sample_parents(w.kv(), tenant_keyspace::of_verified_owner(w.annex(s)), w.shard(s)));
      CHECK(samples.back().hashes.size() == std::min(points[s].size(), parent_sample::size_max));
    }
    const auto counted = static_cast<double>(documents - parents_counted_again(samples));
    CHECK(std::abs(counted / static_cast<double>(parents) - 1) <= off_by);
  }
}

TEST_CASE("shards take over only what the home still has") {
  spread_world w;
  w.one(entry(who, w.docs, upsert({make_point("a", 1)})));
  w.begin();
  w.one(w.in_shard(1, {}, upsert({make_point("a", 1)})));
  w.one(entry(who, w.docs, upsert({make_point("b", 1)})));
  CHECK(w.tell_all(kind::finish, 1).code == ec::conflict);
  w.one(w.in_shard(2, {}, upsert({make_point("b", 1)})));
  const auto before = account(w, who).now;
  CHECK(w.tell_all(kind::finish, 2).collection->config.shard_count == shards);
  CHECK((account(w, who).now.total == before.total && account(w, who).now.points == 2 && w.machine().totals().points == 2));
  CHECK(w.one(entry(who, w.docs, upsert({make_point("c", 1)}))).code == ec::not_ready);
  CHECK(w.step(who, {kind::retire, w.first}).code == ec::conflict);

  const auto old_point = tenant_keyspace::of_verified_owner(who).point(w.docs, shard_id{}, "a");
  CHECK(write_overlay(w.kv()).get(kv_family::points, old_point)->has_value());
  w.step(who, {kind::sweep, w.first});
  CHECK(!write_overlay(w.kv()).get(kv_family::points, old_point)->has_value());
  CHECK(recount_points(write_overlay(w.kv()), who)->points == 2);

  CHECK(w.one(entry(who, w.docs, delete_collection_op{})).deleted == 2);
  CHECK(w.tell_all(kind::settle).code == ec::collection_not_found);
  w.step(w.annex(0), {kind::drop, w.shard(0)});
  CHECK(w.found(0).code == ec::conflict);  // a message that comes late
  CHECK(w.step(who, {kind::drop, w.docs}).code == ec::bad_request);
}

TEST_CASE("however late messages come, shards never hold more than the limit, and in the end all of it can be had") {
  for (unsigned seed = 0; seed < 30; ++seed) {
    CAPTURE(seed);
    std::minstd_rand random(seed + 1);
    spread_world w;
    w.begin();
    REQUIRE(w.tell_all(kind::finish).code == ec::ok);
    const auto small = make(w, who, "small");
    w.limits.points = 20 + random() % 150;
    const auto at_home = [&](const std::string& id) {
      auto e = entry(who, small, upsert({make_point(id, 1)}));
      e.limits = w.limits;
      return w.one(std::move(e));
    };
    const auto terms_of = [&](std::uint32_t s, bool recall) {
      const auto lease = w.state().shards[s].lease;
      shard_terms terms;
      terms.lease = lease.open ? lease.number : 0;
      terms.points_max = lease.ceiling.points;
      terms.void_upto = recall ? lease.number : 0;
      return terms;
    };
    std::vector<log_entry> on_their_way;
    for (int i = 0; i < 700; ++i) {
      const auto s = static_cast<std::uint32_t>(random() % shards);
      const auto id = std::to_string(random() % 120);
      const auto what = random() % 20;
      if (what < 9) on_their_way.push_back(w.in_shard(s, terms_of(s, false), upsert({make_point(id, 1), make_point(id + "b", 1)})));
      if (what == 9) on_their_way.push_back(w.in_shard(s, terms_of(s, false), delete_points_op{{id, id + "b"}, {}}));
      if (what == 10) on_their_way.push_back(w.in_shard(s, terms_of(s, true), delete_points_op{}));
      if (what == 11) at_home(id);
      if (what > 11) {
        auto e = entry(who, {}, encode_step({kind::settle, w.first, {}, 0, {{shard_id(s), w.account_of(s), {random() % 6, 0}}}}));
        e.limits = w.limits;
        on_their_way.push_back(std::move(e));
      }
      // Some come twice.
      while (!on_their_way.empty() && random() % 2 == 0) {
        const auto next = on_their_way.begin() + static_cast<std::ptrdiff_t>(random() % on_their_way.size());
        w.one(*next);
        if (random() % 10 != 0) on_their_way.erase(next);
        REQUIRE(w.really_held() <= *w.limits.points);
      }
    }
    for (std::uint32_t s = 0; s < shards; ++s) w.one(w.in_shard(s, terms_of(s, true), delete_points_op{}));
    w.tell_all(kind::settle);
    const auto now = account(w, who);
    CHECK((now.leased == holding{} && now.now.points == w.really_held() && now.now.points > 10));
    CHECK(now.now.total.vectors_inserted - now.now.total.vectors_deleted == now.now.points);
    CHECK(recount_points(write_overlay(w.kv()), who)->bytes == now.now.bytes);
    for (int n = 0; at_home("last" + std::to_string(n)).code == ec::ok;) ++n;
    for (const auto& late : on_their_way)
      if (is_annex(late.owner) && std::holds_alternative<upsert_points_op>(late.parts.front().ops.back())) w.one(late);
    CHECK(w.really_held() == *w.limits.points);
  }
}

TEST_CASE("a question about keys reaches no further than its shard") {
  spread_world w;
  w.begin();
  w.one(w.in_shard(0, {}, upsert({make_point("a", 1)})));
  const auto ask = [&](std::uint32_t s) {
    std::string question("\1\0", 2);
    byte_writer to(question);
    to.text("");
    to.text("\xff\xff");
    to.varint(1 << 20);
    return *collection_store::answer(w.kv(), nullptr, w.annex(0), w.shard(s), question);
  };
  CHECK(ask(0).find("Pa") != std::string::npos);
  CHECK(ask(1).empty());
  CHECK(!collection_store::answer(w.kv(), nullptr, w.annex(0), w.shard(0), "\1"));
}

TEST_CASE("an annex names a group that was added") {
  for (const std::uint32_t founded : {1u, 8u})
    for (auto g = founded; g < replication_groups_max; ++g) {
      const auto id = annex_of(who, group_id(g), founded);
      CHECK((is_annex(id) && home_group(id, founded) == group_id(g) && id != annex_of(owner(2), group_id(g), founded)));
    }
  CHECK(to_string(annex_of(who, group_id(3), 1)) == "f17e1f65-733c-faff-ea03-9b9de7bfa91b");
}

TEST_CASE("a fence stops a shard's writes, and late messages neither set nor lift it") {
  spread_world w;
  w.begin();
  const auto write_after = [&](kind what, std::uint64_t attempt) {
    REQUIRE(w.step(w.annex(0), {what, w.shard(0), {}, attempt}).code == ec::ok);
    return w.one(w.in_shard(0, {}, upsert({make_point("a", 1)}))).code;
  };
  CHECK(write_after(kind::fence, 0) == ec::ok);
  CHECK(write_after(kind::fence, 10) == ec::not_ready);
  CHECK(w.one(entry(w.annex(0), w.shard(0), encode_terms({}))).code == ec::ok);
  CHECK(write_after(kind::unfence, 10) == ec::ok);
  CHECK(write_after(kind::fence, 10) == ec::ok);
  CHECK(write_after(kind::fence, 20) == ec::not_ready);
  CHECK(write_after(kind::unfence, 10) == ec::not_ready);
  CHECK(w.counters(w.annex(0), w.shard(0)).last_seq.value == 3);
  w.one(w.in_shard(1, {}, create_snapshot_op{"kept"}));
  CHECK(w.step(w.annex(1), {kind::fence, w.shard(1), {}, 20}).code == ec::conflict);
}

TEST_CASE("resharding replaces the shards, returns their leases and bills nothing") {
  spread_world w;
  w.limits.points = 100;
  w.begin();
  REQUIRE(w.tell_all(kind::finish).code == ec::ok);
  w.one(w.in_shard(0, {}, upsert({make_point("a", 1)})));
  w.step(who, {kind::settle, w.first, {}, 0, {{shard_id(0), w.account_of(0), {5, 0}}}});
  const auto before = account(w, who);
  REQUIRE(before.leased.points >= 5);
  const auto old_shards = w.first;
  const spread_step reshard{kind::reshard, w.docs, {group_id(1), group_id(2), group_id(3)}, old_shards.value};
  w.first = collection_id(w.step(who, reshard).items.at(0).seq.value);
  CHECK(w.step(who, reshard).code == ec::conflict);  // one attempt at a time
  for (std::uint32_t s = 0; s < shards; ++s) REQUIRE(w.found(s).code == ec::ok);
  w.one(w.in_shard(2, {}, upsert({make_point("a", 1)})));
  CHECK(w.tell_all(kind::finish, 0).code == ec::conflict);
  const auto done = w.tell_all(kind::finish, 1);
  REQUIRE(done.code == ec::ok);
  CHECK((done.collection->spread->first == w.first));
  const auto after = account(w, who);
  CHECK((after.now.total == before.now.total && after.now.points == 1 && after.leased == holding{}));
  CHECK(recount_points(write_overlay(w.kv()), who)->points == 1);
  CHECK(w.step(who, reshard).code == ec::conflict);  // its source is gone
  CHECK((w.state().replaces == old_shards));

  // Retries find the old shards for a whole deduplication window, unless the collection is deleted.
  CHECK(w.step(who, {kind::forget, old_shards}).code == ec::ok);
  const auto states = *spread_states_of(write_overlay(w.kv()), who);
  REQUIRE(states.size() == 2);
  CHECK(states.front().is_dropped);
  CHECK(states.front().answers_retries(states, before.now.position + 65'535));
  CHECK(!states.front().answers_retries(states, after.now.position + 65'536));
  for (const std::int64_t age_ms : {1'799'999, 1'800'000})
    CHECK(states.front().answers_retries(states, after.now.position + 65'536, {1800, 1}, states.back().since_ms + age_ms) == (age_ms < 1'800'000));
  REQUIRE(w.one(entry(who, w.docs, delete_collection_op{})).code == ec::ok);
  CHECK(w.step(who, {kind::forget, old_shards}).code == ec::ok);
  CHECK(!find_spread_state(write_overlay(w.kv()), who, old_shards)->has_value());
}

TEST_CASE("what a shard has had embedded is metered once, by whoever tells its account") {
  spread_world w;
  w.begin();
  REQUIRE(w.tell_all(kind::finish).code == ec::ok);
  auto write = w.in_shard(1, {}, upsert({make_point("a", 1), make_point("b", 2)}));
  write.embedded = {7, 300};
  REQUIRE(w.one(write).code == ec::ok);
  CHECK(!account(w, who).now.total.models.any());
  for (int times = 0; times < 2; ++times) {
    REQUIRE(w.tell_all(kind::settle).code == ec::ok);
    CHECK(account(w, who).now.total.models == model_usage{.embedded_texts = 2, .embedded_bytes = 307});
  }
}

TEST_CASE("a distributed collection is replaced only with all its acknowledged writes, and takes none afterwards") {
  spread_world w;
  w.begin();
  const auto source = w.tell_all(kind::finish).collection;
  const auto fresh = make(w, who, "fresh");
  const auto replace = [&](std::uint64_t last_seqs) {
    auto both = entry(who, fresh, precondition_op{"docs", "", collection_version{w.docs, source->updated_ms, last_seqs}});
    both.parts.front().ops.emplace_back(replace_collection_op{"docs"});
    return w.one(both);
  };
  w.one(w.in_shard(0, {}, upsert({make_point("a", 1)})));
  REQUIRE(w.tell_all(kind::settle).code == ec::ok);
  CHECK(replace(0).code == ec::precondition_failed);
  w.one(w.in_shard(0, {}, upsert({make_point("late", 1)})));
  const auto done = replace(1);
  REQUIRE(done.code == ec::ok);
  CHECK((done.collection->id == fresh && done.collection->config.name == "docs" && done.collection->uuid == source->uuid));
  CHECK(w.tell_all(kind::settle).code == ec::collection_not_found);
  CHECK((account(w, who).now.points == 0 && account(w, who).now.collections == 1));
}

TEST_CASE("the outcome of a write outlasts its shard") {
  spread_world w;
  w.begin();
  auto keyed = w.in_shard(0, {}, upsert({make_point("a", 1)}));
  keyed.request.bytes[0] = 1;
  const auto key = tenant_keyspace::of_verified_owner(w.annex(0)).request_record(keyed.request);
  REQUIRE(w.one(keyed).code == ec::ok);
  REQUIRE(w.step(w.annex(0), {kind::drop, w.shard(0)}).code == ec::ok);
  CHECK(write_overlay(w.kv()).get(kv_family::meta, key)->has_value());
}

TEST_CASE("the window opens when all shards keep history, and no restore point lies inside a rewrite") {
  spread_world w;
  w.begin();
  REQUIRE(w.tell_all(kind::finish).code == ec::ok);
  const auto open_window = [&w] { return w.one(entry(who, {}, set_policy({1000, 0, true}))).code; };
  CHECK(open_window() == ec::not_ready);
  for (std::uint32_t s = 0; s < shards; ++s) w.step(w.annex(s), {kind::retain, w.shard(s)});
  w.tell_all(kind::settle);
  REQUIRE(open_window() == ec::ok);
  const auto version_after = [&w](operation op) {
    REQUIRE(w.one(w.in_shard(0, {}, std::move(op))).code == ec::ok);
    w.tell_all(kind::settle);
    return shard_versions_at(write_overlay(w.kv()), who, w.state(), account(w, who).now.position)->at(0).value;
  };
  using action = snapshot_task_op::action;
  std::vector<point> points;
  for (int n = 0; n < 3000; ++n) points.push_back(make_point(std::to_string(n), 1));
  CHECK(version_after(create_snapshot_op{"empty"}) == 0);
  CHECK(version_after(upsert(points)) == 3000);
  CHECK(version_after(snapshot_task_op{action::restore, 0, "empty", 1000, 1000, {restored_size{}}}) == 3000);
  CHECK(version_after(snapshot_task_op{action::step, 1}) == 3000);
  CHECK(version_after(snapshot_task_op{action::step, 2}) == 6000);
}

TEST_CASE("the cutover is refused if a snapshot was taken after the copy") {
  spread_world w;
  w.begin();
  w.one(entry(who, w.docs, create_snapshot_op{"late"}));
  spread_step finish{kind::finish, w.first};
  for (std::uint32_t s = 0; s < shards; ++s) finish.lines.push_back({shard_id(s), w.account_of(s)});
  CHECK(w.step(who, finish).code == ec::conflict);
  finish.snapshots = digest_of_snapshots({});
  CHECK(w.step(who, finish).code == ec::conflict);
  finish.snapshots = digest_of_snapshots({snapshot_record{"late", 1000}});
  CHECK(w.step(who, finish).code == ec::ok);
}

TEST_CASE("old points stay while the history needs them, in the primary group and in shards, and then nothing is left") {
  spread_world w;
  const auto stored = [&w](const tenant_id& at, collection_id in, char of) {
    int count = 0;
    const auto [begin, end] = tenant_keyspace::of_verified_owner(at).range(in, {}, of);
    REQUIRE(write_overlay(w.kv()).scan(kv_family::points, begin, end, [&count](auto, auto) { ++count; }).has_value());
    return count;
  };
  const auto in_shard = [&](char of) { return stored(w.annex(0), w.shard(0), of); };
  const auto limit_to = [&w](std::uint64_t bytes) { w.one(entry(who, {}, set_policy({1000, bytes, true}))); };
  limit_to(0);
  w.one(entry(who, w.docs, upsert({make_point("a", 1)})));
  w.begin();
  w.one(w.in_shard(0, {}, upsert({make_point("a", 1)})));
  CHECK(w.tell_all(kind::finish, 1).code == ec::conflict);
  for (std::uint32_t s = 0; s < shards; ++s) w.step(w.annex(s), {kind::retain, w.shard(s)});
  REQUIRE(w.tell_all(kind::finish, 1).code == ec::ok);
  w.step(who, {kind::sweep, w.first});
  CHECK(stored(who, w.docs, 'P') == 1);
  limit_to(1);
  CHECK(stored(who, w.docs, 'P') == 0);
  CHECK(w.counters(who, w.docs).points == 1);

  for (const float x : {2.0F, 3.0F, 4.0F}) w.one(w.in_shard(0, {}, upsert({make_point("a", x)})));
  CHECK(in_shard('O') == 3);
  w.step(w.annex(0), {kind::retain, w.shard(0), {}, 3});
  CHECK(in_shard('O') == 1);

  const auto is_needed = [&w] {
    const write_overlay store(w.kv());
    return history_needs(store, who, w.state(), load_history(store, who).value()).value();
  };
  w.one(entry(who, w.docs, delete_collection_op{}));
  CHECK(is_needed());
  w.step(w.annex(0), {kind::archive, w.shard(0)});
  CHECK((in_shard('P') == 1 && in_shard('O') == 1 && in_shard('S') == 0));
  limit_to(1);
  CHECK_FALSE(is_needed());
  w.step(w.annex(0), {kind::drop, w.shard(0)});
  CHECK(in_shard('P') + in_shard('O') + in_shard('Q') == 0);
}
