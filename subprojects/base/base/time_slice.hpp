#pragma once
// Linux sees that a thread's time slice is over at the next tick, up to 4 or 10 ms later, and whoever needs the core waits so long (ADR 0045).
// Loops that compute for milliseconds beside the workers let it see that sooner. Any thread.
#include <chrono>

namespace waggle {

/// Gives the core to another thread if that one's turn has come; the shares stay as they are. A system call every 100 us.
void end_slice_if_over(std::chrono::steady_clock::time_point now = std::chrono::steady_clock::now());

}  // namespace waggle
