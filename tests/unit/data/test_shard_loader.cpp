// What a shard finds when it wakes: the live rows of the store, from its files and beside them.
#include "actors/data/shard_loader.hpp"

#include "tests/unit/apply/machine_world.hpp"
#include "tests/unit/data/load_shard.hpp"

using namespace waggle;
using namespace apply_test;

namespace {
struct woken_shard {
  loaded_shard shard;
  std::shared_ptr<const shard_view> view;

  std::vector<std::pair<std::string, std::uint64_t>> rows() const {
    std::vector<std::pair<std::string, std::uint64_t>> found;
    for (const auto& f : view->matching(nullptr, 100)) found.emplace_back(f.row.id, f.row.seq.value);
    return found;
  }
};

shard_config config_of(machine_world& w, const tenant_id& who, collection_id c) {
  shard_config config;
  config.key = {who, c, shard_id{}};
  config.dimension = 2;
  config.directory = (w.directory() / "tenant" / "collection" / "shard").string();
  config.bounds.seal_rows = 2;
  return config;
}

woken_shard wake(machine_world& w, const shard_config& config) {
  woken_shard woken{load_shard(w.kv(), config), nullptr};
  REQUIRE_MESSAGE(woken.shard.status.has_value(), woken.shard.status.error().log_text);
  woken.view = woken.shard.core->publish();
  return woken;
}

using rows = std::vector<std::pair<std::string, std::uint64_t>>;
}  // namespace

TEST_CASE("a shard without files wakes with its live rows, each in its last version") {
  machine_world w;
  const auto who = owner(1);
  const auto c = make(w, who, "docs");
  const auto other = make(w, who, "more");
  w.one(entry(who, other, upsert({make_point("x", 1)})));
  w.one(entry(who, c, upsert({make_point("a", 1), make_point("b", 2), make_point("c", 3)})));
  w.one(entry(who, c, upsert({make_point("a", 4)})));
  delete_points_op gone;
  gone.ids = {"b"};
  w.one(entry(who, c, gone));
  const auto woken = wake(w, config_of(w, who, c));
  CHECK(woken.rows() == rows{{"a", 4}, {"c", 3}});
  CHECK(woken.shard.loaded_to == seq_no(5));
}

TEST_CASE("what came after a shard's files is found beside them, and what was deleted since is not") {
  machine_world w;
  const auto who = owner(1);
  const auto c = make(w, who, "docs");
  w.one(entry(who, c, upsert({make_point("a", 1), make_point("b", 2)})));
  const auto config = config_of(w, who, c);
  {
    auto first = wake(w, config);
    auto job = first.shard.core->next_job();
    REQUIRE(job.has_value());
    std::atomic<bool> cancelled{false};
    REQUIRE(make_shard_directory(w.kv(), config.key, config.directory).has_value());
    auto built = job->run(cancelled);
    REQUIRE(built.has_value());
    first.shard.core->install(std::move(*built));
    const auto manifest = first.shard.core->manifest();
    REQUIRE(manifest.segments.size() == 1);
    REQUIRE(record_manifest(w.kv(), {config.key, config.directory, manifest, std::nullopt, nullptr}).status.has_value());
  }
  w.one(entry(who, c, upsert({make_point("c", 3)})));
  delete_points_op gone;
  gone.ids = {"a"};
  w.one(entry(who, c, gone));
  CHECK(wake(w, config).rows() == rows{{"b", 2}, {"c", 3}});
}

TEST_CASE("a shard that has lost a point does not wake as if nothing were missing") {
  machine_world w;
  const auto who = owner(1);
  const auto c = make(w, who, "docs");
  w.one(entry(who, c, upsert({make_point("a", 1), make_point("b", 2)})));
  kv_batch lose;
  lose.erase(kv_family::points, tenant_keyspace::of_verified_owner(who).point(c, shard_id{}, "a"));
  REQUIRE(w.kv().write(lose, kv_sync::no).has_value());
  const auto found = load_shard(w.kv(), config_of(w, who, c));
  REQUIRE(found.status.has_error());
  CHECK(found.status.error().code == ec::corrupt_data);
}

TEST_CASE("a shard has no directory until it builds, and gets none when its collection is gone") {
  machine_world w;
  const auto who = owner(1);
  const auto c = make(w, who, "docs");
  w.one(entry(who, c, upsert({make_point("a", 1)})));
  const auto config = config_of(w, who, c);
  wake(w, config);
  CHECK(!std::filesystem::exists(w.directory() / "tenant"));
  REQUIRE(make_shard_directory(w.kv(), config.key, config.directory).has_value());
  CHECK(std::filesystem::is_directory(config.directory));
  w.one(entry(who, c, delete_collection_op{}));
  std::filesystem::remove_all(w.directory() / "tenant");
  CHECK(make_shard_directory(w.kv(), config.key, config.directory).error().code == ec::shutting_down);
  CHECK(!std::filesystem::exists(w.directory() / "tenant"));
}
