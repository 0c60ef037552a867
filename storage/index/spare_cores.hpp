#pragma once
// Lets a long background computation use the cores that no other such computation is using (ADR 0082).
// Helper threads live for one loop, and inherit their starter's priority and CPU affinity.
#include <cstddef>
#include <functional>

namespace waggle {

/// While it lives, this thread counts as one busy core of `cores`, and its `parallel_for` loops may take the idle ones.
/// At most one per thread.
class spare_cores {
 public:
  explicit spare_cores(std::size_t cores);
  ~spare_cores();
  spare_cores(const spare_cores&) = delete;
  spare_cores& operator=(const spare_cores&) = delete;
  spare_cores(spare_cores&&) = delete;
  spare_cores& operator=(spare_cores&&) = delete;
};

/// The most threads that a `parallel_for` of this thread uses.
std::size_t parallel_slots();

/// `slot` is below `parallel_slots()`, and no two calls that overlap in time have the same.
using range_work = std::function<void(std::size_t slot, std::size_t first, std::size_t end)>;

/// Covers 0 .. count-1 with calls of `work` on at most `grain` items each, in any order. Rethrows what one throws.
void parallel_for(std::size_t count, std::size_t grain, const range_work& work);

}  // namespace waggle
