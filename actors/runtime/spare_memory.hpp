#pragma once
// Memory that an allocator keeps for a thread's next allocations. A thread that has nothing to do would keep it for ever.
#include <atomic>
#include <chrono>

namespace waggle {

/// A thread without work for so long gives it back, and again after as long: others may free what it allocated.
inline constexpr std::chrono::seconds spare_memory_kept{5};

/// What the calling thread's allocator holds and does not need goes back to the system.
void give_back_spare_memory();

/// Whether pages that any thread frees from now on stay resident, which spares large writes their page faults.
/// mimalloc 2.0 releases a kept page only when its 32 MiB segment is next used or empty, so an idle thread never does,
/// even in `give_back_spare_memory`.
void keep_freed_pages(bool keep);
/// Its calls in the next second keep nothing. The steps of bulk work run on many threads, and each would keep a step's pages.
void pause_keeping_pages();

/// Set while the process is near its memory budget.
inline std::atomic<bool> memory_is_scarce{false};
/// For busy threads: gives spare memory back while it is scarce, at most once in `spare_memory_interval`.
void give_back_if_scarce();
inline std::chrono::milliseconds spare_memory_interval() {
  return memory_is_scarce ? std::chrono::milliseconds(100) : std::chrono::milliseconds(spare_memory_kept);
}

}  // namespace waggle
