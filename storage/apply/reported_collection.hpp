#pragma once
// The collections of a usage report. Pure values; any thread. Their stored form is in records.hpp.
#include <array>
#include <cstdint>
#include <string>
#include <vector>

namespace waggle {

/// What each collection held when a report began, by id.
struct reported_collection {
  std::array<std::uint8_t, 16> uuid{};
  std::string name;
  std::uint64_t points = 0;
  std::uint64_t bytes = 0;
  bool operator==(const reported_collection&) const = default;
};
using reported_collections = std::vector<reported_collection>;
inline constexpr std::size_t report_collections_max = 10000;

}  // namespace waggle
