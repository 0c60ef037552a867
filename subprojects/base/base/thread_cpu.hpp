#pragma once
// The CPU time of the calling thread, and of the helper threads that it has joined.
#include <cstdint>
#include <ctime>

namespace waggle {

/// Exact, and a system call.
inline std::int64_t thread_cpu_ns() {
  timespec now{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return now.tv_sec * std::int64_t{1'000'000'000} + now.tv_nsec;
}

/// Whoever joins a helper adds its time, so that it is charged with the job that started it.
inline thread_local std::int64_t helper_cpu_ns = 0;

}  // namespace waggle
