// Data keys: where they lie, what opens them, how they go, and what is left when the operator's key changes halfway.
#include <doctest/doctest.h>

#include <fstream>

#include "child_process.hpp"
#include "storage/seal/guard.hpp"

using namespace waggle;
using namespace waggle::test;
namespace fs = std::filesystem;

namespace {
tenant_id tenant(int n) {
  tenant_id id;
  id.bytes.fill(static_cast<std::uint8_t>(n));
  return id;
}

struct ring_in {
  temp_dir dir;
  secret_key operators = secret_key::random();
  key_ring::source source() {
    return [this]() -> result<secret_key> { return operators; };
  }
  result<std::shared_ptr<key_ring>> open() { return key_ring::open(dir.path(), source()); }
  fs::path home(const tenant_id& owner) const {
    const auto path = dir.path() / to_string(owner);
    fs::create_directories(path);
    return path;
  }
};

std::string text_of(const fs::path& file) {
  std::ifstream in(file, std::ios::binary);
  return std::string(std::istreambuf_iterator<char>(in), {});
}
}  // namespace

TEST_CASE("key ring: keys outlive the process, and nothing else opens them") {
  ring_in world;
  world.home(tenant(1));
  const auto ring = world.open().value();
  const auto nodes = ring->key_of({}).value(), own = ring->make(tenant(1)).value();
  CHECK(nodes.bytes() != own.bytes());
  CHECK(ring->make(tenant(1)).value().bytes() == own.bytes());
  CHECK(text_of(key_ring::file_in(world.home(tenant(1)))).find(own.bytes()) == std::string::npos);
  CHECK((fs::status(key_ring::file_in(world.home(tenant(1)))).permissions() & fs::perms::others_read) == fs::perms::none);
  const auto again = world.open().value();
  CHECK(again->key_of({}).value().bytes() == nodes.bytes());
  CHECK(again->key_of(tenant(1)).value().bytes() == own.bytes());
  world.operators = secret_key::random();
  const auto refused = world.open();
  REQUIRE_FALSE(refused.has_value());
  CHECK(refused.error().code == ec::conflict);
  CHECK(refused.error().log_text.find(again->key_id()) != std::string::npos);
}

TEST_CASE("key ring: a key that is damaged, gone or another's is its tenant's trouble") {
  ring_in world;
  for (int n = 1; n <= 4; ++n) world.home(tenant(n));
  const auto ring = world.open().value();
  for (int n = 1; n <= 4; ++n) REQUIRE(ring->make(tenant(n)).has_value());
  const auto file = [&](int n) { return key_ring::file_in(world.home(tenant(n))); };
  std::ofstream(file(1)) << "nonsense";
  fs::remove(file(2));
  fs::copy_file(file(4), file(3), fs::copy_options::overwrite_existing);
  for (int n = 1; n <= 3; ++n) {
    const auto key = ring->key_of(tenant(n));
    REQUIRE_FALSE(key.has_value());
    CHECK(key.error().code == ec::corrupt_data);
  }
  CHECK(ring->key_of(tenant(4)).has_value());
  CHECK(world.open().has_value());
}

TEST_CASE("key ring: what was destroyed is gone; who comes back gets another key") {
  ring_in world;
  world.home(tenant(1));
  const auto ring = world.open().value();
  const auto before = ring->make(tenant(1)).value();
  const auto file = key_ring::file_in(world.home(tenant(1)));
  const auto seen = world.dir.path() / "other name";
  fs::create_hard_link(file, seen);
  const auto text = text_of(file);
  REQUIRE(ring->destroy(tenant(1)).has_value());
  CHECK_FALSE(fs::exists(file));
  CHECK(text_of(seen) != text);  // also where the file has another name
  CHECK(ring->destroy(tenant(1)).has_value());
  CHECK_FALSE(ring->key_of(tenant(1)).has_value());
  CHECK(ring->make(tenant(1)).value().bytes() != before.bytes());
}

TEST_CASE("key ring: another key of the operator opens the same data, whatever stops the change") {
  ring_in world;
  for (int n = 1; n <= 3; ++n) world.home(tenant(n));
  const auto ring = world.open().value();
  std::vector<std::string> keys{std::string(ring->key_of({}).value().bytes())};
  for (int n = 1; n <= 3; ++n) keys.emplace_back(ring->make(tenant(n)).value().bytes());
  const auto all_open = [&](const key_ring& with) {
    CHECK(with.key_of({}).value().bytes() == keys[0]);
    for (int n = 1; n <= 3; ++n) CHECK(with.key_of(tenant(n)).value().bytes() == keys[static_cast<std::size_t>(n)]);
  };
  const auto old = world.operators, fresh = secret_key::random();
  world.operators = fresh;
  // It can't write the key of one tenant: what was changed before is still open to the old key.
  const auto in_the_way = key_ring::file_in(world.home(tenant(2))) += ".new";
  fs::create_directory(in_the_way);
  CHECK_FALSE(ring->rotate().has_value());
  all_open(*ring);
  world.operators = old;
  all_open(*world.open().value());
  fs::remove(in_the_way);
  // The last file, the node's, is in the way: all tenants have both wrappings.
  world.operators = fresh;
  const auto last = key_ring::file_in(world.dir.path() / "_node") += ".new";
  fs::create_directory(last);
  CHECK_FALSE(ring->rotate().has_value());
  world.operators = old;
  all_open(*world.open().value());
  fs::remove(last);

  world.operators = fresh;
  const auto done = ring->rotate().value();
  CHECK(done.keys == 4);
  CHECK(done.before != done.now);
  CHECK(ring->key_id() == done.now);
  all_open(*ring);
  all_open(*world.open().value());
  CHECK(text_of(key_ring::file_in(world.home(tenant(1)))).find(done.before) == std::string::npos);
  world.operators = old;
  CHECK_FALSE(world.open().has_value());
}

TEST_CASE("guard: the nearest directory decides, and whose a file is") {
  ring_in world;
  const auto ring = world.open().value();
  const auto& root = world.dir.path();
  CHECK_FALSE(guard_of(root / "x").has_value());
  guard_data(root, ring);
  guard_files(root / "backups", ring);
  leave_open(root / "_node" / "exports");
  const auto own = root / to_string(tenant(1));
  CHECK(guard_of(own / "kv" / "000001.log")->owner == tenant(1));
  CHECK(guard_of(own)->owner == tenant(1));
  CHECK(guard_of(root / "." / "_node" / ".." / to_string(tenant(1)) / "kv")->owner == tenant(1));
  CHECK(guard_of(root / "_node" / "kv")->owner.is_nil());
  CHECK(guard_of(root / "backups" / to_string(tenant(1)) / "a")->owner.is_nil());
  CHECK_FALSE(guard_of(root / "_node" / "exports" / "a").has_value());
  CHECK(guard_of(root / "_node" / "exports2").has_value());
  CHECK_FALSE(guard_of(root.string() + "2/a").has_value());
  for (const auto& path : {root, root / "backups", root / "_node" / "exports"}) leave_open(path);
  CHECK_FALSE(guard_of(own).has_value());
}
