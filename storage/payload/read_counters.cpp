#include "storage/payload/read_counters.hpp"

#include <array>
#include <atomic>

namespace waggle {
namespace {

// A scan counts each row, so threads must not share a cache line.
struct alignas(64) counter_stripe {
  std::atomic<std::uint64_t> payloads{0}, rows{0};
};
std::array<counter_stripe, 64> counter_stripes;

counter_stripe& own_stripe() {
  static std::atomic<std::size_t> threads{0};
  thread_local const std::size_t own = threads++ % counter_stripes.size();
  return counter_stripes[own];
}

std::uint64_t sum_of_stripes(std::atomic<std::uint64_t> counter_stripe::* counter) {
  std::uint64_t sum = 0;
  for (const auto& stripe : counter_stripes) sum += (stripe.*counter).load(std::memory_order_relaxed);
  return sum;
}

}  // namespace

void count_payloads_parsed(std::uint64_t payloads) {
  own_stripe().payloads.fetch_add(payloads, std::memory_order_relaxed);
}

void count_rows_read(std::uint64_t rows) { own_stripe().rows.fetch_add(rows, std::memory_order_relaxed); }

std::uint64_t payloads_parsed() { return sum_of_stripes(&counter_stripe::payloads); }

std::uint64_t rows_read() { return sum_of_stripes(&counter_stripe::rows); }

}  // namespace waggle
