#include "base/system_memory.hpp"

#include <unistd.h>

#include <algorithm>
#include <fstream>

namespace waggle {
namespace {

std::uint64_t page_bytes() { return static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE)); }

/// In a container the mount may begin at the group itself, so missing directories are skipped, as is the value "max".
void lower_to_cgroup(std::uint64_t& limit, const std::string& mount, const std::string& group, const char* file) {
  for (auto directory = mount + group; directory.size() >= mount.size(); directory.resize(directory.rfind('/'))) {
    std::ifstream in(directory + file);
    if (std::uint64_t bytes = 0; in >> bytes) limit = std::min(limit, bytes);
  }
}

}  // namespace

std::uint64_t system_memory_limit(const std::string& root) {
  auto limit = static_cast<std::uint64_t>(sysconf(_SC_PHYS_PAGES)) * page_bytes();
  std::ifstream groups(root + "/proc/self/cgroup");
  std::string id, controllers, group;
  while (std::getline(groups, id, ':') && std::getline(groups, controllers, ':') && std::getline(groups, group)) {
    if (controllers.empty()) {
      for (const auto* file : {"/memory.max", "/memory.high"})
        lower_to_cgroup(limit, root + "/sys/fs/cgroup", group, file);
    } else if (controllers.find("memory") != std::string::npos) {
      lower_to_cgroup(limit, root + "/sys/fs/cgroup/memory", group, "/memory.limit_in_bytes");
    }
  }
  return limit;
}

std::uint64_t anonymous_resident_bytes() {
  std::ifstream in("/proc/self/statm");
  std::uint64_t size = 0, resident = 0, shared = 0;
  if (!(in >> size >> resident >> shared)) return 0;
  return (resident - std::min(resident, shared)) * page_bytes();
}

}  // namespace waggle
