#include "storage/payload/row_bits.hpp"

#include <bit>
#include <cassert>
#include <functional>

namespace waggle {
namespace {

template <class Combine>
void combine(std::span<std::uint64_t> bits, std::span<const std::uint64_t> other, Combine both) {
  assert(bits.size() == other.size());
  for (std::size_t i = 0; i < bits.size(); ++i) bits[i] = both(bits[i], other[i]);
}

}  // namespace

// Without the instruction, which the first x86-64 lacked, each word is a call into the compiler's library.
#if defined(__x86_64__) && !defined(WAGGLE_SANITIZED)
[[gnu::target_clones("popcnt", "default")]]
#endif
std::size_t count_bits(std::span<const std::uint64_t> bits) {
  std::size_t count = 0;
  for (const auto word : bits) count += static_cast<std::size_t>(std::popcount(word));
  return count;
}

void unite(std::span<std::uint64_t> bits, std::span<const std::uint64_t> other) { combine(bits, other, std::bit_or<>()); }

void intersect(std::span<std::uint64_t> bits, std::span<const std::uint64_t> other) { combine(bits, other, std::bit_and<>()); }

void subtract(std::span<std::uint64_t> bits, std::span<const std::uint64_t> other) {
  combine(bits, other, [](std::uint64_t own, std::uint64_t others) { return own & ~others; });
}

}  // namespace waggle
