#include "base/available_cores.hpp"

#include <sched.h>

#include <algorithm>
#include <cstdint>
#include <fstream>
#include <thread>

namespace waggle {
namespace {

std::size_t cores_of_affinity() {
  cpu_set_t allowed;
  if (sched_getaffinity(0, sizeof allowed, &allowed) == 0) return static_cast<std::size_t>(CPU_COUNT(&allowed));
  return std::thread::hardware_concurrency();
}

/// Without a limit, the quota is "max" or -1. In a container the mount may begin at the group itself, so missing
/// directories are skipped.
void lower_to_quota(std::size_t& cores, const std::string& mount, const std::string& group, bool unified) {
  for (auto directory = mount + group; directory.size() >= mount.size(); directory.resize(directory.rfind('/'))) {
    std::int64_t quota = 0;
    std::int64_t period = 0;
    if (unified) {
      std::ifstream(directory + "/cpu.max") >> quota >> period;
    } else {
      std::ifstream(directory + "/cpu.cfs_quota_us") >> quota;
      std::ifstream(directory + "/cpu.cfs_period_us") >> period;
    }
    if (quota > 0 && period > 0) cores = std::min(cores, static_cast<std::size_t>((quota + period - 1) / period));
  }
}

}  // namespace

std::size_t available_cores(const std::string& root) {
  auto cores = cores_of_affinity();
  std::ifstream groups(root + "/proc/self/cgroup");
  std::string id;
  std::string controllers;
  std::string group;
  while (std::getline(groups, id, ':') && std::getline(groups, controllers, ':') && std::getline(groups, group)) {
    if (controllers.empty())
      lower_to_quota(cores, root + "/sys/fs/cgroup", group, true);
    else if (("," + controllers + ",").find(",cpu,") != std::string::npos)
      lower_to_quota(cores, root + "/sys/fs/cgroup/cpu", group, false);
  }
  return std::max<std::size_t>(cores, 1);
}

}  // namespace waggle
