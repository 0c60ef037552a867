// A tenant's past (ADR 0028) over random lives: at each position that is kept it is what a model remembers of it, whatever became of points and
// collections since, however the log was cut into batches, and with a database for each tenant, too.
#include <algorithm>
#include <cstdlib>

#include "backup_world.hpp"
#include "storage/apply/group_scan.hpp"
#include "storage/apply/history.hpp"
#include "storage/backup/past_reader.hpp"
#include "storage/backup/restore_points.hpp"

using namespace waggle;
using namespace backup_test;
using namespace apply_test;

namespace {
struct known_point {
  float x = 0;
  std::string payload;
  std::int64_t expires_ms = 0;
  bool operator==(const known_point&) const = default;
};
using known_points = std::map<std::string, known_point>;
struct known_collection {
  collection_id id;
  std::uint32_t shards = 1;
  std::vector<std::string> aliases;
  std::map<std::uint32_t, known_points> points;  ///< by shard
};
using known_state = std::map<std::string, known_collection>;

kept_history kept(machine_world& world, const tenant_id& who) { return load_history(write_overlay(world.kv()), who).value(); }

std::uint64_t count_of(const kv_store& kv, const tenant_id& who, std::string_view kinds) {
  const auto [begin, end] = tenant_keyspace::of_verified_owner(who).owner_range();
  std::uint64_t count = 0;
  REQUIRE(kv.scan(kv_family::points, begin, end, [&](std::string_view key, std::string_view) {
                     count += kinds.find(key[tenant_keyspace::prefix_bytes - 1]) != kinds.npos;
                     return true;
                   }).has_value());
  return count;
}

class life {
 public:
  life(machine_world& world, std::uint64_t seed) : world_(world), random_(seed) { who_.bytes = random_uuid_v4(); }

  void keep(std::uint64_t window_ms, std::uint64_t bytes_max = 0) {
    enter({entry(who_, {}, set_policy({window_ms, bytes_max}))});
    kept_ = window_ms != 0;
  }

  void step() {
    now_ms_ += below(3) == 0 ? below(40) : 0;
    const auto name = "c" + std::to_string(below(4)), other = "c" + std::to_string(below(4));
    const auto found = state_.find(name);
    if (found == state_.end()) return create(name);
    auto& c = found->second;
    const auto shard = below(c.shards);
    auto& points = c.points[shard];
    const auto dice = below(100);
    if (dice < 45) return write_some(c, shard);
    if (dice < 60) {
      delete_points_op some;
      for (auto n = 1 + below(8); n > 0; --n) some.ids.push_back(id_in(shard));
      for (const auto& id : some.ids) points.erase(id);
      enter({on(c, shard, std::move(some))});
    } else if (dice < 66) {
      const auto id = id_in(shard);
      const auto ends_ms = now_ms_ + 1 + below(300);
      if (auto* p = alive(points, id)) p->expires_ms = ends_ms;
      enter({on(c, shard, set_expiry_op{id, static_cast<std::uint64_t>(ends_ms)})});
    } else if (dice < 72) {
      const auto id = id_in(shard);
      if (auto* p = alive(points, id)) p->payload = R"({"b":2})";
      enter({on(c, shard, update_point_op{id, std::nullopt, R"({"b":2})", std::nullopt})});
    } else if (dice < 78 && !state_.contains(other)) {
      enter({on(c, 0, rename_collection_op{other})});
      state_[other] = std::move(c);
      state_.erase(name);
    } else if (dice < 84) {
      enter({on(c, 0, delete_collection_op{})});
      state_.erase(name);
    } else if (dice < 88) {
      replace(name);
    } else if (dice < 92) {
      change_aliases_op names;
      names.changes.push_back({"a" + std::to_string(below(3)), name});
      for (auto& [any, one] : state_) std::erase(one.aliases, names.changes.front().alias);
      c.aliases.push_back(names.changes.front().alias);
      std::ranges::sort(c.aliases);
      enter({on(c, 0, std::move(names))});
    } else if (dice < 96 && state_.contains(other) && other != name && state_[other].shards > shard) {
      move_some(c, shard, state_[other]);
    } else {
      auto refused = on(c, shard, upsert({make_point("new" + std::to_string(++fresh_), 1)}));
      refused.limits.points = 0;
      CHECK(enter({std::move(refused)}).outcomes.front().code == ec::quota_exceeded);
    }
    remember();
  }

  /// Everything that is remembered and kept; and that the rest is refused.
  void compare() {
    const auto past = history_reader::open(world_.kv(), nullptr, who_).value();
    for (const auto& [position, was] : remembered_) {
      CAPTURE(position);
      auto view = tenant_view::take_past(world_.kv(), context_mint::tenant(who_), now_ms_, position);
      REQUIRE(view.has_value() == past.reaches(position));
      if (!view) continue;
      ++compared;
      check_view(std::make_shared<const tenant_view>(std::move(*view)), was);
    }
    const auto& kept = past.kept();
    if (kept.window_ms == 0) return;
    for (int n = 0; n < 5; ++n) {
      const auto at_ms = kept.since_ms + below(static_cast<std::uint32_t>(now_ms_ - kept.since_ms + 1));
      const auto found = look_back(world_.kv(), who_, {at_ms, 0}, now_ms_);
      REQUIRE(found.has_value());
      std::uint64_t expected = kept.since;
      for (const auto& [position, time_ms] : changes_)
        if (time_ms <= at_ms) expected = std::max(expected, position);
      CHECK(found->lsn == expected);
    }
    const auto before = look_back(world_.kv(), who_, {kept.since_ms - 1, 0}, now_ms_);
    REQUIRE_FALSE(before.has_value());
    CHECK(before.error().details.find("\"earliest\":{\"lsn\":" + std::to_string(kept.since)) != std::string::npos);
    CHECK_FALSE(look_back(world_.kv(), who_, {now_ms_ + 1, 0}, now_ms_).has_value());
    const auto points = find_restore_points(world_.kv(), who_, 10);
    REQUIRE(points.has_value());
    CHECK(points->marks.size() <= 10);
    for (const auto& one : points->marks) CHECK(std::ranges::find(changes_, std::pair(one.position, one.time_ms)) != changes_.end());
  }

  /// Another replica, which was told the same entry by entry.
  void compare_replica() {
    machine_world other;
    for (const auto& one : log_) REQUIRE(other.machine().apply({one}).has_value());
    const auto digest = [](const kv_store& kv) { return digest_of_group(kv, nullptr, {}, 1, [] { return false; }).value(); };
    CHECK(digest(other.kv()) == digest(world_.kv()));
  }

  void pass(std::int64_t ms) { now_ms_ += ms; }
  const tenant_id& who() const { return who_; }
  inline static int compared = 0;

 private:
  std::uint32_t below(std::uint32_t n) { return static_cast<std::uint32_t>(random_() % n); }
  std::string id_in(std::uint32_t shard) { return std::to_string(below(30)) + "-" + std::to_string(shard); }
  known_point* alive(known_points& points, const std::string& id) {
    const auto p = points.find(id);
    const bool ended = p != points.end() && p->second.expires_ms != 0 && p->second.expires_ms <= now_ms_;
    return p == points.end() || ended ? nullptr : &p->second;
  }
  log_entry on(const known_collection& c, std::uint32_t shard, operation what) {
    auto e = entry(who_, c.id, std::move(what));
    e.parts.front().shard = shard_id(shard);
    return e;
  }
  applied_batch enter(std::vector<log_entry> entries) {
    for (auto& e : entries) e.time_ms = now_ms_;
    auto done = world_.apply(std::move(entries));
    log_.insert(log_.end(), world_.last().begin(), world_.last().end());
    const auto past = history_reader::open(world_.kv(), nullptr, who_).value();
    for (auto p = position_ + 1; past.kept().window_ms != 0 && p <= past.position(); ++p)
      if (past.find_position(p).value().position == p) changes_.emplace_back(p, now_ms_);
    position_ = past.position();
    return done;
  }
  void remember() {
    if (kept_ && below(4) == 0) remembered_[position_] = state_;
  }

  void create(const std::string& name) {
    collection_config config;
    config.name = name;
    config.dimension = 2;
    config.shard_count = 1 + below(3);
    const auto made = enter({entry(who_, {}, create_collection_op{config})}).outcomes.front().collection;
    REQUIRE(made);
    state_[name] = {made->id, config.shard_count, {}, {}};
    remember();
  }
  /// Several entries in one batch.
  void write_some(known_collection& c, std::uint32_t shard) {
    std::vector<log_entry> entries;
    for (auto n = 1 + below(3); n > 0; --n) {
      std::vector<point> some;
      for (auto m = 1 + below(6); m > 0; --m) {
        some.push_back(make_point(id_in(shard), static_cast<float>(below(1000)), below(2) ? R"({"a":1})" : ""));
        c.points[shard][some.back().id.str()] = {some.back().vector.front(), some.back().payload, 0};
      }
      entries.push_back(on(c, shard, upsert(std::move(some))));
    }
    enter(std::move(entries));
    remember();
  }
  void replace(const std::string& name) {
    auto& old = state_[name];
    collection_config config;
    config.dimension = 2;
    const auto aside = enter({entry(who_, {}, build_aside_op{config})}).outcomes.front().collection;
    known_collection fresh{aside->id, 1, old.aliases, {}};
    write_some(fresh, 0);
    enter({on(fresh, 0, take_place_op{name, true})});
    old = std::move(fresh);
  }
  void move_some(known_collection& from, std::uint32_t shard, known_collection& to) {
    copy_points_op some{from.id, shard_id(shard), {id_in(shard)}, true};
    const auto& id = some.ids.front();
    if (auto* p = alive(from.points[shard], id)) {
      to.points[shard][id] = *p;
      from.points[shard].erase(id);
    }
    enter({on(to, shard, std::move(some))});
  }

  void check_view(const std::shared_ptr<const tenant_view>& view, const known_state& was) {
    std::vector<std::string> names;
    for (const auto& [name, one] : was) names.push_back(name);
    REQUIRE(view->collections().size() == was.size());
    past_reader reader(view, true);
    known_points points;
    for (std::size_t at = 0;;) {
      auto part = reader.next();
      REQUIRE(part.has_value());
      for (const auto& p : part->points) REQUIRE(points.emplace(p.id.str(), known_point{p.vector.front(), p.payload, p.expires_ms}).second);
      if (part->ended) {
        const auto& expected = was.at(names[at++]);
        CHECK(part->ended->config.name == names[at - 1]);
        CHECK(part->ended->aliases == expected.aliases);
        CHECK(part->ended->config.shard_count == expected.shards);
        known_points all;
        for (const auto& [shard, some] : expected.points)
          for (const auto& [id, p] : some)
            if (p.expires_ms == 0 || p.expires_ms > now_ms_) all.emplace(id, p);
        CHECK(points == all);
        CHECK(part->ended->points == all.size());
        points.clear();
      }
      if (part->end) break;
    }
  }

  machine_world& world_;
  std::mt19937_64 random_;
  tenant_id who_;
  std::int64_t now_ms_ = 1'000'000;
  known_state state_;
  bool kept_ = false;
  std::uint64_t position_ = 0;
  std::map<std::uint64_t, known_state> remembered_;
  std::vector<std::pair<std::uint64_t, std::int64_t>> changes_;  ///< position, time
  std::vector<committed_entry> log_;
  int fresh_ = 0;
};
}  // namespace

TEST_CASE("past: each position is what a model remembers of it" * doctest::test_suite("full")) {
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    CAPTURE(seed);
    const bool apart = seed % 4 == 0;
    machine_world world(apart);
    life one(world, seed);
    for (int n = 0; n < 20; ++n) one.step();
    one.keep(800);
    for (int round = 0; round < 6; ++round) {
      for (int n = 0; n < 40; ++n) one.step();
      if (round % 2 == 1) {
        world.reopen();
        if (apart) world.apply_again();
      }
      one.keep(800);  // forgets what is older
      one.compare();
    }
    if (!apart) one.compare_replica();
  }
  CHECK(life::compared > 2000);
}

TEST_CASE("past: what is forgotten leaves nothing, by age, by size, at once when it is turned off") {
  machine_world world;
  life one(world, 7);
  one.step();
  one.keep(1000);
  for (int n = 0; n < 200; ++n) one.step();
  CHECK(kept(world, one.who()).bytes > 0);
  one.keep(1000, 5000);
  CHECK(kept(world, one.who()).bytes <= 5000);
  one.compare();
  one.pass(2000);
  one.keep(1000);
  auto past = kept(world, one.who());
  CHECK(past.bytes == 0);
  CHECK(past.first == past.next);
  CHECK(count_of(world.kv(), one.who(), "OQVW") == 0);
  one.compare();
  for (int n = 0; n < 200; ++n) one.step();
  one.compare();
  one.keep(0);
  CHECK(kept(world, one.who()) == kept_history{});
  CHECK(count_of(world.kv(), one.who(), "OQVW") == 0);
  // Points of collections that are there no longer are gone, too.
  CHECK(count_of(world.kv(), one.who(), "P") == account(world, one.who()).now.points);
  for (int n = 0; n < 50; ++n) one.step();
  CHECK(count_of(world.kv(), one.who(), "OQVW") == 0);
  one.keep(1000);
  for (int n = 0; n < 100; ++n) one.step();
  one.compare();
}

TEST_CASE("past: it is no storage of the tenant's, and goes with the tenant") {
  machine_world world;
  const auto who = owner(1);
  const auto docs = make(world, who, "docs");
  CHECK(world.one(entry(who, {}, set_policy({1000, 0}))).code == ec::ok);
  CHECK(world.one(entry(who, docs, upsert({make_point("a", 1), make_point("b", 2)}))).code == ec::ok);
  const auto before = account(world, who).now;
  CHECK(world.one(entry(who, docs, upsert({make_point("a", 3)}))).code == ec::ok);
  CHECK(account(world, who).now.bytes == before.bytes);
  CHECK(account(world, who).now.position == before.position + 1);
  CHECK(world.one(entry(who, docs, delete_collection_op{})).deleted == 2);
  CHECK(account(world, who).now.bytes == 0);
  const auto counted = recount_points(write_overlay(world.kv()), who);
  REQUIRE(counted.has_value());
  CHECK(counted->points == 0);
  CHECK(count_of(world.kv(), who, "P") == 2);
  CHECK(world.one(entry(who, {}, erase_tenant_op{})).code == ec::ok);
  CHECK(count_of(world.kv(), who, "PNSTOQVW") == 0);
  CHECK(kept(world, who) == kept_history{});
}

TEST_CASE("past: the time of a late change is copied with its tenant, is in no digest, and ends with the change") {
  constexpr std::int64_t start_ms = 1700000000000, day_ms = 86'400'000;
  machine_world world;
  const auto who = owner(1);
  const auto docs = make(world, who, "docs");
  const auto enter_at = [&](std::int64_t time_ms, collection_id collection, operation what) {
    auto one = entry(who, collection, std::move(what));
    one.time_ms = time_ms;
    REQUIRE(world.one(std::move(one)).code == ec::ok);
  };
  enter_at(start_ms, {}, set_policy({1000, 0}));
  enter_at(start_ms + day_ms, docs, upsert({make_point("ahead", 1)}));
  enter_at(start_ms + 2000, docs, upsert({make_point("late", 1)}));
  enter_at(start_ms + day_ms - 1000, docs, upsert({make_point("nearly on time", 1)}));

  std::string copied;
  const auto copy = [&copied](std::string_view key, std::string_view value) {
    if (key[tenant_keyspace::prefix_bytes - 1] == 'T') copied.append(key).append(value);
    return true;
  };
  REQUIRE(scan_group(world.kv(), nullptr, kv_family::points, "", {}, 1, copy).has_value());
  REQUIRE(copied == bytes_of(WAGGLE_GOLDEN_DIR "/accepted_time_v1.bin"));

  SUBCASE("a replica without the record has the same digest") {
    const auto digest = [&world] { return digest_of_group(world.kv(), nullptr, {}, 1, [] { return false; }).value(); };
    const auto with_record = digest();
    kv_batch batch;
    batch.erase(kv_family::points, copied.substr(0, copied.size() - sizeof(std::int64_t)));
    REQUIRE(world.kv().write(batch, kv_sync::no).has_value());
    CHECK(digest() == with_record);
  }
  SUBCASE("forgotten") { enter_at(start_ms + 2 * day_ms, {}, set_policy({1000, 0})); }
  SUBCASE("erased") { enter_at(start_ms + 3000, {}, erase_tenant_op{}); }
  CHECK(count_of(world.kv(), who, "T") == 0);
}

TEST_CASE("past: records have the bytes that are documented") {
  const kept_history now{86'400'000, 300, 1700000000123, 1700000000456, 7, 9, 1700000000124, 70002};
  past_change change{301, 1700000000124, 70, {{collection_id(3), shard_id(1), {{"a", seq_no(300)}}}}, {collection_id(4)}, {collection_id(5)}};
  const auto check = [](const std::string& name, const std::string& bytes) {
    if (std::getenv("WAGGLE_GOLDEN_WRITE")) std::ofstream(WAGGLE_GOLDEN_DIR "/" + name, std::ios::binary) << bytes;
    CHECK(bytes == bytes_of(WAGGLE_GOLDEN_DIR "/" + name));
  };
  check("kept_history_v1.bin", encode_history(now));
  check("history_change_v1.bin", encode_change(change));
  auto extended = now;
  extended.extended = true;
  extended.freed = change.freed = 500;
  extended.peak = 900;
  check("kept_history_v2.bin", encode_history(extended));
  check("history_change_v2.bin", encode_change(change));
  check("history_policy_v2.bin", std::get<put_record_op>(set_policy({1000, 5000, true})).value);
  CHECK(decode_history(encode_history(extended)).value() == extended);
  CHECK(decode_history(encode_history(now)).value() == now);
  CHECK(encode_change(decode_change(encode_change(change)).value()) == encode_change(change));
  CHECK_FALSE(decode_change(encode_change(change).substr(1)).has_value());
}

TEST_CASE("past: nothing of it is left of an erased tenant, however its data lay, and though its database was damaged") {
  enum class layout { shared, apart, apart_and_damaged };
  for (const auto how : {layout::shared, layout::apart, layout::apart_and_damaged}) {
    CAPTURE(static_cast<int>(how));
    const bool apart = how != layout::shared;
    machine_world world(apart);
    const auto who = owner(1);
    const auto docs = make(world, who, "docs");
    world.one(entry(who, {}, set_policy({1000, 0})));
    for (const float x : {1.0F, 2.0F, 3.0F}) world.one(entry(who, docs, upsert({make_point("a", x)})));
    const auto mirrored = [&world, &who] {
      std::string bytes;
      return world.kv().get(kv_family::meta, history_keys::mirror(who), bytes).value();
    };
    CHECK((mirrored() && kept(world, who).bytes > 0));
    if (how == layout::apart_and_damaged) {
      world.close();
      std::ofstream(world.directory() / to_string(who) / "kv" / "CURRENT") << "nonsense";
      world.open();
      world.apply_again();
      REQUIRE(world.kv().drop_tenant(who, world.machine().applied()).has_value());
    }
    const auto erased = world.one(entry(who, {}, erase_tenant_op{}));
    CHECK(erased.code == ec::ok);
    if (apart) REQUIRE(world.kv().drop_tenant(who, erased.index).has_value());
    for (int start = 0; start < 2; ++start) {
      CHECK_FALSE(mirrored());
      CHECK(kept(world, who) == kept_history{});
      world.reopen();
      world.apply_again();
    }
  }
}

TEST_CASE("past: reading it ends when nobody wants the rest, though it shows none of what it passes") {
  machine_world world;
  const auto who = owner(1);
  const auto docs = make(world, who, "docs");
  world.one(entry(who, {}, set_policy({1'000'000, 0})));
  const auto then = account(world, who).now.position;
  for (int n = 0; n < 200; ++n) world.one(entry(who, docs, upsert({make_point(std::to_string(n % 20), static_cast<float>(n))})));
  auto view = tenant_view::take_past(world.kv(), context_mint::tenant(who), 2000, then);
  REQUIRE((view.has_value() && view->collections().size() == 1));
  std::atomic<bool> stop{false};
  view->end_when(stop);
  const auto next = [&view] { return point_cursor(*view, view->collections().front()).next(); };
  const auto none = next();
  REQUIRE(none.has_value());
  CHECK(*none == nullptr);
  stop = true;
  const auto ended = next();
  REQUIRE_FALSE(ended.has_value());
  CHECK(ended.error().code == ec::shutting_down);
  past_reader reader(std::make_shared<const tenant_view>(std::move(*view)), true);
  const auto part = reader.next();
  CHECK((!part.has_value() && part.error().code == ec::shutting_down));
}

TEST_CASE("a file's checksum is not waited for when nobody wants it") {
  machine_world world;
  const auto path = world.directory() / "file";
  std::ofstream(path) << std::string(5 << 20, 'x');
  std::atomic<bool> stop{false};
  const auto facts = facts_of(path, stop);
  REQUIRE(facts.has_value());
  CHECK(facts->bytes == 5 << 20);
  stop = true;
  const auto ended = facts_of(path, stop);
  REQUIRE_FALSE(ended.has_value());
  CHECK(ended.error().code == ec::shutting_down);
}
