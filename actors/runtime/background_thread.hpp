#pragma once
// For code that runs in any scheduling class, and may wait long only where no request waits behind it.

namespace waggle {

/// The thread serves the classes `maintenance`, `build` and `backup`.
inline thread_local constinit bool is_background_thread = false;

}  // namespace waggle
