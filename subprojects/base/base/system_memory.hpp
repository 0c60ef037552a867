#pragma once
// What Linux says about this process's memory. Reads /proc and /sys, so not for workers.
#include <cstdint>
#include <string>

namespace waggle {

/// The machine's memory, or the lowest limit of the process's cgroup and its ancestors (v1 or v2) if that is less.
/// `root` is put before each path.
std::uint64_t system_memory_limit(const std::string& root = "");
/// Resident memory that no file backs; 0 if unknown.
std::uint64_t anonymous_resident_bytes();

}  // namespace waggle
