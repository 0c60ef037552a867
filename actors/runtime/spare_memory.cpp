#include "actors/runtime/spare_memory.hpp"

/// mimalloc's; programs that use another allocator have none.
extern "C" void mi_collect(bool force) noexcept __attribute__((weak));

namespace waggle {

void give_back_spare_memory() {
  if (mi_collect) mi_collect(true);
}

void give_back_if_scarce() {
  if (!memory_is_scarce) return;
  thread_local std::chrono::steady_clock::time_point last;
  if (std::chrono::steady_clock::now() - last < spare_memory_interval()) return;
  give_back_spare_memory();
  last = std::chrono::steady_clock::now();
}

}  // namespace waggle
