// What a memory budget admits, and where its default comes from.
#include "base/memory_budget.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <utility>

#include "base/system_memory.hpp"
#include "base/uuid.hpp"

using namespace waggle;

namespace {
constexpr std::uint64_t mib = 1U << 20;
}

TEST_CASE("memory budget: a charge is returned exactly once") {
  memory_budget budget(96 * mib);
  {
    memory_charge first(budget, memory_use::indexes, 10);
    memory_charge second(std::move(first));
    second.resize(7);
    CHECK(budget.used(memory_use::indexes) == 7);
    second = memory_charge(budget, memory_use::builds, 3);
    CHECK(budget.used() == 3);
  }
  CHECK(budget.used() == 0);
}

TEST_CASE("memory budget: a refused charge leaves its demand, and small ones always fit") {
  memory_budget budget(96 * mib);
  const memory_charge held(budget, memory_use::indexes, 90 * mib);
  memory_charge body(budget, memory_use::requests), small(budget, memory_use::requests);
  CHECK(body.try_resize(6 * mib));
  CHECK_FALSE(body.try_resize(10 * mib));
  CHECK(budget.used() == 96 * mib);
  CHECK(budget.take_demand(memory_use::requests) == 4 * mib);
  CHECK(budget.take_demand(memory_use::requests) == 0);
  CHECK(small.try_resize(mib - 1));
  CHECK(body.try_resize(6 * mib - 1));
}

TEST_CASE("memory budget: an idle node takes one oversized request, whatever its log holds") {
  memory_budget budget(96 * mib);
  const memory_charge entries(budget, memory_use::raft_log, 200 * mib);
  memory_charge first(budget, memory_use::requests), second(budget, memory_use::requests);
  CHECK(first.try_resize(500 * mib));
  CHECK_FALSE(second.try_resize(500 * mib));
  CHECK(budget.admit_write(100 * mib, 0, 0) == write_admission::admit);
  CHECK(budget.raft_log_allowance() == 16 * mib);
}

TEST_CASE("memory budget: the largest backlog is slowed first, and tiny collections never") {
  memory_budget budget(96 * mib);
  memory_charge rows(budget, memory_use::unsealed, 40 * mib);
  CHECK(budget.admit_write(mib, 30 * mib, 0) == write_admission::delay);
  CHECK(budget.admit_write(mib, 10 * mib, 0) == write_admission::admit);
  rows.resize(84 * mib);
  CHECK(budget.admit_write(mib, 0, 0) == write_admission::refuse);
  CHECK(budget.admit_write(100, 100, 10 * mib) == write_admission::admit);
  rows.resize(96 * mib);
  CHECK(budget.admit_write(100, 100, 10 * mib) == write_admission::refuse);
  CHECK(budget.admit_write(100, 100, 100) == write_admission::admit);
}

TEST_CASE("memory budget: the system's limit is the lowest of the enclosing cgroups") {
  const auto root = std::filesystem::temp_directory_path() / ("waggle-cgroup-" + new_uuid_v4());
  const auto put = [&root](const char* path, const char* text) {
    std::filesystem::create_directories((root / path).parent_path());
    std::ofstream(root / path) << text;
  };
  CHECK(system_memory_limit(root.string()) > 64 * mib);
  put("proc/self/cgroup", "0::/slice/service\n");
  put("sys/fs/cgroup/slice/service/memory.max", "max\n");
  put("sys/fs/cgroup/slice/memory.max", "5000\n");
  CHECK(system_memory_limit(root.string()) == 5000);
  put("proc/self/cgroup", "5:cpu,cpuacct:/\n4:memory:/docker/outside\n");
  put("sys/fs/cgroup/memory/memory.limit_in_bytes", "7000\n");
  CHECK(system_memory_limit(root.string()) == 7000);
  std::filesystem::remove_all(root);
}
