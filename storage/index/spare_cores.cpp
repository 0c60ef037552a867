#include "storage/index/spare_cores.hpp"

#include <algorithm>
#include <atomic>
#include <exception>
#include <system_error>
#include <thread>
#include <vector>

#include "base/thread_cpu.hpp"

namespace waggle {
namespace {

std::atomic<std::size_t> busy_cores{0};
thread_local std::size_t allowed_cores = 1;

bool take_core(std::size_t cores) {
  auto busy = busy_cores.load();
  while (busy < cores)
    if (busy_cores.compare_exchange_weak(busy, busy + 1)) return true;
  return false;
}

}  // namespace

spare_cores::spare_cores(std::size_t cores) {
  allowed_cores = std::max<std::size_t>(cores, 1);
  ++busy_cores;
}

spare_cores::~spare_cores() {
  --busy_cores;
  allowed_cores = 1;
}

std::size_t parallel_slots() { return allowed_cores; }

void parallel_for(std::size_t count, std::size_t grain, const range_work& work) {
  const auto cores = allowed_cores;
  const auto threads_max = std::clamp<std::size_t>((count + grain - 1) / grain, 1, cores);
  std::atomic<std::size_t> next{0};
  std::vector<std::exception_ptr> thrown(threads_max);
  const auto serve = [&](std::size_t slot) {
    try {
      // A helper leaves when another computation has begun and needs its core.
      while (slot == 0 || busy_cores <= cores) {
        const auto first = next.fetch_add(grain);
        if (first >= count) break;
        work(slot, first, std::min(count, first + grain));
      }
    } catch (...) {
      thrown[slot] = std::current_exception();
      next = count;
    }
  };
  std::atomic<std::int64_t> helped_ns{0};
  std::vector<std::jthread> helpers;
  helpers.reserve(threads_max - 1);
  while (helpers.size() + 1 < threads_max && take_core(cores)) {
    try {
      helpers.emplace_back([&serve, &helped_ns, slot = helpers.size() + 1] {
        serve(slot);
        helped_ns += thread_cpu_ns();
        --busy_cores;
      });
    } catch (const std::system_error&) {  // out of threads
      --busy_cores;
      break;
    }
  }
  serve(0);
  helpers.clear();
  helper_cpu_ns += helped_ns;
  for (const auto& error : thrown)
    if (error) std::rethrow_exception(error);
}

}  // namespace waggle
