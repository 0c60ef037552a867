#include "base/time_slice.hpp"

#include <time.h>

namespace waggle {

void end_slice_if_over(std::chrono::steady_clock::time_point now) {
  constexpr std::chrono::microseconds look_every{100};
  thread_local std::chrono::steady_clock::time_point next;
  if (now < next) return;
  next = now + look_every;
  // To answer, the scheduler brings the thread's account up to date, as at a tick. sched_yield would give away what is left of the slice.
  timespec unused;
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &unused);
}

}  // namespace waggle
