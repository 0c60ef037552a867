#pragma once
// A set of a segment's rows in the form in which a search asks about one row after the other: bit r%64 of word r/64 stands for row r. Pure.
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace waggle {

using row_bits = std::vector<std::uint64_t>;

inline void set_bit(row_bits& bits, std::uint32_t row) { bits[row / 64] |= std::uint64_t{1} << (row % 64); }
std::size_t count_bits(std::span<const std::uint64_t> bits);

/// These three change the first set. The other one has as many words.
void unite(std::span<std::uint64_t> bits, std::span<const std::uint64_t> other);
void intersect(std::span<std::uint64_t> bits, std::span<const std::uint64_t> other);
void subtract(std::span<std::uint64_t> bits, std::span<const std::uint64_t> other);

}  // namespace waggle
