#include "actors/graph/pending_memory.hpp"

namespace waggle {

result<void> pending_memory::try_resize(std::uint64_t bytes) {
  const auto before = charge_.bytes();
  if (bytes > before) {
    if (const auto others = of_tenant_ - before; others != 0 && others + bytes > budget_.limit() / 4)
      return failure(ec::concurrency_limit,
                     "The tenant's open transactions hold too much memory; commit or roll back some");
    if (!charge_.try_resize(bytes)) return budget_.refuse("an open transaction");
  }
  charge_.resize(bytes);
  of_tenant_ += bytes - before;
  return {};
}

void pending_memory::resize(std::uint64_t bytes) {
  of_tenant_ += bytes - charge_.bytes();
  charge_.resize(bytes);
}

}  // namespace waggle
