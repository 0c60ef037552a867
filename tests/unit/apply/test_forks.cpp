// Forks of a collection (ADR 0142).
#include <fstream>
#include <map>
#include <random>
#include <sstream>

#include "storage/apply/history.hpp"
#include "storage/apply/history_reader.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/kv/linked_files.hpp"
#include "storage/kv/value_reference.hpp"
#include "storage/kv/value_sharing.hpp"
#include "tests/unit/apply/machine_world.hpp"

using namespace apply_test;

namespace {

struct fork_world : machine_world {
  static constexpr int rows = 3500, dimension = 64;
  const tenant_id tenant = owner(1);
  const tenant_keyspace keys = tenant_keyspace::of_verified_owner(tenant);
  const collection_id docs = make(*this, tenant, "docs", dimension);
  quota_limits limits;

  explicit fork_world(bool apart = false) : machine_world(apart) {
    std::vector<point> all;
    all.reserve(rows);
    for (int n = 0; n < rows; ++n) all.push_back(row(n, 0));
    one(entry(tenant, docs, upsert(all)));
    for (int n = 0; n < rows; n += 50) one(entry(tenant, docs, set_expiry_op{std::to_string(n), 1'000'000}));
  }
  static point row(int n, int version) {
    auto made = make_point(std::to_string(n), 0, R"({"parent_id":"d)" + std::to_string((n + version) % 97) + "\"}");
    std::mt19937 numbers(n + version * rows);
    made.vector.resize(dimension);
    for (auto& number : made.vector) number = static_cast<float>(numbers());
    return made;
  }
  write_outcome run(collection_id id, operation op) {
    auto made = entry(tenant, id, std::move(op));
    made.limits = limits;
    return one(std::move(made));
  }
  collection_id begin_fork(collection_id source, const std::string& name) {
    const auto begun = run(source, fork_collection_op{name});
    REQUIRE(begun.code == ec::ok);
    return begun.collection->id;
  }
  /// Proposes the step that is due to `through`. False once the fork is whole.
  bool step(collection_id fork, collection_id through) {
    const auto progress = *find_snapshot_progress(write_overlay(kv()), keys, fork);
    return progress && run(through, snapshot_task_op{.step = progress->step}).items.front().seq != seq_no();
  }
  collection_id fork_whole(collection_id source, const std::string& name) {
    const auto fork = begin_fork(source, name);
    while (step(fork, fork)) {
    }
    return fork;
  }
  /// Its points, their change and expiry records, and the counts of parents.
  std::map<std::string, std::string> contents(collection_id id) {
    std::map<std::string, std::string> all;
    for (const char kind : {'P', 'S', 'X', 'R'}) {
      const auto [begin, end] = keys.range(id, {}, kind);
      const auto keep = [&](std::string_view key, std::string_view value) {
        if (kind != 'S' || value.front() == '+') all.emplace(key.substr(shard_prefix_bytes), value);
      };
      REQUIRE(write_overlay(kv()).scan(kv_family::points, begin, end, keep).has_value());
    }
    return all;
  }
  holding billed() {
    const auto now = account(*this, tenant).now;
    const auto counted = recount_points(write_overlay(kv()), tenant);
    CHECK(std::tie(now.collections, now.points, now.bytes) ==
          std::tie(counted->collections, counted->points, counted->bytes));
    return {now.points, now.bytes};
  }
  std::string prefix(collection_id id) const { return keys.counters(id, {}).substr(0, shard_prefix_bytes); }
  std::vector<link_id> links() const { return linked_files::list(directory() / "_node" / "kv"); }
  /// The vectors of `docs` leave the store for a file, which only the store's link keeps.
  void share_vectors() {
    constexpr std::size_t bytes = dimension * sizeof(float);
    const std::vector files{directory() / "vectors"};
    std::ofstream out(files[0], std::ios::binary);
    for (int n = 0; n < rows; ++n) out.write(reinterpret_cast<const char*>(row(n, 0).vector.data()), bytes);
    out.close();
    std::map<seq_no, std::uint64_t> offsets;
    for (const auto& [key, value] : contents(docs))
      if (key.front() == 'P') offsets[decode_point("", value)->seq] = std::stoul(key.substr(1)) * bytes;
    const auto locate = [&offsets](std::string_view value) {
      return value_sharing::location{0, {{offsets.at(decode_point("", value)->seq), bytes}}};
    };
    std::atomic<bool> never{false};
    REQUIRE(value_sharing(kv()).share(prefix(docs), files, locate, never).has_value());
    std::filesystem::remove(files[0]);
  }
  void release_links(collection_id id) { REQUIRE(value_sharing(kv()).release(prefix(id), {}).has_value()); }
};

}  // namespace

TEST_CASE("forks: the fork has the points of its first entry, whatever the source takes meanwhile") {
  for (const int layout : {0, 1, 2}) {
    CAPTURE(layout);
    fork_world w(layout == 1);
    if (layout == 2) w.share_vectors();
    const auto before = w.contents(w.docs);
    const auto counted = w.counters(w.tenant, w.docs);
    const auto size = w.billed();
    const auto fork = w.begin_fork(w.docs, "fork");
    CHECK(w.billed() == size + size);
    std::mt19937 dice(layout);
    int steps = 0;
    do {
      const auto any = [&dice] { return static_cast<int>(dice() % (fork_world::rows + 300)); };
      for (int i = 0; i < 60; ++i)
        w.apply({entry(w.tenant, w.docs, upsert({fork_world::row(any(), ++steps), fork_world::row(any(), 1)})),
                 entry(w.tenant, w.docs, delete_points_op{{std::to_string(any())}, {}}),
                 entry(w.tenant, w.docs, set_expiry_op{std::to_string(any()), 2'000'000})});
      CHECK(w.run(fork, upsert({fork_world::row(0, 1)})).code == ec::not_ready);
      w.release_links(fork);
      w.reopen();
      w.apply_again();
    } while (w.step(fork, dice() % 2 == 0 ? fork : w.docs));
    CHECK(steps > 120);
    CHECK(w.contents(fork) == before);
    auto forked = w.counters(w.tenant, fork);
    CHECK(forked.last_seq > w.counters(w.tenant, w.docs).last_seq);
    forked.last_seq = counted.last_seq;
    CHECK(encode_counters(forked) == encode_counters(counted));

    const auto source = w.contents(w.docs);
    CHECK(w.run(fork, upsert({fork_world::row(0, 1)})).updated == 1);
    CHECK(w.contents(w.docs) == source);
    CHECK(w.billed().points == counted.points + w.counters(w.tenant, w.docs).points);
  }
}

TEST_CASE("forks: no vector is written, and each fork outlives the files of its source") {
  fork_world w;
  w.share_vectors();
  const auto before = w.contents(w.docs);
  const auto logged = w.kv().stats().wal_bytes_total;
  const auto first = w.fork_whole(w.docs, "first");
  CHECK(w.kv().stats().wal_bytes_total - logged < fork_world::rows * fork_world::dimension * sizeof(float));
  const auto second = w.fork_whole(first, "second");
  CHECK(w.links().size() == 3);
  for (const auto id : {w.docs, first}) {
    REQUIRE(w.run(id, delete_collection_op{}).code == ec::ok);
    w.release_links(id);
  }
  w.release_links(second);
  w.reopen();
  CHECK((w.links().size() == 1 && w.contents(second) == before));
  w.run(second, delete_collection_op{});
  w.release_links(second);
  CHECK(w.links().empty());
}

TEST_CASE("forks: a link that is on loan is not released") {
  fork_world w;
  w.share_vectors();
  const collection_id other(9);
  const auto lend = [&](std::uint64_t file) {
    return value_sharing(w.kv()).lend(w.prefix(w.docs), file, w.prefix(other));
  };
  const auto file = w.links().front().number;
  CHECK(lend(file + 1) == nullptr);
  auto loan = lend(file);
  const auto number = *loan;
  w.release_links(other);
  CHECK((w.links().size() == 2 && *lend(file) == number));
  loan.reset();
  w.release_links(other);
  CHECK((w.links().size() == 1 && *lend(file) != number));
}

TEST_CASE("references: a shard's own link is lent until it is retired") {
  fork_world w;
  w.share_vectors();
  const auto file = w.links().front().number;
  const auto lend = [&] { return value_sharing(w.kv()).lend(w.prefix(w.docs), file, w.prefix(w.docs)); };
  w.release_links(w.docs);
  auto loan = lend();
  REQUIRE(loan != nullptr);
  w.run(w.docs, delete_collection_op{});
  w.release_links(w.docs);
  CHECK((*loan == file && w.links().size() == 1));
  loan.reset();
  w.release_links(w.docs);
  CHECK((w.links().empty() && lend() == nullptr));
}

TEST_CASE("references: a write that keeps a point's vectors writes none, and one that changes them does") {
  fork_world w, plain;
  w.share_vectors();
  std::vector<point> same, changed;
  for (int n = 1; n < fork_world::rows; n += 2) {
    same.push_back(fork_world::row(n, 0));
    same.back().payload = "{}";
    changed.push_back(fork_world::row(n - 1, 1));
  }
  const auto logged_by = [](fork_world& world, const std::vector<point>& points) {
    const auto before = world.kv().stats().wal_bytes_total;
    world.run(world.docs, upsert(points));
    return world.kv().stats().wal_bytes_total - before;
  };
  CHECK(logged_by(w, same) + same.size() * fork_world::dimension * 3 < logged_by(plain, same));
  CHECK(logged_by(w, changed) == logged_by(plain, changed));
  w.release_links(w.docs);
  w.reopen();
  CHECK((w.contents(w.docs) == plain.contents(plain.docs)));
}

TEST_CASE("forks: a single node overwrites a lost point of a source, and the fork keeps the loss") {
  fork_world w;
  w.share_vectors();
  const auto fork = w.begin_fork(w.docs, "fork");
  for (const auto& file : std::filesystem::directory_iterator(w.directory() / "_node" / "kv"))
    if (file.path().filename().string().starts_with("shard-")) std::filesystem::resize_file(file.path(), 0);
  const auto overwrite = encode_entry(entry(w.tenant, w.docs, upsert({fork_world::row(7, 1)})));
  committed_entry alone{log_index(w.machine().applied().value + 1), overwrite};
  alone.refusable = true;
  CHECK(w.machine().apply({alone})->outcomes.front().code == ec::ok);
  std::string value;
  CHECK(w.kv().get(kv_family::points, w.keys.point(w.docs, {}, "7"), value).has_value());
  CHECK(w.kv().get(kv_family::points, w.keys.point(fork, {}, "7"), value).has_error());
}

TEST_CASE("forks: a refusal changes nothing") {
  fork_world w;
  const auto size = w.billed();
  const auto refusal = [&w](const std::string& name) { return w.run(w.docs, fork_collection_op{name}).code; };
  CHECK(refusal("docs") == ec::collection_already_exists);
  CHECK(refusal("") == ec::bad_request);
  CHECK(refusal(std::string(graph_collection_name)) == ec::bad_request);
  CHECK(w.one(entry(owner(2), w.docs, fork_collection_op{"theirs"})).code == ec::collection_not_found);
  const std::map<std::optional<std::uint64_t>*, std::uint64_t> too_small{
      {&w.limits.points, 2 * size.points - 1},
      {&w.limits.bytes, 2 * size.bytes - 1},
      {&w.limits.collections, 1},
      {&w.limits.collection_points, size.points - 1}};
  for (const auto& [limit, most] : too_small) {
    *limit = most;
    CHECK(refusal("fork") == ec::quota_exceeded);
    limit->reset();
  }
  CHECK(w.billed() == size);
  w.limits.points = 2 * size.points;
  const auto fork = w.begin_fork(w.docs, "fork");
  w.limits.points = 1;  // no step is refused
  while (w.step(fork, fork)) {
  }
  CHECK(w.contents(fork) == w.contents(w.docs));
}

TEST_CASE("forks: the source stays until its fork is whole, and deleting the fork ends it") {
  fork_world w;
  const auto size = w.billed();
  const auto fork = w.begin_fork(w.docs, "fork");
  REQUIRE(w.step(fork, fork));
  collection_config unnamed;
  unnamed.dimension = 2;
  const auto aside = w.run({}, build_aside_op{unnamed}).collection->id;
  CHECK(w.run(w.docs, delete_collection_op{}).code == ec::not_ready);
  CHECK(w.run(aside, take_place_op{"docs", true}).code == ec::not_ready);
  CHECK(w.run(w.docs, fork_collection_op{"second"}).code == ec::not_ready);
  CHECK(w.run(fork, fork_collection_op{"second"}).code == ec::not_ready);
  CHECK(w.run(fork, rename_collection_op{"other"}).code == ec::not_ready);
  CHECK(w.run(fork, delete_collection_op{.keep_ms = 5000}).code == ec::ok);
  CHECK(w.run(w.docs, upsert({fork_world::row(fork_world::rows - 1, 0)})).updated == 1);
  CHECK((w.contents(fork).empty() && w.billed() == size));
  w.begin_fork(w.docs, "fork");
  CHECK(w.run({}, erase_tenant_op{}).deleted == 2 * size.points);
  CHECK(w.billed() == holding{});
}

TEST_CASE("forks: the past has no unfinished fork") {
  fork_world w;
  REQUIRE(w.run({}, set_policy({.window_ms = 10'000, .extended = true})).code == ec::ok);
  const auto fork = w.begin_fork(w.docs, "fork");
  const auto during = account(w, w.tenant).now.position;
  while (w.step(fork, fork)) {
  }
  const auto past = history_reader::open(w.kv(), nullptr, w.tenant);
  CHECK(past->collections(during)->size() == 1);
  CHECK(past->collections(account(w, w.tenant).now.position)->size() == 2);
}

TEST_CASE("forks: the golden bytes") {
  fork_world w;
  const auto fork = w.begin_fork(w.docs, "fork");
  const auto stored = [&w](collection_id id) {
    return **write_overlay(w.kv()).get(kv_family::meta, w.keys.collection_record(id));
  };
  const auto bytes = stored(w.docs) + stored(fork) + encode_entry(entry(w.tenant, w.docs, fork_collection_op{"fork"}));
  const auto* const file = WAGGLE_GOLDEN_DIR "/fork_v1.bin";
  if (std::getenv("WAGGLE_GOLDEN_WRITE") != nullptr) std::ofstream(file, std::ios::binary) << bytes;
  std::ostringstream kept;
  kept << std::ifstream(file, std::ios::binary).rdbuf();
  CHECK(bytes == kept.str());
  CHECK(decode_collection(stored(fork))->task->partner == w.docs);
}
