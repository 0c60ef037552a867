#pragma once
// How many cores this process can use. Reads /proc and /sys, so not for workers.
#include <cstddef>
#include <string>

namespace waggle {

/// Those of its CPU affinity, or the lowest quota of its cgroup and that group's ancestors (v1 or v2), rounded up, if
/// that is less. `root` is put before each path.
std::size_t available_cores(const std::string& root = "");

}  // namespace waggle
