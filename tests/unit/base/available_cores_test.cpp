#include "base/available_cores.hpp"

#include <doctest/doctest.h>
#include <sched.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <thread>

#include "base/uuid.hpp"

namespace {
std::size_t cores_with(const std::map<std::string, std::string>& files) {
  const auto root = std::filesystem::temp_directory_path() / ("waggle-cgroup-" + waggle::new_uuid_v4());
  for (const auto& [name, text] : files) {
    std::filesystem::create_directories((root / name).parent_path());
    std::ofstream(root / name) << text << "\n";
  }
  const auto cores = waggle::available_cores(root);
  std::filesystem::remove_all(root);
  return cores;
}
}  // namespace

TEST_CASE("available cores: the lowest quota of a cgroup and its ancestors, rounded up") {
  const auto all = cores_with({});
  const auto unified = [](const std::string& parent, const std::string& own) {
    return cores_with(
        {{"proc/self/cgroup", "0::/a/b"}, {"sys/fs/cgroup/a/cpu.max", parent}, {"sys/fs/cgroup/a/b/cpu.max", own}});
  };
  CHECK(unified("max 100000", "max 100000") == all);
  CHECK(unified("max 100000", "50000 100000") == 1);
  CHECK(unified("100000 100000", "800000 100000") == 1);
  CHECK(unified("max 100000", "150000 100000") == std::min<std::size_t>(all, 2));
  for (const auto* quota : {"100000", "-1"})
    CHECK(cores_with({{"proc/self/cgroup", "3:cpuset:/\n2:cpu,cpuacct:/outside/the/container"},
                      {"sys/fs/cgroup/cpu/cpu.cfs_quota_us", quota},
                      {"sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000"}}) == (quota[0] == '-' ? all : 1));
}

TEST_CASE("available cores: no more than the affinity") {
  std::size_t cores = 0;
  std::thread([&cores] {
    cpu_set_t one;
    CPU_ZERO(&one);
    CPU_SET(sched_getcpu(), &one);
    if (sched_setaffinity(0, sizeof one, &one) == 0) cores = cores_with({});
  }).join();
  CHECK(cores == 1);
}
