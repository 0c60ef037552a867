#pragma once
// Linux sees that a thread's time slice is over at the next tick, up to 4 or 10 ms later, and whoever needs the core waits so long (ADR 0045).
// Loops that compute for milliseconds beside the workers let it see that sooner. Any thread.

namespace waggle {

/// Gives the core to another thread if that one's turn has come; the shares stay as they are. Mostly costs a look at the clock.
void end_slice_if_over();

}  // namespace waggle
