// Databases and segment files under a guarded directory: nothing in clear, and the same answers as without.
#include <doctest/doctest.h>

#include <fstream>
#include <random>

#include "base/crypto.hpp"
#include "child_process.hpp"
#include "kv_support.hpp"
#include "storage/kv/encrypt_database.hpp"
#include "storage/seal/guard.hpp"
#include "storage/seal/stored_file.hpp"
#include "storage/segment/file_io.hpp"

using namespace waggle;
using namespace waggle::test;
namespace fs = std::filesystem;

namespace {
const std::string marker = "a text that nobody else has";

const tenant_id owner = tenant(7);
std::string key_of(std::string_view rest) { return test::key_of(owner, rest); }

struct guarded_dir {
  temp_dir dir;
  secret_key operators = secret_key::random();
  ~guarded_dir() { leave_open(dir.path()); }
  void guard(bool over_clear = false) {
    auto ring = key_ring::open(dir.path(), [this]() -> result<secret_key> { return operators; }, over_clear);
    if (!ring) FAIL(ring.error().log_text);
    guard_data(dir.path(), *ring);
  }
  result<std::unique_ptr<kv_store>> open() const {
    kv_store::options options;
    options.directory = dir.path() / "_node" / "kv";
    options.tenants_root = dir.path();
    return kv_store::open(options);
  }
  fs::path tenants() const { return dir.path() / to_string(owner); }
  std::size_t files_with(std::string_view text) const {
    std::size_t found = 0;
    for (const auto& entry : fs::recursive_directory_iterator(dir.path())) {
      if (!entry.is_regular_file()) continue;
      std::ifstream in(entry.path(), std::ios::binary);
      found += std::string(std::istreambuf_iterator<char>(in), {}).find(text) != std::string::npos;
    }
    return found;
  }
};

void fill(kv_store& kv) {
  for (int i = 0; i < 50; ++i) {
    kv_batch batch;
    batch.put(kv_family::points, key_of(padded(i)), marker + std::string(1000, 'x'));
    batch.put(kv_family::meta, "node's " + padded(i), marker);
    REQUIRE(kv.write(batch, kv_sync::yes).has_value());
    if (i == 25) REQUIRE(kv.flush_memtables().has_value());
  }
}

void check_filled(const kv_store& kv) {
  std::string value;
  for (int i = 0; i < 50; ++i) {
    REQUIRE(kv.get(kv_family::points, key_of(padded(i)), value).value());
    REQUIRE(value.starts_with(marker));
    REQUIRE(kv.get(kv_family::meta, "node's " + padded(i), value).value());
  }
}
}  // namespace

TEST_CASE("encrypted store: what was written is read again and lies nowhere in clear") {
  for (const bool sealed : {false, true}) {
    guarded_dir world;
    if (sealed) world.guard();
    fill(*world.open().value());
    check_filled(*world.open().value());
    CHECK((world.files_with(marker) > 0) == !sealed);
    CHECK((world.files_with("MANIFEST-") > 0) == !sealed);
  }
}

TEST_CASE("encrypted store: nobody opens it without its key, and none without one is taken for it") {
  guarded_dir world;
  world.guard();
  fill(*world.open().value());
  leave_open(world.dir.path());
  const auto locked = world.open();
  REQUIRE_FALSE(locked.has_value());
  CHECK(locked.error().code == ec::conflict);

  guarded_dir clear;
  fill(*clear.open().value());
  const auto refused = key_ring::open(clear.dir.path(), [&]() -> result<secret_key> { return clear.operators; });
  REQUIRE_FALSE(refused.has_value());
  CHECK(refused.error().log_text.find("tenancy encrypt") != std::string::npos);
  check_filled(*clear.open().value());
}

TEST_CASE("encrypted store: a file cut anywhere is damage, not the end of the process") {
  for (const std::uintmax_t left : {0u, 1u, 100u, 4095u, 4096u, 4100u}) {
    guarded_dir world;
    world.guard();
    fill(*world.open().value());
    for (const auto& entry : fs::directory_iterator(world.tenants() / "kv"))
      if (entry.is_regular_file() && entry.path().extension() == ".sst") fs::resize_file(entry.path(), left);
    const auto kv = world.open().value();
    std::string value;
    const auto read = kv->get(kv_family::points, key_of(padded(0)), value);
    REQUIRE_FALSE(read.has_value());
    CHECK(read.error().code == ec::tenant_unavailable);
    CHECK(kv->get(kv_family::meta, "node's " + padded(0), value).value());
  }
}

TEST_CASE("encrypted store: a clear one is encrypted in place, also when it was begun before") {
  guarded_dir world;
  fill(*world.open().value());
  world.guard(true);
  const auto own = world.tenants() / "kv";
  CHECK(encrypt_database(own).value() > 0);
  CHECK(encrypt_database(own).value() == 0);
  // Killed between the two names at the end: the clear files are the truth.
  const auto shared = world.dir.path() / "_node" / "kv";
  fs::rename(shared, shared.string() + ".clear");
  fs::create_directory(shared.string() + ".encrypted");
  CHECK(encrypt_database(shared).value() > 0);
  check_filled(*world.open().value());
  CHECK(world.files_with(marker) == 0);
}

TEST_CASE("encrypted store: segment files are sealed, and open to their tenant only") {
  guarded_dir world;
  world.guard();
  fs::create_directories(world.tenants());
  REQUIRE(guard_of(world.tenants())->keys->make(owner).has_value());
  const auto path = (world.tenants() / "segment").string();
  const auto text = marker + random_bytes(3'000'000);
  {
    durable_file file(path);
    file.reserve(64);
    file.append(text);
    file.overwrite(0, std::string(64, 'h'));
    REQUIRE(file.flush().has_value());
    std::string written(text.size(), '\0');
    REQUIRE(file.read(64, written).has_value());
    CHECK(written == text);
    CHECK(world.files_with(marker) == 0);
    REQUIRE(file.commit().has_value());
  }
  CHECK(mapped_file::open(path)->bytes() == std::string(64, 'h') + text);
  CHECK(world.files_with(marker) == 0);
  CHECK_FALSE(fs::exists(path + ".tmp"));
  {
    durable_file given_up(path + "2");
    given_up.append(text);
  }
  CHECK_FALSE(fs::exists(path + "2"));
  const auto size = fs::file_size(path);
  for (const std::uintmax_t at : {std::uintmax_t{9}, std::uintmax_t{100}, size - 1}) {
    std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
    file.seekg(static_cast<std::streamoff>(at));
    const char was = static_cast<char>(file.get());
    file.seekp(static_cast<std::streamoff>(at));
    file.put(static_cast<char>(was ^ 1)).flush();
    CHECK_FALSE(mapped_file::open(path).has_value());
    file.seekp(static_cast<std::streamoff>(at));
    file.put(was).flush();
  }
  CHECK(mapped_file::open(path).has_value());
  for (const std::uintmax_t cut : {std::uintmax_t{0}, std::uintmax_t{40}, std::uintmax_t{32 + (1 << 20) + 16}, size - 1}) {
    const auto copy = path + ".cut";
    fs::copy_file(path, copy, fs::copy_options::overwrite_existing);
    fs::resize_file(copy, cut);
    CHECK_FALSE(mapped_file::open(copy).has_value());
  }
}

TEST_CASE("encrypted store: a stored file without its head is noise") {
  guarded_dir world;
  world.guard();
  const auto path = world.dir.path() / "backup";
  std::ofstream(path) << marker << std::string(5000, 'x');
  CHECK(stored_file::encrypt(path).value());
  CHECK_FALSE(stored_file::encrypt(path).value());
  CHECK(world.files_with(marker) == 0);
  const auto bytes = [&path] {
    std::ifstream in(path, std::ios::binary);
    return std::string(std::istreambuf_iterator<char>(in), {});
  };
  const auto stored = bytes();
  const auto cipher = stored_file::look(path, stored.substr(0, stored_file::head_bytes)).value();
  auto part = stored.substr(stored_file::head_bytes + 2, 10);
  REQUIRE(cipher->apply(2, part.data(), part.size()));
  CHECK(part == marker.substr(2, 10));
  stored_file::destroy_key(path);
  CHECK(bytes().substr(stored_file::head_bytes) == stored.substr(stored_file::head_bytes));
  CHECK_FALSE(stored_file::look(path, bytes().substr(0, stored_file::head_bytes)).value().has_value());
}

TEST_CASE("encrypted store that tenants share: a tenant's values need its own key, and are noise without it") {
  guarded_dir world;
  world.guard();
  const auto open = [](const fs::path& data_dir) { return kv_store::open({.directory = data_dir / "_node" / "kv"}); };
  auto kv = open(world.dir.path()).value();
  CHECK(kv->has_tenant_keys());
  fill(*kv);
  check_filled(*kv);
  std::string value;
  int seen = 0;
  const auto is_plain = [&](std::string_view, std::string_view v) { return v.starts_with(marker) && ++seen > 0; };
  REQUIRE(kv->scan(kv_family::points, key_of(""), "", is_plain).has_value());
  REQUIRE(kv->scan_reverse(kv_family::points, key_of(""), "", is_plain).has_value());
  CHECK(seen == 100);
  std::vector<std::optional<std::string>> several;
  const std::vector<std::string> asked{key_of(padded(1)), key_of("none")};
  REQUIRE(kv->multi_get(kv_family::points, asked, several).has_value());
  CHECK((several[0] && several[0]->starts_with(marker) && !several[1]));
  const auto key_file = key_ring::file_in(world.tenants());
  REQUIRE(kv->drop_unused_keys().has_value());
  REQUIRE(fs::exists(key_file));
  kv.reset();

  temp_dir elsewhere;
  const auto copy = elsewhere.path() / "copy";
  fs::copy(world.dir.path(), copy, fs::copy_options::recursive);
  kv = std::move(open(world.dir.path()).value());
  {
    const auto before = kv->snapshot();
    REQUIRE(kv->shred(owner).has_value());
    CHECK_FALSE(fs::exists(key_file));
    CHECK_FALSE(kv->get(kv_family::points, key_of(padded(1)), value).value());
    CHECK(kv->get(kv_family::points, key_of(padded(1)), value, before.get()).value());
    CHECK(value.starts_with(marker));
  }
  fill(*kv);
  check_filled(*kv);
  kv.reset();
  check_filled(*open(world.dir.path()).value());

  // The disk as it was, with the node's key and the operator's, and the tenant's of today.
  fs::copy(key_file, key_ring::file_in(copy / to_string(owner)), fs::copy_options::overwrite_existing);
  auto ring = key_ring::open(copy, [&]() -> result<secret_key> { return world.operators; });
  guard_data(copy, *ring);
  kv = std::move(open(copy).value());
  CHECK(kv->get(kv_family::meta, "node's " + padded(1), value).value());
  const auto refused = kv->get(kv_family::points, key_of(padded(1)), value);
  REQUIRE_FALSE(refused.has_value());
  CHECK(refused.error().code == ec::corrupt_data);
  REQUIRE_FALSE(kv->scan(kv_family::points, "", "", [](auto, auto) { return true; }).has_value());
  kv.reset();
  leave_open(copy);
}

TEST_CASE("encrypted store that tenants share: keys of who has nothing go") {
  guarded_dir world;
  world.guard();
  const auto kv = kv_store::open({.directory = world.dir.path() / "_node" / "kv"}).value();
  fill(*kv);
  kv_batch batch;
  batch.erase_range(kv_family::points, key_of(""), key_of("\xff"));
  REQUIRE(kv->write(batch, kv_sync::no).has_value());
  REQUIRE(kv->drop_unused_keys().has_value());
  CHECK_FALSE(fs::exists(key_ring::file_in(world.tenants())));
  fill(*kv);
  check_filled(*kv);
}

TEST_CASE("encrypted store that tenants share: nobody writes while an erased tenant's key can't be destroyed") {
  guarded_dir world;
  world.guard();
  const auto kv = kv_store::open({.directory = world.dir.path() / "_node" / "kv"}).value();
  fill(*kv);
  auto in_the_way = key_ring::file_in(world.tenants());
  in_the_way += ".new";
  fs::create_directory(in_the_way);
  CHECK_FALSE(kv->shred(owner).has_value());
  CHECK(kv->failed());
  kv_batch batch;
  batch.put(kv_family::points, key_of("new"), marker);
  CHECK_FALSE(kv->write(batch, kv_sync::no).has_value());
  CHECK_FALSE(kv->resume().has_value());
  CHECK(kv->failed());
  fs::remove(in_the_way);
  REQUIRE(kv->resume().has_value());
  CHECK_FALSE(fs::exists(key_ring::file_in(world.tenants())));
  fill(*kv);
  check_filled(*kv);
}
