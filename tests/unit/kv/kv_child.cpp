// kv_child CASE: what test_kv does in a fresh process (a fork alone would inherit RocksDB without its threads): it dies, or
// lives on a disk that fails. The directory is in the environment. Exit 0: the case ran and held; 77: this machine can't.
#define DOCTEST_CONFIG_IMPLEMENT
#include <doctest/doctest.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/resource.h>
#include <sys/syscall.h>

#include <csignal>
#include <fstream>
#include <future>
#include <latch>
#include <thread>

#include "child_process.hpp"
#include "kv_support.hpp"
#include "storage/seal/guard.hpp"

using namespace waggle;
using namespace waggle::test;

namespace {

int cases_begun = 0;

/// Every case begins with it: a name that selects none must not pass for success.
std::filesystem::path directory_of_case() {
  ++cases_begun;
  const char* dir = std::getenv(child_directory);
  REQUIRE(dir);
  return dir;
}

struct filled {
  int written = 0;
  failure why;
};
/// Writes synced batches until one fails, fewer than `batches_max`.
filled write_until_it_fails(kv_store& kv, std::size_t value_bytes, int batches_max) {
  for (filled so_far;; ++so_far.written) {
    REQUIRE(so_far.written < batches_max);
    kv_batch batch;
    batch.put(kv_family::points, padded(so_far.written), std::string(value_bytes, 'v'));
    if (auto done = kv.write(batch, kv_sync::yes); done.has_error()) {
      so_far.why = done.error();
      return so_far;
    }
  }
}

/// While it lives, no file may grow beyond `bytes`: EFBIG.
class file_size_limit {
 public:
  explicit file_size_limit(rlim_t bytes) {
    std::signal(SIGXFSZ, SIG_IGN);
    getrlimit(RLIMIT_FSIZE, &before_);
    const rlimit limit{bytes, before_.rlim_max};
    REQUIRE(setrlimit(RLIMIT_FSIZE, &limit) == 0);
  }
  ~file_size_limit() { setrlimit(RLIMIT_FSIZE, &before_); }

 private:
  rlimit before_{};
};

/// The next fdatasync below `directory` takes until `may_end`, and fails.
struct failing_sync {
  std::string directory;
  std::latch began{1}, may_end{1};
};
std::atomic<failing_sync*> next_sync;

/// While `syncs` is in the sync of a tenant's database, which will fail, another thread asks for all of them to be durable.
void ask_during_a_sync(std::size_t open_max, function_ref<void(kv_store&)> syncs) {
  const auto dir = std::filesystem::canonical(directory_of_case());
  auto kv = kv_store::open({.directory = dir / "_node" / "kv", .tenants_root = dir, .open_tenants_max = open_max}).value();
  kv_batch batch;
  batch.put(kv_family::points, key_of(tenant(1), "p"), "v");
  REQUIRE(kv->write(batch, kv_sync::no).has_value());
  failing_sync sync{dir / to_string(tenant(1))};
  next_sync = &sync;
  const std::jthread first([&] { syncs(*kv); });
  sync.began.wait();
  auto second = std::async(std::launch::async, [&] { return kv->sync_tenants(); });
  second.wait_for(std::chrono::milliseconds(200));  // time for a wrong answer; the right one does not depend on it
  sync.may_end.count_down();
  const auto answer = second.get();
  REQUIRE(answer.has_error());
  CHECK(answer.error().code == ec::io_error);
  CHECK_FALSE(kv->quarantined(tenant(1)));
}

void fail_writes_among_syncs(const std::filesystem::path& directory) {
  auto kv = open_at(directory);
  for (int round = 0; round < 20; ++round) {
    int acked = 0;
    {
      const file_size_limit limit(100000);
      std::vector<std::jthread> syncing;
      for (int i = 0; i < 4; ++i)
        syncing.emplace_back([&] {
          while (kv->sync_wal().has_value()) {
          }
        });
      acked = write_until_it_fails(*kv, 20000, 100).written;
    }
    REQUIRE(kv->resume().has_value());
    CHECK(acked > 0);
    CHECK(prefix_and_count(*kv).first >= acked);
  }
}

}  // namespace

// In place of the C library's, also for RocksDB.
extern "C" int fdatasync(int fd) {
  std::error_code unknown;
  auto* sync = next_sync.load();
  if (!sync || !std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(fd), unknown).string().starts_with(sync->directory) || !next_sync.exchange(nullptr))
    return static_cast<int>(::syscall(SYS_fdatasync, fd));
  sync->began.count_down();
  sync->may_end.wait();
  errno = EIO;
  return -1;
}

TEST_CASE("acks durable writes until killed") {
  const auto dir = directory_of_case();
  auto opened = kv_store::open({.directory = dir});
  if (opened.has_error()) _exit(3);
  auto [next, count] = prefix_and_count(**opened);
  for (int i = next;; ++i) {
    kv_batch batch;
    batch.put(kv_family::points, padded(i), std::string(100 + i % 5000, 'v'));
    if ((*opened)->write(batch, kv_sync::yes).has_error()) _exit(4);
    if (::write(child_pipe_fd, &i, sizeof i) != sizeof i) _exit(5);
  }
}

TEST_CASE("full disk") {
  const auto dir = directory_of_case();
  // A small file system of one's own needs a user namespace; where the kernel forbids that, say so (77) and let it be.
  const auto uid = getuid();
  const auto gid = getgid();
  if (unshare(CLONE_NEWUSER | CLONE_NEWNS) != 0) _exit(77);
  std::ofstream("/proc/self/uid_map") << "0 " << uid << " 1" << std::flush;  // or files would belong to nobody
  std::ofstream("/proc/self/setgroups") << "deny" << std::flush;
  std::ofstream("/proc/self/gid_map") << "0 " << gid << " 1" << std::flush;
  if (mount("tmpfs", dir.c_str(), "tmpfs", 0, "size=64m") != 0) _exit(77);
  const auto ballast = dir / "ballast";
  std::ofstream(ballast) << std::string(36u << 20, 'b');
  auto kv = open_at(dir / "db");
  const auto [written, why] = write_until_it_fails(*kv, 100000, 1000);
  CHECK(why.code == ec::storage_full);
  CHECK(kv->failed());
  CHECK(written > 10);
  CHECK(prefix_and_count(*kv) == std::pair{written, written});  // reads go on
  kv_batch small;
  small.put(kv_family::meta, "k", "v");
  REQUIRE(kv->write(small, kv_sync::yes).has_error());
  CHECK(kv->resume().has_error());  // no room yet
  CHECK(kv->failed());
  CHECK(kv->stats().disk_free_bytes < (4u << 20));
  std::filesystem::remove(ballast);
  auto held = kv->snapshot();
  const auto refused = kv->resume();
  REQUIRE(refused.has_error());
  CHECK(refused.error().code == ec::not_ready);
  CHECK(prefix_and_count(*kv).first == written);
  held.reset();
  const auto healed = kv->resume();
  if (healed.has_error()) MESSAGE(healed.error().log_text);
  REQUIRE(healed.has_value());
  CHECK_FALSE(kv->failed());
  REQUIRE(kv->write(small, kv_sync::yes).has_value());
  kv.reset();
  kv = open_at(dir / "db");
  CHECK(prefix_and_count(*kv).first >= written);
  std::string value;
  CHECK(*kv->get(kv_family::meta, "k", value));
}

TEST_CASE("write error") {
  const auto dir = directory_of_case();
  auto kv = open_at(dir);
  std::optional<file_size_limit> limit(1u << 20);
  const auto [written, why] = write_until_it_fails(*kv, 50000, 100);
  CHECK(why.code == ec::io_error);
  CHECK(kv->failed());
  CHECK(prefix_and_count(*kv).first == written);
  limit.reset();
  REQUIRE(kv->resume().has_value());
  CHECK_FALSE(kv->failed());
  CHECK(prefix_and_count(*kv).first >= written);
  kv_batch batch;
  batch.put(kv_family::meta, "k", "v");
  CHECK(kv->write(batch, kv_sync::yes).has_value());
}

TEST_CASE("write error among syncs") { fail_writes_among_syncs(directory_of_case()); }

TEST_CASE("encrypted write error among syncs") {
  const auto dir = directory_of_case();
  guard_data(dir, key_ring::open(dir, []() -> result<secret_key> { return secret_key::random(); }).value());
  fail_writes_among_syncs(dir / "_node" / "kv");
  CHECK_FALSE(key_ring::is_clear(dir / "_node" / "kv"));
}

TEST_CASE("sync error at a memtable switch") {
  const auto dir = std::filesystem::canonical(directory_of_case());
  auto kv = open_at(dir);
  for (const int i : {0, 1}) {
    kv_batch batch;
    batch.put(kv_family::points, padded(i), "v");
    REQUIRE(kv->write(batch, i == 0 ? kv_sync::yes : kv_sync::no).has_value());
  }
  // The flush syncs the log that its switch has closed, and a second sync of that log waits behind it.
  failing_sync sync;
  for (const auto& file : std::filesystem::directory_iterator(dir))
    if (file.path().extension() == ".log") sync.directory = file.path();
  next_sync = &sync;
  auto flushed = std::async(std::launch::async, [&] { return kv->flush_memtables(); });
  sync.began.wait();
  auto synced = std::async(std::launch::async, [&] { return kv->sync_wal(); });
  synced.wait_for(std::chrono::milliseconds(200));
  sync.may_end.count_down();
  CHECK(flushed.get().has_error());
  CHECK(synced.get().has_error());
  REQUIRE(kv->failed());
  REQUIRE(kv->resume().has_value());
  CHECK(prefix_and_count(*kv).first >= 1);
}

TEST_CASE("write error among flushes") {
  auto kv = open_at(directory_of_case());
  for (int round = 0; round < 10; ++round) {
    {
      const file_size_limit limit(100000);
      const std::jthread flushing([&] {
        while (kv->flush_memtables().has_value()) {
        }
      });
      kv_batch batch;
      batch.put(kv_family::points, padded(round), "v");
      CHECK(kv->write(batch, kv_sync::yes).has_value());
      CHECK(kv->write(batch, kv_sync::no).has_value());
      batch.put(kv_family::meta, "too large", std::string(200000, 'v'));
      CHECK(kv->write(batch, kv_sync::no).has_error());
    }
    REQUIRE(kv->resume().has_value());
    CHECK(prefix_and_count(*kv).first == round + 1);
  }
}

TEST_CASE("asks while another syncs") {
  ask_during_a_sync(256, [](kv_store& kv) { CHECK(kv.sync_tenants().has_error()); });
}

TEST_CASE("asks while a database is closed") {
  ask_during_a_sync(1, [](kv_store& kv) {
    kv_batch batch;
    batch.put(kv_family::points, key_of(tenant(2), "p"), "v");
    static_cast<void>(kv.write(batch, kv_sync::no));
  });
}

int main(int argc, char** argv) {
  doctest::Context context(argc, argv);
  const int failed = context.run();
  return failed ? failed : cases_begun == 1 ? 0 : 78;
}
