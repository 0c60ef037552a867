#include "actors/runtime/spare_memory.hpp"

#include <mimalloc.h>

// Programs that use another allocator have neither.
#pragma weak mi_collect
#pragma weak mi_option_set

namespace waggle {
namespace {
std::atomic<std::chrono::steady_clock::time_point> keeping_resumes;
}

void give_back_spare_memory() {
  if (mi_collect) mi_collect(true);
}

void keep_freed_pages(bool keep) {
  keep = keep && std::chrono::steady_clock::now() >= keeping_resumes.load();
  const auto delay = keep ? std::chrono::milliseconds(spare_memory_kept).count() : 0;
  if (mi_option_set) mi_option_set(mi_option_decommit_delay, delay);
}

void pause_keeping_pages() {
  keeping_resumes = std::chrono::steady_clock::now() + std::chrono::seconds(1);
}

void give_back_if_scarce() {
  if (!memory_is_scarce) return;
  thread_local std::chrono::steady_clock::time_point last;
  if (std::chrono::steady_clock::now() - last < spare_memory_interval()) return;
  give_back_spare_memory();
  last = std::chrono::steady_clock::now();
}

}  // namespace waggle
